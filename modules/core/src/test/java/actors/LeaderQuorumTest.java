package actors;

import static actors.TestMember.B;
import static org.assertj.core.api.Assertions.assertThat;

import actors.Raft.ElectionTimer;
import actors.Raft.LeaderTimer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import sampo.raft.EntryId;
import sampo.raft.MemberId;

/// A leader without a quorum steps down (check quorum).
final class LeaderQuorumTest {

  private static final long TERM = 5;

  private final TestMember member = TestMember.leader(3, TERM, 1, 1, 2);

  // Thesis §6.2: "a leader steps down if an election timeout elapses without a successful round of
  // heartbeats to a majority of its cluster".
  @Test
  void stepsDownWhenItHearsNoQuorum() {
    member.fire(LeaderTimer.QUORUM_TIMEOUT);

    assertThat(member.role()).isEqualTo("follower");
    assertThat(member.term()).isEqualTo(TERM);
    assertThat(member.leader()).isNull();
    assertThat(member.causes()).endsWith(ElectionCause.LOST_QUORUM);
    assertThat(member.timers()).containsOnlyKeys(ElectionTimer.ELECTION_TIMEOUT);
  }

  @ParameterizedTest
  @MethodSource
  void everyAnswerIsASignOfAQuorum(Raft.Rpc sign) {
    member.tell(sign);
    member.fire(LeaderTimer.QUORUM_TIMEOUT);
    assertThat(member.role()).isEqualTo("leader");

    member.fire(LeaderTimer.QUORUM_TIMEOUT);
    assertThat(member.role()).as("one sign is not for ever").isEqualTo("follower");
  }

  static List<Raft.Rpc> everyAnswerIsASignOfAQuorum() {
    return List.of(
        new Raft.AppendEntriesAccepted(B, TERM, 1),
        new Raft.AppendEntriesRejected(B, TERM, 3, EntryId.ZERO),
        new Raft.HeartbeatReply(B, TERM, 0),
        new Raft.ReadIndex(B, TERM, 1),
        new Raft.ForwardProposals(B, TERM, 1, List.of()));
  }

  @Test
  void onlyVotersAreAQuorum() {
    member.tell(new Raft.HeartbeatReply(new MemberId(99), TERM, 0));
    member.fire(LeaderTimer.QUORUM_TIMEOUT);

    assertThat(member.role()).isEqualTo("follower");
  }

  /// The roles after some checks of the quorum, while B answers heartbeats.
  private String roleAfter(int checks) {
    for (int i = 0; i < checks && member.role().equals("leader"); i++) {
      member.tell(new Raft.HeartbeatReply(B, TERM, 0));
      member.fire(LeaderTimer.QUORUM_TIMEOUT);
    }
    return member.role();
  }

  @Test
  void stepsDownWhenTheQuorumAnswersButStoresNothing() {
    assertThat(roleAfter(10)).isEqualTo("leader");
    assertThat(roleAfter(1)).isEqualTo("follower");
    assertThat(member.transitions().getLast()).contains("has stored no entry");
    assertThat(member.causes()).containsExactly(ElectionCause.TIMEOUT, ElectionCause.STANDSTILL);
  }

  @Test
  void aBulkConnectionThatIsLostDuringAStallCountsAsACutLink() {
    assertThat(roleAfter(3)).isEqualTo("leader");
    member.tell(new Raft.BulkConnectionLost(B));

    assertThat(roleAfter(1)).isEqualTo("follower");
    assertThat(member.sent())
        .extracting(TestMember.Sent::message)
        .hasAtLeastOneElementOfType(Raft.TimeoutNow.class);
    assertThat(member.timers()).containsOnlyKeys(Raft.FollowerTimer.LEADER_SILENT);
  }

  @Test
  void aLostBulkConnectionCostsNothingIfAQuorumMayProgress() {
    member.tell(new Raft.BulkConnectionLost(B));
    assertThat(roleAfter(3)).as("lost before the stall").isEqualTo("leader");
    member.tell(new Raft.BulkConnectionLost(TestMember.C));
    assertThat(roleAfter(3)).as("lost to a minority").isEqualTo("leader");
    member.tell(new Raft.BulkConnectionLost(B));
    member.tell(new Raft.AppendEntriesAccepted(B, TERM, 1));
    assertThat(roleAfter(3)).as("entries have arrived since").isEqualTo("leader");
  }

  @Test
  void keepsLeadingWhileTheQuorumCatchesUp() {
    for (long stored = 1; stored <= member.lastIndex(); stored++) {
      assertThat(roleAfter(9)).isEqualTo("leader");
      member.tell(new Raft.AppendEntriesAccepted(B, TERM, stored));
    }
    assertThat(roleAfter(30)).as("nothing is left to store").isEqualTo("leader");
  }

  @Test
  void oneMemberOfFiveIsNoQuorum() {
    var leader = TestMember.leader(5, TERM);
    leader.tell(new Raft.HeartbeatReply(B, TERM, 0));
    leader.tell(new Raft.HeartbeatReply(B, TERM, 0));
    leader.fire(LeaderTimer.QUORUM_TIMEOUT);

    assertThat(leader.role()).isEqualTo("follower");
  }

  @Test
  void theOnlyVoterNeverStepsDown() {
    var alone = TestMember.leader(1, TERM);
    alone.fire(LeaderTimer.QUORUM_TIMEOUT);

    assertThat(alone.role()).isEqualTo("leader");
  }
}
