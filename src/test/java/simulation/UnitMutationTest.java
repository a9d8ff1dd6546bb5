package simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Finds a unit test that no longer fails for its bug, because it reaches its result by another
/// path.
@Tag("slow")
@Tag("seeds")
final class UnitMutationTest {

  @ParameterizedTest
  @MethodSource("simulation.UnitMutation#all")
  void failsAnAssertionOfATestThatPassesWithoutIt(UnitMutation mutation)
      throws ReflectiveOperationException {
    var failures = Mutant.failuresOf(mutation);
    assertThat(failures.withoutBug()).as("%s without the bug", mutation.test()).isNull();
    assertThat(failures.withBug())
        .as("%s with the bug", mutation.test())
        .isInstanceOf(AssertionError.class);
  }
}
