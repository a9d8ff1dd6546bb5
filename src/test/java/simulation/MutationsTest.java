package simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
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

  @ParameterizedTest
  @MethodSource("simulation.UnitMutation#all")
  void findsItsTextAndATestOfTheGate(UnitMutation mutation) throws ReflectiveOperationException {
    Mutant.sources(List.of(mutation.edit()));
    var test = mutation.testIn(getClass().getClassLoader());
    assertThat(test.getAnnotations()).singleElement().isInstanceOf(Test.class);
    assertThat(test.getDeclaringClass().getAnnotationsByType(Tag.class)).isEmpty();
  }

  /// The description is the key of the known seed.
  @Test
  void eachHasADescriptionOfItsOwn() {
    assertThat(Mutations.all()).map(Mutation::fault).doesNotHaveDuplicates();
  }
}
