package actors;

import static actors.TestMember.B;
import static actors.TestMember.C;
import static actors.TestMember.D;
import static actors.TestMember.SELF;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import sampo.raft.Entry;
import sampo.raft.EntryId;
import sampo.raft.HardState;

/// The rules of safety hold each time, and not only the first few times. A simulated run that meets
/// a rare fault seldom has the partition or the crash that shows it at the same moment.
final class LongRunTest {

  /// More than the 1024 entries after which the log frees its memory.
  static final int TIMES = 1100;

  private static final long TERM = 4;

  private static List<Entry> appliedBy(TestMember member) {
    var entries = member.handedToApplier();
    entries.forEach(entry -> member.tell(new Raft.Applied(entry.index())));
    return entries;
  }

  @Test
  void aLeaderAppendsEachProposalOnceAndCommitsItOnlyOnceAQuorumHasItDurably() {
    var leader = TestMember.establishedLeader(5, TERM);
    appliedBy(leader);
    for (long index = 2; index < TIMES; index++) {
      var forward = new Raft.ForwardProposals(B, TERM, index, List.of(TestMember.put("any key")));
      leader.tell(forward);
      leader.tell(forward);
      leader.tell(new Raft.AppendEntriesAccepted(B, TERM, index));
      leader.tell(new Raft.AppendEntriesAccepted(C, TERM, index));
      leader.tell(new Raft.AppendEntriesAccepted(D, TERM, index - 1));
      assertThat(leader.commitIndex()).isEqualTo(index - 1);
      assertThat(leader.applier()).isEmpty();
      leader.flush();
      assertThat(appliedBy(leader)).map(Entry::index).containsExactly(index);
      assertThat(leader.lastIndex()).isEqualTo(index);
    }
  }

  @Test
  void aLeaderServesEachReadOnlyOnceAQuorumHasAnsweredItsRound() {
    var leader = TestMember.establishedLeader(5, TERM);
    for (long round = 1; round < TIMES; round++) {
      leader.tell(TestMember.propose(TestMember.put("k")));
      leader.flush();
      leader.tell(new Raft.AppendEntriesAccepted(B, TERM, round + 1));
      leader.tell(new Raft.AppendEntriesAccepted(C, TERM, round + 1));
      appliedBy(leader);
      leader.tell(TestReads.read("x"));
      leader.tell(new Raft.ReadIndex(D, TERM, round));
      assertThat(leader.sentTo(D)).noneMatch(Raft.ReadIndexReply.class::isInstance);
      for (long number : List.of(2 * round - 1, 2 * round)) {
        leader.tell(new Raft.HeartbeatReply(B, TERM, number));
        leader.tell(new Raft.HeartbeatReply(C, TERM, number - 1));
        assertThat(leader.applier()).isEmpty();
        assertThat(leader.sentTo(D)).noneMatch(Raft.ReadIndexReply.class::isInstance);
        leader.tell(new Raft.HeartbeatReply(C, TERM, number));
        if (number < 2 * round) {
          assertThat(leader.applier()).containsExactly(TestReads.servedAt(round + 1, "x"));
        }
      }
      assertThat(leader.sentTo(D)).contains(new Raft.ReadIndexReply(SELF, TERM, round, round + 1));
    }
  }

  @Test
  void aFollowerAcknowledgesAndAppliesEachEntryOnlyOnceItIsDurable() {
    var follower = TestMember.restarted(3, new HardState(TERM, null));
    var previous = EntryId.ZERO;
    for (long index = 1; index < TIMES; index++) {
      var entries = TestMember.entries(index, TERM);
      follower.tell(new Raft.AppendEntries(B, TERM, previous, entries, index));
      assertThat(follower.sent()).isEmpty();
      assertThat(follower.applier()).isEmpty();
      follower.flush();
      assertThat(follower.sentTo(B))
          .containsExactly(new Raft.AppendEntriesAccepted(SELF, TERM, index));
      assertThat(appliedBy(follower)).isEqualTo(entries);
      previous = entries.getLast().id();
    }
  }

  @Test
  void aFollowerServesEachReadOnlyWithTheResponseToItsOwnRequest() {
    var follower = InRole.FOLLOWER.member();
    var earlier = new Raft.ReadIndexReply(C, InRole.TERM, -7, 0);
    for (long index = 1; index < TIMES; index++) {
      follower.tell(TestReads.read("x"));
      follower.tell(earlier);
      assertThat(follower.applier()).isEmpty();
      var request = (Raft.ReadIndex) follower.sentTo(C).getLast();
      earlier = new Raft.ReadIndexReply(C, InRole.TERM, request.readId(), index);
      follower.tell(earlier);
      assertThat(follower.applier()).containsExactly(TestReads.servedAt(index, "x"));
    }
  }

  @Test
  void aMemberVotesOnceInEachTermAndSaysSoOnlyOnceThatIsDurable() {
    var voter = TestMember.fresh(3);
    for (long term = 1; term < TIMES; term++) {
      voter.tell(new Raft.RequestVote(B, term, EntryId.ZERO, false));
      voter.tell(new Raft.RequestVote(C, term, EntryId.ZERO, false));
      assertThat(voter.sent())
          .containsExactly(new TestMember.Sent(C, new Raft.RequestVoteReply(SELF, term, false)));
      var vote = voter.writes().getLast();
      assertThat(vote.hardState()).isEqualTo(new HardState(term, B));
      voter.makeDurable(vote);
      assertThat(voter.sentTo(B)).containsExactly(new Raft.RequestVoteReply(SELF, term, true));
    }
  }

  /// Neither the votes nor the acknowledgements of an earlier term count.
  @Test
  void aMemberThatLeadsAgainNeedsAQuorumInEachTerm() {
    var member = TestMember.fresh(5);
    for (long term = 1; term < TIMES; term += 2) {
      long committed = member.commitIndex();
      member.stand();
      member.flush();
      member.tell(new Raft.RequestVoteReply(B, term, true));
      member.tell(new Raft.RequestVoteReply(C, term - 2, true));
      assertThat(member.role()).isEqualTo("candidate");
      member.tell(new Raft.RequestVoteReply(C, term, true));
      member.flush();
      member.tell(new Raft.AppendEntriesAccepted(B, term, committed + 1));
      member.tell(new Raft.AppendEntriesAccepted(C, term - 2, committed + 1));
      assertThat(member.commitIndex()).isEqualTo(committed);
      member.tell(new Raft.AppendEntriesAccepted(C, term, committed + 1));
      assertThat(appliedBy(member)).map(Entry::index).containsExactly(committed + 1);
      member.tell(new Raft.Committed(D, term + 1, 0));
    }
  }
}
