package simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Each mutation still finds the source text that it replaces. This test takes a moment and names
/// the mutations that a change of the sources has broken; [MutationTest] takes minutes.
final class MutationsTest {

  @ParameterizedTest
  @MethodSource("simulation.Mutations#all")
  void findsTheTextThatItReplaces(Mutation mutation) {
    Mutant.sources(mutation.edits());
  }

  /// The description is the key of the known seed.
  @Test
  void eachHasADescriptionOfItsOwn() {
    assertThat(Mutations.all()).map(Mutation::fault).doesNotHaveDuplicates();
  }
}
