package actors;

import static actors.TestMember.B;
import static actors.TestMember.D;
import static actors.TestMember.ELECTION_TIMEOUT;
import static actors.TestMember.SELF;
import static actors.TestMember.entries;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import actors.Raft.ElectionTimer;
import actors.Raft.FollowerTimer;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import sampo.fixture.Defaults;
import sampo.raft.Entry;
import sampo.raft.EntryId;
import sampo.raft.HardState;
import sampo.raft.Membership;
import sampo.raft.proposal.wire.MemberChange;
import sampo.raft.proposal.wire.Proposal;

/// A member whose journal is being read.
final class RecoveringTest {

  private final TestMember member = TestMember.recovering(3);

  private static Raft.Recovered nothing() {
    return new Raft.Recovered(
        HardState.INITIAL, EntryId.ZERO, EntryId.ZERO, List.of(), List.of(), List.of(), 0);
  }

  // Figure 2: currentTerm and votedFor must be known before any RPC is answered.
  @ParameterizedTest
  @MethodSource("actors.Messages#ofPeers")
  void answersNoPeerBeforeItKnowsItsTermAndVote(Raft.Rpc rpc) {
    member.tell(rpc);

    assertThat(member.sent()).isEmpty();
    assertThat(member.journal()).isEmpty();
    assertThat(member.hasStatus()).isFalse();
  }

  @ParameterizedTest
  @MethodSource("actors.Messages#ofTimersAndSiblings")
  void ignoresWhatItHasNotAskedFor(Raft.Message message) {
    member.tell(message);

    assertThat(member.journal()).isEmpty();
    assertThat(member.hasStatus()).isFalse();
  }

  @Test
  void becomesAFollowerOfTheTermItHadWithoutALeader() {
    member.tell(
        new Raft.Recovered(
            new HardState(7, B), EntryId.ZERO, EntryId.ZERO, List.of(), List.of(), List.of(), 0));

    assertThat(member.role()).isEqualTo("follower");
    assertThat(member.term()).isEqualTo(7);
    assertThat(member.leader()).isNull();
  }

  // A new cluster need not wait a whole election timeout, because a leader would send a heartbeat.
  @Test
  void waitsATenthOfTheElectionTimeoutAtLeastAndNineTenthsAtMost() {
    member.tell(nothing());
    assertThat(member.timers()).containsOnlyKeys(ElectionTimer.ELECTION_TIMEOUT);
    assertThat(member.timers().get(ElectionTimer.ELECTION_TIMEOUT))
        .isBetween(Duration.ofMillis(100), Duration.ofMillis(900));
  }

  // etcd's --initial-election-tick-advance=false
  @Test
  void waitsAWholeElectionTimeoutFirstIfItIsToldTo() {
    var patient = TestMember.recoveringPatiently(3);
    patient.tell(nothing());
    assertThat(patient.timers()).containsOnly(entry(FollowerTimer.LEADER_SILENT, ELECTION_TIMEOUT));
    patient.fire(FollowerTimer.LEADER_SILENT);
    assertThat(patient.timers()).containsOnlyKeys(ElectionTimer.ELECTION_TIMEOUT);
  }

  @Test
  void standsAtOnceIfNoOtherMemberCanKnowIt() {
    var alone = TestMember.recoveringAtOnce();
    alone.tell(nothing());
    assertThat(alone.timers()).containsOnly(entry(ElectionTimer.ELECTION_TIMEOUT, Duration.ZERO));
  }

  @Test
  void keepsWhatItsClientsWantUntilALeaderIsHeard() {
    var taken = new AtomicInteger();
    member.tell(
        new Raft.Propose(() -> {
          taken.incrementAndGet();
          return () -> List.of(ByteString.copyFromUtf8("put"));
        }));
    member.tell(TestReads.read("get"));
    member.tell(nothing());
    assertThat(taken).hasValue(0);

    member.tell(new Raft.Heartbeat(B, 0, 0, 0));

    assertThat(member.sentTo(B))
        .hasSize(3)
        .anyMatch(Raft.ForwardProposals.class::isInstance)
        .anyMatch(Raft.ReadIndex.class::isInstance);
    assertThat(taken).hasValue(1);
  }

