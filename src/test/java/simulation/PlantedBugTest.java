package simulation;

import static org.assertj.core.api.Assertions.assertThat;

import checkers.Property;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import simulation.Mutation.Edit;

/// A bug that makes an entry of the log fail on all members must not end them. Whole clusters run
/// with such a bug, which is compiled into a copy of the shipped classes.
@Tag("slow")
@Tag("seeds")
final class PlantedBugTest {

  private static final long SEEDS = 10;

  private static final String CHECK = "alarms.check(proposal);";

  /// The same entries fail on all members, and each time that they are applied.
  private static final Edit BUG =
      new Edit("sampo.state.apply.StateMachine", CHECK, CHECK + bug("proposal.getId() % 10 == 0"));

  private static String bug(String when) {
    return "if (%s) throw new IllegalStateException(\"%s\");"
        .formatted(when, SimulatedMember.PLANTED);
  }

  private static Mutant.@Nullable Finding firstNoticed(Edit... edits) {
    return Mutant.with(List.of(edits)).firstNoticed(Focus.KEYS, Climate.MIXED, 1, SEEDS);
  }

  // Clients are served, all members agree, and the answers are linearizable.
  @Test
  void anEntryThatFailsOnAllMembersIsRefused() {
    assertThat(firstNoticed(BUG)).isNull();
  }

  @Test
  void withoutTheRefusalTheEntryEndsTheCluster() {
    var ended =
        firstNoticed(
            BUG,
            new Edit(
                "actors.Applier",
                "refuse(batch, entry, failed);",
                "throw new IllegalStateException(failed);"));
    assertThat(ended.property()).isEqualTo(Property.NO_EXCEPTION);
  }

  @Test
  void anEntryThatFailsOnOneMemberIsNoticed() {
    var alone =
        firstNoticed(
            new Edit(
                "sampo.state.apply.StateMachine",
                "private final AuthMachine auth;",
                "private final AuthMachine auth; static int made; final int number = made++;"),
            new Edit(
                "sampo.state.apply.StateMachine",
                CHECK,
                CHECK + bug("proposal.getId() % 10 == 0 && number % 3 == 0")));
    assertThat(alone.property()).isEqualTo(Property.STATES_AGREE);
  }
}
