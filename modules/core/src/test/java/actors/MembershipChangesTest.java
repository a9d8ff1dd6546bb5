package actors;

import static actors.TestMember.B;
import static actors.TestMember.C;
import static actors.TestMember.SELF;
import static org.assertj.core.api.Assertions.assertThat;

import actors.Raft.LeaderTimer;
import java.util.List;
import org.junit.jupiter.api.Test;
import sampo.etcd.EtcdError;
import sampo.raft.Entry;
import sampo.raft.EntryId;
import sampo.raft.HardState;
import sampo.raft.MemberId;
import sampo.raft.Membership;
import sampo.raft.proposal.ProposalGate;
import sampo.raft.proposal.wire.ClusterMember;
import sampo.raft.proposal.wire.MemberChange;
import sampo.raft.proposal.wire.Proposal;

/// A leader that changes the members of the cluster.
final class MembershipChangesTest {

  private static final MemberId D = new MemberId(4);

  private TestMember leader = TestMember.establishedLeader(3, 4);

  private void propose(MemberChange.Kind kind, ClusterMember.Builder member) {
    var change =
        MemberChange.newBuilder().setKind(kind).setMember(member).setMaxLearners(1).build();
    var proposal = Proposal.newBuilder().setId(300).setMemberChange(change).build();
    leader.tell(TestMember.propose(ProposalGate.admit(proposal)));
  }

  private static ClusterMember.Builder member(MemberId id) {
    return ClusterMember.newBuilder().setId(id.value());
  }

  /// The entries that the leader appends with its next heartbeat.
  private List<Entry> appended() {
    leader.journal();
    leader.fire(LeaderTimer.HEARTBEAT_TICK);
    return leader.journal().stream()
        .filter(Journal.Write.class::isInstance)
        .flatMap(write -> ((Journal.Write) write).entries().stream())
        .toList();
  }

  private static MemberChange change(Entry entry) throws Exception {
    return ProposalGate.read(entry.data()).getMemberChange();
  }

  private void accept(MemberId peer, Entry entry) {
    leader.tell(new Raft.AppendEntriesAccepted(peer, 4, entry.index()));
  }

  private void commit(Entry entry) {
    accept(B, entry);
    accept(C, entry);
  }

  @Test
  void aNewMemberGetsTheLogBeforeItHasAVote() {
    propose(MemberChange.Kind.ADD, member(D));
    var added = appended().getFirst();
    assertThat(added.kind()).isEqualTo(Entry.Kind.MEMBERSHIP);
    assertThat(Membership.of(added).voters()).containsExactly(SELF, B, C);
    assertThat(Membership.of(added).joining()).containsExactly(D);
    assertThat(leader.sentTo(D))
        .contains(
            new Raft.AppendEntries(
                SELF, 4, new EntryId(added.index() - 1, 4), List.of(added), added.index() - 1));
    commit(added);
    assertThat(appended()).isEmpty();

    accept(D, added);
    var promoted = appended().getFirst();
    assertThat(Membership.of(promoted).voters()).containsExactly(SELF, B, C, D);
    assertThat(Membership.of(promoted).joining()).isEmpty();
  }

  @Test
  void aLearnerStaysOneUntilItIsPromoted() throws Exception {
    propose(MemberChange.Kind.ADD, member(D).setIsLearner(true));
    var added = appended().getFirst();
    commit(added);
    propose(MemberChange.Kind.PROMOTE, member(D));
    var refused = appended().getFirst();
    assertThat(refused.kind()).isEqualTo(Entry.Kind.PROPOSAL);
    assertThat(change(refused).getRefusal()).isEqualTo(EtcdError.LEARNER_NOT_READY.name());

    accept(D, added);
    assertThat(appended()).isEmpty();
    propose(MemberChange.Kind.PROMOTE, member(D));
    assertThat(Membership.of(appended().getFirst()).voters()).contains(D);
  }

  @Test
  void aLearnerCountsForNeitherCommitsNorElections() {
    propose(MemberChange.Kind.ADD, member(D).setIsLearner(true));
    var added = appended().getFirst();
    leader.tell(new Raft.Written(added.id()));
    accept(D, added);
    assertThat(leader.commitIndex()).isLessThan(added.index());
    leader.tell(new Raft.TransferLeadership(D));
    assertThat(leader.sentTo(D)).doesNotHaveAnyElementsOfTypes(Raft.TimeoutNow.class);

    leader.tell(new Raft.Committed(B, 5, 0));
    leader.stand();
    leader.flush();
    leader.tell(new Raft.RequestVoteReply(D, 6, true));

    assertThat(leader.role()).isEqualTo("candidate");
  }

