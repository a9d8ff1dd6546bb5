package actors;

import static actors.TestMember.B;
import static actors.TestMember.C;
import static actors.TestMember.ELECTION_TIMEOUT;
import static actors.TestMember.SELF;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import actors.Raft.BootstrapTimer;
import com.google.protobuf.ByteString;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.raft.Entry;
import sampo.raft.EntryId;
import sampo.raft.HardState;
import sampo.raft.MemberId;
import sampo.raft.journal.LostData;

/// A member without data, which may be new or may have lost its data.
final class BootstrappingTest {

  private static final Raft.IsBootstrapped QUESTION = new Raft.IsBootstrapped(SELF, 0, 0);

  private static final List<MemberId> THREE = List.of(SELF, B, C);

  private static Raft.Recovered nothing() {
    return new Raft.Recovered(
        HardState.INITIAL, EntryId.ZERO, EntryId.ZERO, List.of(), List.of(), List.of(), 0);
  }

  private static Raft.IsBootstrappedReply no(MemberId from, long term) {
    return new Raft.IsBootstrappedReply(from, term, 0, false, THREE);
  }

  private static TestMember bootstrapping(int voters) {
    var member = TestMember.recoveringWithDoubts(voters);
    member.tell(nothing());
    return member;
  }

  @Test
  void asksAllOthersUntilTheyAnswer() {
    var member = bootstrapping(3);
    assertThat(member.role()).isEqualTo("bootstrapping");
    assertThat(member.sent())
        .containsExactly(new TestMember.Sent(B, QUESTION), new TestMember.Sent(C, QUESTION));
    member.tell(no(B, 0));
    member.fire(BootstrapTimer.ASK_TICK);
    assertThat(member.sent()).containsExactly(new TestMember.Sent(C, QUESTION));
    member.tell(no(C, 0));
    assertThat(member.role()).isEqualTo("follower");
    assertThat(member.timers()).containsOnlyKeys(Raft.ElectionTimer.ELECTION_TIMEOUT);
  }

  // etcd: "member ... has already been bootstrapped"
  @Test
  void endsIfAnotherKnowsIt() {
    var member = bootstrapping(3);
    member.tell(no(B, 4));
    assertThatThrownBy(() -> member.tell(new Raft.IsBootstrappedReply(C, 4, 0, true, THREE)))
        .isInstanceOf(LostData.class)
        .hasMessageContaining(SELF.toString())
        .hasMessageContaining(C.toString())
        .hasMessageContaining("docs/operations.md");
  }

  /// The peers are at terms 4 and 7. Two members may have voted for this one in later terms of
  /// which they have not heard yet, so it skips some.
  private static TestMember afterLoss() {
    var member = TestMember.recoveringAfterLoss(3);
    member.tell(nothing());
    member.tell(new Raft.IsBootstrappedReply(B, 4, 0, true, THREE));
    assertThat(member.role()).isEqualTo("bootstrapping");
    assertThat(member.timers()).containsOnlyKeys(BootstrapTimer.ASK_TICK);
    member.tell(no(C, 7));
    assertThat(member.role()).isEqualTo("follower");
    return member;
  }

  @Test
  void aMemberThatHasLostItsDataBeginsALaterTermThanAllOthers() {
    assertThat(afterLoss().journal())
        .containsExactly(new Journal.Write(new HardState(1007, SELF, 1007), List.of(), List.of()));
  }

  /// The silent member may have the highest term.
  @Test
  void aMemberThatLearnsOfItsLossAfterAQuorumHasAnsweredWaitsForAll() {
    var five = List.of(SELF, B, C, TestMember.D, new MemberId(5));
    var member = TestMember.recoveringAfterLoss(5);
    member.tell(nothing());
    member.tell(no(B, 4));
    member.tell(no(C, 4));
    member.tell(new Raft.IsBootstrappedReply(TestMember.D, 4, 0, true, five));
    assertThat(member.role()).isEqualTo("bootstrapping");
    assertThat(member.timers()).containsOnlyKeys(BootstrapTimer.ASK_TICK);
  }

  /// The store has entries of a leader, but the journal has no term.
  private static Raft.Recovered onlyAStore() {
    var base = new EntryId(9, 3);
    return new Raft.Recovered(
        HardState.INITIAL, base, base, List.of(base), List.of(), List.of(), 9);
  }