  // §5.2: one vote a term, also after a crash.
  @Test
  void remembersItsVote() {
    member.tell(
        new Raft.Recovered(
            new HardState(7, B), EntryId.ZERO, EntryId.ZERO, List.of(), List.of(), List.of(), 0));

    member.tell(new Raft.RequestVote(TestMember.C, 7, new EntryId(9, 6), false));

    assertThat(member.sentTo(TestMember.C))
        .containsExactly(new Raft.RequestVoteReply(SELF, 7, false));
  }

  @Test
  void appliesNothingTwice() {
    member.tell(
        new Raft.Recovered(
            new HardState(1, null),
            EntryId.ZERO,
            EntryId.ZERO,
            List.of(),
            List.of(),
            entries(1, 1, 1, 1),
            2));

    member.tell(new Raft.AppendEntries(B, 1, new EntryId(3, 1), List.of(), 3));

    assertThat(member.handedToApplier()).isEqualTo(entries(3, 1));
  }

  @Test
  void knowsTheTermsOfEntriesThatOnlyTheJournalHolds() {
    member.tell(
        new Raft.Recovered(
            new HardState(3, null),
            EntryId.ZERO,
            new EntryId(5, 2),
            List.of(new EntryId(1, 1), new EntryId(4, 2)),
            List.of(),
            entries(6, 3),
            5));

    member.tell(new Raft.AppendEntries(B, 3, new EntryId(3, 1), List.of(), 5));
    member.flush();

    assertThat(member.sentTo(B)).containsExactly(new Raft.AppendEntriesAccepted(SELF, 3, 3));
  }

  @Test
  void aCompactedLogIsNoLostJournal() {
    var alone = TestMember.recovering(1);
    var base = new EntryId(5, 1);
    alone.tell(
        new Raft.Recovered(
            new HardState(1, SELF), base, base, List.of(base), List.of(), List.of(), 5));

    assertThat(alone.role()).isEqualTo("follower");
  }

  /// It may have voted, and the members of its first start are no quorum of those of today.
  @Test
  void asksTheLatestMembersAfterTheLossOfItsJournal() {
    var grown = TestMember.recoveringAfterLoss(3);
    var change =
        MemberChange.newBuilder().addAllMembers(Defaults.membership(List.of(SELF, B, D)).encode());
    var proposal = Proposal.newBuilder().setMemberChange(change).build();
    var members = Entry.membership(4, 1, proposal.toByteString());
    var base = new EntryId(5, 1);
    grown.tell(
        new Raft.Recovered(
            HardState.INITIAL, base, base, List.of(base), List.of(members), List.of(), 5));

    assertThat(grown.sentTo(D)).hasExactlyElementsOfTypes(Raft.IsBootstrapped.class);
  }

  @Test
  void refusesAStoreThatIsAheadOfTheJournal() {
    var lost =
        new Raft.Recovered(
            new HardState(1, null),
            EntryId.ZERO,
            EntryId.ZERO,
            List.of(),
            List.of(),
            entries(1, 1),
            2);

    assertThatThrownBy(() -> member.tell(lost)).isInstanceOf(IllegalStateException.class);
  }

  @Test
  void aForcedMemberKeepsItsLogAndMakesItselfTheOnlyVoterDurably() {
    var forced =
        TestMember.recoveringWith(3, new RaftContext.Bootstrap(true, true, true, true, _ -> true));
    var log = entries(1, 2, 2);
    forced.tell(
        new Raft.Recovered(
            new HardState(3, B), EntryId.ZERO, EntryId.ZERO, List.of(), List.of(), log, 0));
    var write = forced.writes().getFirst();
    assertThat(write.entries()).map(Entry::id).containsExactly(new EntryId(3, 2));
    assertThat(Membership.of(write.entries().getFirst()).members()).containsExactly(SELF);

    forced.makeDurable(write);
    forced.stand();
    forced.flush();

    assertThat(forced.handedToApplier()).startsWith(log.getFirst(), log.getLast()).hasSize(4);
  }

  /// The response to a request of an earlier process may still arrive, with an old read index.
  @Test
  void eachProcessHasOtherIdsForItsReads() {
    var requests = new ArrayList<Raft.Rpc>();
    for (var process : List.of(member, TestMember.recovering(3))) {
      process.draw(Duration.ofMillis(requests.size()));
      process.tell(nothing());
      process.tell(new Raft.Committed(B, 1, 0));
      process.tell(TestReads.read("x"));
      requests.addAll(process.sentTo(B));
    }
    assertThat(requests).hasSize(2).doesNotHaveDuplicates();
  }
}
