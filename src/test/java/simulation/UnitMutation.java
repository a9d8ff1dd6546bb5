package simulation;

import java.lang.reflect.Method;
import java.util.List;
import simulation.Mutation.Edit;

/// A bug that seeds find rarely or never, with the unit test of the gate that must notice it.
///
/// @param fault a description of the bug
/// @param test a test method without parameters, which does not need a `@BeforeEach` method
record UnitMutation(String fault, String testClass, String test, Edit edit) {

  static List<UnitMutation> all() {
    return List.of(
        new UnitMutation(
            "a change of the members does not wait for a commit in the leader's term",
            "actors.MembershipChangesTest",
            "aChangeWaitsUntilTheLeaderHasCommittedAnEntryOfItsTerm",
            new Edit(
                "actors.MembershipChanges",
                "|| state.log().termAt(state.commitIndex()) != state.term()",
                "")),
        new UnitMutation(
            "a failure of the disk counts as a refused entry",
            "actors.ApplierTest",
            "aFailureOfTheDiskEndsTheMember",
            new Edit("actors.Applier", "throw disk;", "")),
        new UnitMutation(
            "the responses of an abandoned batch are sent",
            "actors.ApplierTest",
            "anAbandonedBatchSendsNoResponse",
            new Edit("actors.Applier", "answers.clear();", "")),
        new UnitMutation(
            "the request of a learner counts for a read without a round",
            "actors.MembershipChangesTest",
            "theReadOfALearnerWaitsForAQuorumOfVoters",
            new Edit(
                "actors.LeaderReads",
                "hasQuorumIn(Set.of(state.self(), request.from()))",
                "quorum().isReachedBy(2)")),
        new UnitMutation(
            "every 64th read round keeps the confirmations of the one before",
            "sampo.raft.ReadRoundsTest",
            "confirmationsOfOneRoundDoNotCountForTheNext",
            new Edit(
                "sampo.raft.ReadRounds",
                "confirmedBy.clear();",
                "if (round % 64 != 0) confirmedBy.clear();")),
        new UnitMutation(
            "a waiting renewal of a follower does not prevent an expiry",
            "actors.LessorStateTest",
            "aWaitingRenewalOfAFollowerPreventsTheExpiry",
            new Edit(
                "actors.LessorState",
                "LeaseQuestions.addRenewals(questions.questions(), renewed);",
                "")));
  }

  Method testIn(ClassLoader classes) throws ReflectiveOperationException {
    return classes.loadClass(testClass).getDeclaredMethod(test);
  }

  @Override
  public String toString() {
    return fault;
  }
}