  @Test
  void aLearnerNeverStandsForElection() {
    propose(MemberChange.Kind.ADD, member(D).setIsLearner(true));
    var added = appended().getFirst();
    var learner = TestMember.peer(D, 3, new HardState(4, null), 4);
    learner.tell(new Raft.AppendEntries(SELF, 4, new EntryId(1, 4), List.of(added), 2));

    learner.tell(new Raft.TimeoutNow(SELF, 4));
    learner.stand();

    assertThat(learner.role()).isEqualTo("follower");
  }

  /// As a voter it would hold commits up until it has caught up.
  @Test
  void aMemberThatAnswersButLacksMuchOfTheLogGetsNoVote() throws Exception {
    propose(MemberChange.Kind.ADD, member(D));
    var added = appended().getFirst();
    commit(added);
    accept(D, added);
    for (int i = 0; i < 8; i++) {
      leader.tell(TestMember.propose(TestMember.put("k")));
    }
    assertThat(appended()).isEmpty();

    commit(Entry.noOp(leader.lastIndex(), 4));
    propose(MemberChange.Kind.PROMOTE, member(D));

    assertThat(change(appended().getFirst()).getRefusal())
        .isEqualTo(EtcdError.LEARNER_NOT_READY.name());
  }

  @Test
  void aRemovedMemberCountsForNeitherCommitsNorReads() {
    propose(MemberChange.Kind.REMOVE, member(B));
    var removal = appended().getFirst();
    leader.tell(new Raft.Written(removal.id()));
    leader.applier();

    accept(B, removal);
    leader.tell(TestReads.read("x"));
    leader.tell(new Raft.HeartbeatReply(B, 4, 1));
    leader.tell(new Raft.ReadIndex(B, 4, 77));

    assertThat(leader.commitIndex()).isLessThan(removal.index());
    assertThat(leader.applier()).isEmpty();
    assertThat(leader.sentTo(B)).doesNotHaveAnyElementsOfTypes(Raft.ReadIndexReply.class);
  }

  @Test
  void aRemovedMemberGetsTheLogUntilItKnowsOfItsRemoval() {
    propose(MemberChange.Kind.REMOVE, member(B));
    var removal = appended().getFirst();
    leader.tell(new Raft.Written(removal.id()));
    accept(C, removal);
    leader.fire(LeaderTimer.QUORUM_TIMEOUT);
    leader.sent();

    commit(removal);
    assertThat(leader.sentTo(B)).contains(new Raft.Committed(SELF, 4, removal.index()));

    leader.fire(LeaderTimer.QUORUM_TIMEOUT);
    leader.tell(TestMember.propose(TestMember.put("k")));
    assertThat(leader.sent()).map(TestMember.Sent::to).containsOnly(C);
  }

  @Test
  void aChangeWaitsWhileLeadershipIsTransferred() {
    propose(MemberChange.Kind.REMOVE, member(B));
    leader.tell(new Raft.TransferLeadership(B));
    assertThat(appended()).isEmpty();
  }

  @Test
  void anUpdateChangesOnlyTheUrlsOfAMember() throws Exception {
    propose(MemberChange.Kind.ADD, member(D).setIsLearner(true).addPeerUrls("http://d:1"));
    commit(appended().getFirst());
    propose(MemberChange.Kind.UPDATE, member(SELF).addPeerUrls("http://d:1"));
    assertThat(change(appended().getFirst()).getRefusal())
        .isEqualTo(EtcdError.PEER_URL_EXISTS.name());

    propose(
        MemberChange.Kind.UPDATE, member(D).addPeerUrls("http://d:1").addPeerUrls("http://d:2"));

    var updated = Membership.of(appended().getFirst());
    assertThat(updated.learners()).containsExactly(D);
    assertThat(updated.urlsOf(D)).containsExactly("http://d:1", "http://d:2");
  }

  /// Two changes at once could lead to majorities without a common voter (thesis §4.1).
  @Test
  void aChangeWaitsUntilTheOneBeforeIsCommitted() {
    propose(MemberChange.Kind.REMOVE, member(B));
    propose(MemberChange.Kind.REMOVE, member(C));
    var first = appended().getFirst();
    assertThat(Membership.of(first).voters()).containsExactly(SELF, C);
    assertThat(appended()).isEmpty();
    leader.tell(new Raft.Written(first.id()));
    accept(C, first);
    assertThat(Membership.of(appended().getFirst()).voters()).containsExactly(SELF);
  }

  @Test
  void readsDoNotWaitForAMemberThatWasRemoved() throws Exception {
    var one = TestMember.establishedLeader(2, 4);
    one.applier();
    one.tell(TestReads.read("x"));
    var change = MemberChange.newBuilder().setKind(MemberChange.Kind.REMOVE).setMember(member(B));
    var proposal = Proposal.newBuilder().setId(1).setMemberChange(change).build();
    one.tell(TestMember.propose(ProposalGate.admit(proposal)));
    assertThat(one.applier()).isEmpty();

    one.fire(LeaderTimer.HEARTBEAT_TICK);

    assertThat(one.applier()).hasAtLeastOneElementOfType(Applier.ReadAt.class);
  }