  /// It may have voted, and its log may have had committed entries after those of the store.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMemberWhoseStoreHasOutlivedItsJournalIsNotNewEvenIfItIsForced(boolean isForced) {
    var rejoining = new RaftContext.Bootstrap(false, true, false, isForced, _ -> false);
    var member = TestMember.recoveringWith(3, rejoining);
    member.tell(onlyAStore());
    member.tell(no(B, 7));
    member.tell(no(C, 4));
    assertThat(member.writes())
        .map(Journal.Write::hardState)
        .containsExactly(new HardState(1007, SELF, 1007));
  }

  @Test
  void aMemberWithoutItsJournalEndsIfItIsAloneOrMayNotRejoin() {
    for (var member : List.of(TestMember.recoveringAfterLoss(1), TestMember.recovering(3))) {
      assertThatThrownBy(() -> member.tell(onlyAStore())).isInstanceOf(LostData.class);
    }
  }

  /// The leader of that term may have been elected with the vote from before the loss.
  @Test
  void anEntryOfTheTermAfterALossDoesNotRestoreTheVote() {
    var member = TestMember.restarted(3, new HardState(1007, SELF, 1007), 1007);
    member.tell(new Raft.RequestPreVote(B, 1008, new EntryId(9, 1007)));
    assertThat(member.sentTo(B)).containsExactly(new Raft.RequestPreVoteReply(SELF, 1007, false));
  }

  /// The store knows a member only once that has published itself.
  @Test
  void aMemberThatWasSeenToVoteOrToAcknowledgeIsKnown() {
    var signs =
        List.<Raft.Rpc>of(
            new Raft.Committed(C, 3, 0),
            new Raft.AppendEntriesAccepted(C, 3, 0),
            new Raft.RequestVote(C, 3, EntryId.ZERO, false),
            new Raft.RequestVoteReply(C, 3, true));
    for (var sign : signs) {
      var member = TestMember.restarted(3, new HardState(3, B));
      assertThat(knows(member, B)).as("the candidate of its vote").isTrue();
      member.tell(new Raft.RequestVoteReply(C, 3, false));
      assertThat(knows(member, C)).isFalse();
      member.tell(sign);
      assertThat(knows(member, C)).as("after %s", sign).isTrue();
    }
  }

  private static boolean knows(TestMember member, MemberId peer) {
    member.tell(new Raft.IsBootstrapped(peer, 0, 7));
    return ((Raft.IsBootstrappedReply) member.sentTo(peer).getLast()).bootstrapped();
  }

  /// The flags of the member are older than the last change of the members.
  @Test
  void aMemberThatHasLostItsDataWaitsForTheMembersOfToday() {
    var added = new MemberId(4);
    var member = TestMember.recoveringAfterLoss(3);
    member.tell(nothing());
    member.tell(new Raft.IsBootstrappedReply(B, 4, 0, true, List.of(SELF, B, added)));
    member.sent();
    member.fire(BootstrapTimer.ASK_TICK);
    assertThat(member.sent()).containsExactly(new TestMember.Sent(added, QUESTION));
    member.tell(new Raft.IsBootstrappedReply(added, 7, 0, true, List.of(SELF, B, added)));
    assertThat(member.role()).isEqualTo("follower");
  }

  @Test
  void aMemberThatHasLostItsDataVotesOnlyWhenItsLogReachesIntoALaterTerm() {
    var member = afterLoss();
    member.sent();
    var vote = new Raft.RequestVote(B, 1008, new EntryId(9, 7), false);
    member.tell(vote);
    assertThat(member.sentTo(B)).containsExactly(new Raft.RequestVoteReply(SELF, 1008, false));
    member.fire(Raft.FollowerTimer.LEADER_SILENT);
    member.fire(Raft.ElectionTimer.ELECTION_TIMEOUT);
    assertThat(member.role()).isEqualTo("follower");

    var old = List.of(Entry.noOp(1, 7));
    member.tell(new Raft.AppendEntries(C, 1009, EntryId.ZERO, old, 0));
    member.fire(Raft.FollowerTimer.LEADER_SILENT);
    member.tell(new Raft.RequestPreVote(B, 1010, new EntryId(9, 1009)));
    assertThat(member.sentTo(B)).containsExactly(new Raft.RequestPreVoteReply(SELF, 1009, false));

    var later = List.of(Entry.noOp(2, 1009));
    member.tell(new Raft.AppendEntries(C, 1009, new EntryId(1, 7), later, 0));
    member.fire(Raft.FollowerTimer.LEADER_SILENT);
    member.tell(new Raft.RequestPreVote(B, 1010, new EntryId(9, 1009)));
    assertThat(member.sentTo(B)).containsExactly(new Raft.RequestPreVoteReply(SELF, 1010, true));
  }

  /// Its peers have not heard yet that it had joined, but it may have voted.
  @Test
  void aMemberWhoseFolderKnowsOfALostJournalIsNotNew() {
    for (boolean asksFirst : new boolean[] {true, false}) {
      var bootstrap = new RaftContext.Bootstrap(asksFirst, true, true, false, _ -> false);
      var member = TestMember.recoveringWith(3, bootstrap);
      member.tell(nothing());
      member.tell(no(B, 4));
      assertThat(member.timers()).containsOnlyKeys(BootstrapTimer.ASK_TICK);
      member.tell(no(C, 7));
      assertThat(member.journal())
          .containsExactly(
              new Journal.Write(new HardState(1007, SELF, 1007), List.of(), List.of()));
    }
  }

  // Its vote could be the second one of a term (§5.2), or elect a leader that lacks an entry which
  // this member has acknowledged (§5.4.1).
  @ParameterizedTest
  @MethodSource("actors.Messages#ofPeers")
  void promisesNothing(Raft.Rpc rpc) {
    var member = bootstrapping(3);
    member.sent();
    member.tell(rpc);

    assertThat(member.sent())
        .allMatch(sent ->
            sent.message() instanceof Raft.IsBootstrappedReply reply && !reply.bootstrapped());
    assertThat(member.journal()).isEmpty();
    assertThat(member.role()).isEqualTo("bootstrapping");
  }

  @Test
  void waitsAnElectionTimeoutForTheSilentOnceItHasHeardAQuorum() {
    var member = bootstrapping(5);
    member.tell(no(B, 0));
    assertThat(member.timers()).containsOnlyKeys(BootstrapTimer.ASK_TICK);
    member.tell(no(C, 0));
    assertThat(member.timers()).contains(entry(BootstrapTimer.ANSWER_TIMEOUT, ELECTION_TIMEOUT));
    member.tell(no(C, 0));
    member.fire(BootstrapTimer.ANSWER_TIMEOUT);
    assertThat(member.role()).isEqualTo("follower");
  }

  @Test
  void oneAnswerTwiceIsNoQuorum() {
    var member = bootstrapping(5);
    member.tell(no(B, 0));
    member.tell(no(B, 0));
    assertThat(member.timers()).containsOnlyKeys(BootstrapTimer.ASK_TICK);
  }

  /// The member may have joined the cluster between the two questions.
  @Test
  void ignoresAnswersToItsEarlierProcess() {
    var member = bootstrapping(3);
    member.tell(new Raft.IsBootstrappedReply(B, 0, 1, false, THREE));
    member.tell(new Raft.IsBootstrappedReply(C, 0, 1, false, THREE));
    assertThat(member.role()).isEqualTo("bootstrapping");
    assertThat(member.timers()).containsOnlyKeys(BootstrapTimer.ASK_TICK);
  }

  @Test
  void keepsWhatItsClientsWant() {
    var member = bootstrapping(3);
    member.tell(TestMember.propose(ByteString.copyFromUtf8("put")));
    member.tell(TestReads.read("get"));
    member.tell(no(B, 0));
    member.tell(no(C, 0));
    member.sent();
    member.tell(new Raft.Heartbeat(B, 1, 0, 0));
    assertThat(member.sentTo(B))
        .anyMatch(Raft.ForwardProposals.class::isInstance)
        .anyMatch(Raft.ReadIndex.class::isInstance);
  }

  @Test
  void whoHasDataAsksNobody() {
    var member = TestMember.recoveringWithDoubts(3);
    member.tell(
        new Raft.Recovered(
            new HardState(3, null),
            EntryId.ZERO,
            EntryId.ZERO,
            List.of(),
            List.of(),
            List.of(),
            0));
    assertThat(member.role()).isEqualTo("follower");
    assertThat(member.sent()).isEmpty();
  }

  @Test
  void whoIsAloneAsksNobody() {
    assertThat(bootstrapping(1).role()).isEqualTo("follower");
  }

  @Test
  void everyoneSaysWhomTheyKnow() {
    var follower = TestMember.recoveringWithDoubts(3, B);
    follower.tell(
        new Raft.Recovered(
            new HardState(3, null),
            EntryId.ZERO,
            EntryId.ZERO,
            List.of(),
            List.of(),
            List.of(),
            0));
    follower.tell(new Raft.IsBootstrapped(B, 0, 7));
    follower.tell(new Raft.IsBootstrapped(C, 0, 8));
    assertThat(follower.sent())
        .containsExactly(
            new TestMember.Sent(B, new Raft.IsBootstrappedReply(SELF, 3, 7, true, THREE)),
            new TestMember.Sent(C, new Raft.IsBootstrappedReply(SELF, 3, 8, false, THREE)));
  }
}
