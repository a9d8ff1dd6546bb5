package twin;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import process.fixture.Folders;
import process.fixture.Program;

/// Each rule of the checker fails for a fault of Sampo 0.6.0. A change of [Sequence] may need other
/// seeds, which [TwinTest] finds with `-Dtwin.subject=SAMPO_0_6_0`.
@Tag("process")
@Tag("long")
final class KnownFaultsTest {

  @ParameterizedTest
  @CsvSource({"0, it is wrong", "3, both twins serve", "2, no command gets there"})
  void areFound(int seed, String rule) throws IOException {
    Program.SAMPO_0_6_0.missing().ifPresent(Assumptions::abort);
    TwinTest.needsTheTwins();

    var result = Comparison.of(new Server(Program.SAMPO_0_6_0), Sequence.of(seed), false);

    assertThat(result.failure().orElse("none")).as(result.story()).contains(rule);
    Folders.delete(result.logs());
  }
}
