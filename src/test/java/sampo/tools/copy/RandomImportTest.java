package sampo.tools.copy;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// [RandomImport] from Sampo to Sampo.
///
/// This class finds a write that is lost when a change or a failure comes between two particular
/// requests.
@Tag("slow")
final class RandomImportTest extends ImportFixture {

  static LongStream seeds() {
    return RandomImport.seeds(5);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void equalIsTrueAndNoWriteIsLost(long seed) {
    RandomImport.check(source, target, seed);
  }
}
