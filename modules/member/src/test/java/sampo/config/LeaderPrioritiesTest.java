package sampo.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LeaderPrioritiesTest {

  @Test
  void aNumberIsForAnyMemberAndAListForThoseThatItNames() {
    assertThat(LeaderPriorities.parse("7").of("m1")).isEqualTo(7);
    var list = LeaderPriorities.parse("m1=2, m3 = 0,");
    assertThat(Stream.of("m1", "m2", "m3").map(list::of)).containsExactly(2, 1, 0);
  }

  @ParameterizedTest
  @ValueSource(strings = {"-1", "high", "1.5", "99999999999", "m1=", "=1", "m1=1,m1=2", "1,2"})
  void anythingElseIsRejected(String text) {
    assertThatThrownBy(() -> LeaderPriorities.parse(text))
        .isInstanceOf(InvalidSettings.class)
        .hasMessageStartingWith("--leader-priority: ");
  }
}
