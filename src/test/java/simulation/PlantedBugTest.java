package simulation;

import static org.assertj.core.api.Assertions.assertThat;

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

  // Clients are served, all members agree, and the answers are linearizable.
  @Test
  void anEntryThatFailsOnAllMembersIsRefused() {
    assertThat(Mutant.firstNoticed(Mutation.of("entries fail", BUG), 0, SEEDS)).isNull();
  }

  @Test
  void withoutTheRefusalTheEntryEndsTheCluster() {
    var ended =
        Mutation.of(
            "an entry that fails ends the member",
            BUG,
            new Edit(
                "actors.Applier",
                "refuse(batch, entry, failed);",
                "throw new IllegalStateException(failed);"));
    assertThat(Mutant.firstNoticed(ended, 0, SEEDS)).isNotNull();
  }

  @Test
  void anEntryThatFailsOnOneMemberIsNoticed() {
    var alone =
        Mutation.of(
            "entries fail on some members",
            new Edit(
                "sampo.state.apply.StateMachine",
                "private final AuthMachine auth;",
                "private final AuthMachine auth; static int made; final int number = made++;"),
            new Edit(
                "sampo.state.apply.StateMachine",
                CHECK,
                CHECK + bug("proposal.getId() % 10 == 0 && number % 3 == 0")));
    assertThat(Mutant.firstNoticed(alone, 0, SEEDS).violation()).contains("StatesAgree");
  }
}
