package actors;

import static actors.TestMember.B;
import static actors.TestMember.C;
import static actors.TestMember.D;
import static actors.TestMember.SELF;
import static org.assertj.core.api.Assertions.assertThat;

import actors.Raft.LeaderTimer;
import java.util.List;
import org.junit.jupiter.api.Test;
import sampo.raft.MemberId;

/// How a leader serves linearizable reads (thesis §6.4).
final class LeaderReadsTest {

  private static final long TERM = 5;

  /// Its log is 1 5, all of it committed.
  private final TestMember member = TestMember.establishedLeader(3, TERM, 1);

  private void answer(MemberId from, long round) {
    member.tell(new Raft.HeartbeatReply(from, TERM, round));
  }

  /// The round number of the heartbeats in flight.
  private long round() {
    return ((Raft.Heartbeat) member.sentTo(B).getLast()).round();
  }

  private List<Applier.ReadAt> served() {
    return member.applier().stream()
        .filter(Applier.ReadAt.class::isInstance)
        .map(Applier.ReadAt.class::cast)
        .toList();
  }

  // Step 1: "if the leader has not yet marked an entry from its current term committed, it waits
  // until it has done so".
  @Test
  void waitsForACommittedEntryOfItsOwnTerm() {
    var leader = TestMember.leader(3, TERM, 1);
    leader.tell(TestReads.read("x"));
    assertThat(leader.sent()).isEmpty();

    leader.tell(new Raft.AppendEntriesAccepted(B, TERM, 2));

    assertThat(leader.sentTo(C)).contains(new Raft.Heartbeat(SELF, TERM, 0, 1));
  }

  // Steps 2 and 3: "it saves its current commit index in readIndex" and "issues a new round of
  // heartbeats and waits for their acknowledgments from a majority of the cluster".
  @Test
  void servesAtTheCommitIndexOnceAQuorumConfirmsItsLead() {
    member.tell(TestReads.read("x"));
    long round = round();
    assertThat(served()).isEmpty();

    answer(B, round);

    assertThat(served()).containsExactly(TestReads.servedAt(2, "x"));
  }

  @Test
  void needsAMajorityOfTheWholeCluster() {
    var leader = TestMember.establishedLeader(5, TERM);
    leader.tell(TestReads.read("x"));
    leader.handedToApplier();
    leader.tell(new Raft.HeartbeatReply(B, TERM, 1));
    leader.tell(new Raft.HeartbeatReply(B, TERM, 1));
    assertThat(leader.applier()).isEmpty();

    leader.tell(new Raft.HeartbeatReply(D, TERM, 1));

    assertThat(leader.applier()).hasSize(1);
  }

  // Entries that are committed after the round began may be visible too, but need no wait.
  @Test
  void keepsTheIndexOfTheMomentTheRoundBegan() {
    member.tell(TestReads.read("x"));
    long round = round();
    member.tell(TestMember.propose(TestMember.data(1)));
    member.tell(new Raft.AppendEntriesAccepted(B, TERM, 3));
    member.flush();
    assertThat(member.commitIndex()).isEqualTo(3);

    answer(C, round);

    assertThat(served()).containsExactly(TestReads.servedAt(2, "x"));
  }

  // "the leader can amortize the cost of this check": one round serves all waiting reads.
  @Test
  void oneRoundServesAllReadsThatWaited() {
    member.tell(TestReads.read("w"));
    long first = round();
    member.tell(TestReads.read("x"));
    member.tell(TestReads.read("y"));
    assertThat(member.sent()).as("one round at a time").isEmpty();

    answer(B, first);
    assertThat(served()).containsExactly(TestReads.servedAt(2, "w"));
    answer(B, round());

    assertThat(served()).containsExactly(TestReads.servedAt(2, "x", "y"));
  }

  // The answer to an earlier heartbeat proves nothing about a read that began after it.
  @Test
  void aLateAnswerToAnOldRoundConfirmsNoLaterRead() {
    member.tell(TestReads.read("x"));
    long old = round();
    answer(B, old);
    served();
    member.tell(TestReads.read("y"));

    answer(C, old);
    assertThat(served()).isEmpty();

    answer(C, old + 1);
    assertThat(served()).containsExactly(TestReads.servedAt(2, "y"));
  }

  @Test
  void anAnswerToAHeartbeatSentBeforeTheReadConfirmsNothing() {
    member.fire(LeaderTimer.HEARTBEAT_TICK);
    long before = round();
    member.tell(TestReads.read("x"));

    answer(B, before);
    answer(C, before);

    assertThat(served()).isEmpty();
  }

  @Test
  void repeatsTheRoundWithEveryHeartbeatUntilItIsAnswered() {
    member.tell(TestReads.read("x"));
    long round = round();

    member.fire(LeaderTimer.HEARTBEAT_TICK);

    assertThat(round()).isEqualTo(round);
  }

  // The request itself proves that the follower has not followed another leader before it.
  @Test
  void answersAFollowerAtOnceIfTheTwoAreAQuorum() {
    member.tell(new Raft.ReadIndex(B, TERM, 77));

    assertThat(member.sentTo(B)).containsExactly(new Raft.ReadIndexReply(SELF, TERM, 77, 2));
    assertThat(member.sentTo(C)).isEmpty();
    assertThat(served()).isEmpty();
  }

  @Test
  void answersAFollowerOfALargerClusterOnceAQuorumConfirmsItsLead() {
    var leader = TestMember.establishedLeader(5, TERM, 1);
    leader.tell(new Raft.ReadIndex(B, TERM, 77));
    long round = ((Raft.Heartbeat) leader.sentTo(B).getLast()).round();
    leader.tell(new Raft.HeartbeatReply(B, TERM, round));
    assertThat(leader.sentTo(B)).doesNotHaveAnyElementsOfTypes(Raft.ReadIndexReply.class);

    leader.tell(new Raft.HeartbeatReply(C, TERM, round));

    assertThat(leader.sentTo(B)).contains(new Raft.ReadIndexReply(SELF, TERM, 77, 2));
  }

  @Test
  void answersNoFollowerBeforeAnEntryOfItsOwnTermIsCommitted() {
    var leader = TestMember.leader(3, TERM, 1);
    leader.tell(new Raft.ReadIndex(B, TERM, 77));

    assertThat(leader.sent()).isEmpty();
  }

  @Test
  void asksNobodyForNoReads() {
    member.tell(TestReads.nothing());

    assertThat(member.sent()).isEmpty();
  }

  @Test
  void theOnlyVoterConfirmsItself() {
    var alone = TestMember.establishedLeader(1, TERM);
    alone.handedToApplier();
    alone.tell(TestReads.read("x"));

    assertThat(alone.applier()).containsExactly(TestReads.servedAt(1, "x"));
  }

  // A deposed leader must not serve reads that no quorum has confirmed; the next leader may.
  @Test
  void leavesItsUnconfirmedReadsToTheNextLeader() {
    member.tell(TestReads.read("x"));
    member.tell(TestReads.read("y"));
    long round = round();
    member.tell(new Raft.Committed(C, TERM + 1, 0));
    assertThat(member.role()).isEqualTo("follower");
    answer(B, round);
    assertThat(served()).isEmpty();

    var question = (Raft.ReadIndex) member.sentTo(C).getLast();
    member.tell(new Raft.ReadIndexReply(C, TERM + 1, question.readId(), 9));

    assertThat(served()).containsExactly(TestReads.servedAt(9, "x"));
    assertThat(member.sentTo(C)).singleElement().isInstanceOf(Raft.ReadIndex.class);
  }
}
