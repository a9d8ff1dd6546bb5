package actors;

import static actors.TestMember.B;
import static actors.TestMember.C;
import static actors.TestMember.SELF;
import static org.assertj.core.api.Assertions.assertThat;

import actors.Raft.ElectionTimer;
import actors.Raft.LeaderTimer;
import java.util.List;
import org.junit.jupiter.api.Test;
import sampo.raft.HardState;
import sampo.raft.MemberId;

/// A member whose disk stalls lets another one lead.
final class StalledDiskTest {

  private static final long TERM = 5;
  private static final Raft.DiskStall BEGIN = new Raft.DiskStall(true);
  private static final Raft.DiskStall END = new Raft.DiskStall(false);

  /// A leader whose disk does not complete the write of its last entry.
  ///
  /// @param storedBy the peers that have stored the entry
  private static TestMember leader(List<MemberId> storedBy) {
    var leader = TestMember.establishedLeader(3, TERM, 1);
    leader.tell(TestMember.propose(TestMember.data(1)));
    leader.tell(BEGIN);
    for (MemberId peer : storedBy) {
      leader.tell(new Raft.AppendEntriesAccepted(peer, TERM, leader.lastIndex()));
    }
    leader.sent();
    return leader;
  }

  private static void checkQuorum(TestMember leader, MemberId... answering) {
    for (MemberId peer : answering) {
      leader.tell(new Raft.HeartbeatReply(peer, TERM, 0));
    }
    leader.fire(LeaderTimer.QUORUM_TIMEOUT);
  }

  @Test
  void aLeaderHandsOverWhenTheOthersCommitWithoutItsDisk() {
    var leader = leader(List.of(B, C));
    checkQuorum(leader, B, C);

    assertThat(leader.sentTo(B)).containsExactly(new Raft.TimeoutNow(SELF, TERM));
    assertThat(leader.status().diskStalls()).isTrue();
  }

  @Test
  void aLeaderKeepsTheLeadWhileTheOthersCannotCommitWithoutIt() {
    var leader = leader(List.of(B));
    checkQuorum(leader, B, C);
    assertThat(leader.sent()).as("C has not stored the entry").isEmpty();

    leader.tell(new Raft.AppendEntriesAccepted(C, TERM, leader.lastIndex()));
    checkQuorum(leader, C);
    leader.sent();
    checkQuorum(leader, C);
    assertThat(leader.sent()).as("B does not answer").isEmpty();
    assertThat(leader.role()).isEqualTo("leader");
  }

  @Test
  void aLeaderThatCannotHandOverStepsDown() {
    var leader = leader(List.of(B, C));
    checkQuorum(leader, B, C);
    leader.fire(LeaderTimer.TRANSFER_TIMEOUT);

    assertThat(leader.role()).isEqualTo("follower");
    assertThat(leader.transitions()).last().asString().endsWith("its disk stalls");
  }

  @Test
  void aLeaderKeepsTheLeadAfterAShortStall() {
    var leader = leader(List.of(B, C));
    leader.tell(END);
    checkQuorum(leader, B, C);

    assertThat(leader.sent()).isEmpty();
    assertThat(leader.status().diskStalls()).isFalse();
  }

  @Test
  void aFollowerDoesNotStandForElectionBeforeItsDiskWorksAgain() {
    var follower = TestMember.restarted(3, new HardState(TERM, null), 1);
    follower.tell(BEGIN);
    follower.fire(ElectionTimer.ELECTION_TIMEOUT);
    follower.tell(new Raft.TimeoutNow(B, TERM));
    assertThat(follower.role()).isEqualTo("follower");
    assertThat(follower.sent()).isEmpty();

    follower.tell(END);
    follower.fire(ElectionTimer.ELECTION_TIMEOUT);
    assertThat(follower.role()).isEqualTo("pre-candidate");
  }

  /// In an idle cluster, the log of a member that is down is as long as any.
  @Test
  void aHandoverPicksNoMemberThatDoesNotRespond() {
    var leader = TestMember.establishedLeader(3, TERM, 1);
    for (int tick = 0; tick < 4; tick++) {
      leader.fire(LeaderTimer.HEARTBEAT_TICK);
      leader.tell(new Raft.HeartbeatReply(C, TERM, 0));
    }
    leader.sent();
    leader.tell(new Raft.TransferLeadership(null));

    assertThat(leader.sentTo(C)).containsExactly(new Raft.TimeoutNow(SELF, TERM));
  }

  /// The stores of the others may stall too, and the leader then serves as soon as they work.
  @Test
  void aLeaderWhoseStoreStallsHandsOverOrStays() {
    var leader = TestMember.establishedLeader(3, TERM, 1);
    leader.tell(new Raft.DiskStall(DiskWriter.STORE, true));
    leader.sent();
    checkQuorum(leader, B, C);
    assertThat(leader.sentTo(B)).containsExactly(new Raft.TimeoutNow(SELF, TERM));

    leader.fire(LeaderTimer.TRANSFER_TIMEOUT);
    leader.sent();
    checkQuorum(leader, B, C);
    assertThat(leader.role()).isEqualTo("leader");
    assertThat(leader.sent()).isEmpty();
  }

  @Test
  void aFollowerWhoseStoreStallsStandsOnlyWithoutALeader() {
    var follower = TestMember.restarted(3, new HardState(TERM, null), 1);
    follower.tell(new Raft.DiskStall(DiskWriter.STORE, true));
    follower.tell(new Raft.TimeoutNow(B, TERM));
    assertThat(follower.role()).isEqualTo("follower");

    follower.fire(ElectionTimer.ELECTION_TIMEOUT);
    assertThat(follower.role()).isEqualTo("pre-candidate");
  }

  /// Its own vote waits for the disk, and further terms would only disturb the others.
  @Test
  void aCandidateStartsNoFurtherTermBeforeItsDiskWorksAgain() {
    var candidate = TestMember.restarted(3, new HardState(TERM, null), 1);
    candidate.stand();
    candidate.tell(BEGIN);
    candidate.fire(ElectionTimer.ELECTION_TIMEOUT);

    assertThat(candidate.role()).isEqualTo("follower");
    assertThat(candidate.timers()).containsOnlyKeys(ElectionTimer.ELECTION_TIMEOUT);
  }
}