  /// The correction of 2015 to the thesis. The members are committed already, so that the change
  /// has nothing else to wait for.
  @Test
  void aChangeWaitsUntilTheLeaderHasCommittedAnEntryOfItsTerm() {
    leader = TestMember.establishedLeader(3, 2);
    leader.tell(new Raft.Committed(C, 3, 1));
    leader.lead(4);
    propose(MemberChange.Kind.REMOVE, member(B));
    assertThat(appended()).isEmpty();

    leader.tell(new Raft.AppendEntriesAccepted(C, 4, leader.lastIndex()));

    assertThat(Membership.of(appended().getFirst()).voters()).containsExactly(SELF, C);
  }

  /// The leader and a learner are two members, but no quorum of three voters.
  @Test
  void theReadOfALearnerWaitsForAQuorumOfVoters() {
    propose(MemberChange.Kind.ADD, member(D).setIsLearner(true));
    commit(appended().getFirst());

    leader.tell(new Raft.ReadIndex(D, 4, 77));
    leader.tell(new Raft.HeartbeatReply(D, 4, 1));
    assertThat(leader.sentTo(D)).doesNotHaveAnyElementsOfTypes(Raft.ReadIndexReply.class);

    leader.tell(new Raft.HeartbeatReply(B, 4, 1));
    assertThat(leader.sentTo(D)).containsExactly(new Raft.ReadIndexReply(SELF, 4, 77, 2));
  }

  @Test
  void aLeaderThatShallBeRemovedTransfersLeadershipFirst() {
    propose(MemberChange.Kind.REMOVE, member(SELF));
    leader.sent();
    assertThat(appended()).isEmpty();
    assertThat(leader.sent()).anyMatch(sent -> sent.message() instanceof Raft.TimeoutNow);
  }

  /// Otherwise the leader would take no proposals while it tries again and again.
  @Test
  void aLeaderThatNobodyReplacesForgetsThatItShallBeRemoved() {
    propose(MemberChange.Kind.REMOVE, member(SELF));
    assertThat(appended()).isEmpty();
    leader.fire(LeaderTimer.TRANSFER_TIMEOUT);
    leader.sent();
    assertThat(appended()).isEmpty();
    assertThat(leader.sent()).noneMatch(sent -> sent.message() instanceof Raft.TimeoutNow);
  }

  @Test
  void theLastVoterCannotBeRemoved() throws Exception {
    var alone = TestMember.establishedLeader(1, 4);
    var change =
        MemberChange.newBuilder().setKind(MemberChange.Kind.REMOVE).setMember(member(SELF));
    var proposal = Proposal.newBuilder().setId(1).setMemberChange(change).build();
    alone.tell(TestMember.propose(ProposalGate.admit(proposal)));
    alone.journal();
    alone.fire(LeaderTimer.HEARTBEAT_TICK);
    var refused = ((Journal.Write) alone.journal().getFirst()).entries().getFirst();
    assertThat(change(refused).getRefusal()).isEqualTo(EtcdError.MEMBER_NOT_ENOUGH_STARTED.name());
  }

  @Test
  void refusesWhatContradictsTheMembers() throws Exception {
    for (var kind :
        List.of(MemberChange.Kind.REMOVE, MemberChange.Kind.PROMOTE, MemberChange.Kind.UPDATE)) {
      propose(kind, member(D));
      assertThat(change(appended().getFirst()).getRefusal())
          .isEqualTo(EtcdError.MEMBER_NOT_FOUND.name());
    }
    propose(MemberChange.Kind.PROMOTE, member(B));
    assertThat(change(appended().getFirst()).getRefusal())
        .isEqualTo(EtcdError.MEMBER_NOT_LEARNER.name());
    propose(MemberChange.Kind.ADD, member(B));
    assertThat(change(appended().getFirst()).getRefusal())
        .isEqualTo(EtcdError.MEMBER_EXISTS.name());
    propose(MemberChange.Kind.ADD, member(D).setIsLearner(true).addPeerUrls("http://d:1"));
    commit(appended().getFirst());
    propose(MemberChange.Kind.ADD, member(new MemberId(5)).addPeerUrls("http://d:1"));
    assertThat(change(appended().getFirst()).getRefusal())
        .isEqualTo(EtcdError.PEER_URL_EXISTS.name());
    propose(MemberChange.Kind.ADD, member(new MemberId(5)).setIsLearner(true));
    assertThat(change(appended().getFirst()).getRefusal())
        .isEqualTo(EtcdError.TOO_MANY_LEARNERS.name());
  }
}
