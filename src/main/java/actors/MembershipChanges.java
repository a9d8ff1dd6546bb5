package actors;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.raft.Entry;
import sampo.raft.MemberId;
import sampo.raft.Membership;
import sampo.raft.Membership.Standing;
import sampo.raft.proposal.ProposalGate;
import sampo.raft.proposal.wire.ClusterMember;
import sampo.raft.proposal.wire.MemberChange;
import sampo.raft.proposal.wire.Proposal;

/// Changes the members of the cluster on the leader, one member at a time (thesis chapter 4).
///
/// 1. A change waits until the leader has committed an entry of its own term, and the change before
///    it is committed. Otherwise two leaders could decide with majorities that have no voter in
///    common (the correction of 2015 to the thesis).
/// 2. The leader compares the change with the members in its log. A change that it refuses becomes
///    an ordinary entry with the reason, so that the client gets it like any other response.
/// 3. A change that it accepts becomes an entry that names all members. It counts on each member as
///    soon as the log has it.
/// 4. A new member has no vote at first. Otherwise the cluster could lose its quorum before the
///    member has started. The leader makes it a voter once it has the log, unless it was added as a
///    learner (thesis §4.2.1).
/// 5. A leader that shall be removed transfers leadership first, and forgets the change. The member
///    of the client proposes it to the next leader again ([UnappliedProposals]). If no other member
///    takes over, the client gets a timeout, and the leader goes on.
///
/// Like forwarded proposals, the changes that wait are forgotten with the term.
final class MembershipChanges {

  /// The most changes that wait. The clients of others get a timeout.
  private static final int MAX_WAITING = 100;

  private final RaftState state;
  private final Replicator replicator;
  private final LeadershipTransfer transfer;
  private final Deque<ByteString> waiting = new ArrayDeque<>();

  MembershipChanges(RaftState state, Replicator replicator, LeadershipTransfer transfer) {
    this.state = state;
    this.replicator = replicator;
    this.transfer = transfer;
  }

  void add(ByteString proposal) {
    if (waiting.size() < MAX_WAITING) {
      waiting.add(proposal);
    }
  }

  /// The entry for the next change; null while none is due.
  @Nullable Entry next() {
    if (waiting.isEmpty()) {
      promoteJoining();
    }
    if (waiting.isEmpty()
        || transfer.isInProgress()
        || state.log().membershipIndex() > state.commitIndex()
        || state.log().termAt(state.commitIndex()) != state.term()) {
      return null;
    }
    var proposal = parse(waiting.remove());
    var change = proposal.getMemberChange();
    return isRemovalOfLeader(change) && transfer.begin(null) ? null : entry(proposal, change);
  }

  private void promoteJoining() {
    for (MemberId joining : state.membership().joining()) {
      if (replicator.hasLog(joining) && replicator.hasCaughtUp(joining)) {
        var promotion =
            MemberChange.newBuilder()
                .setKind(MemberChange.Kind.PROMOTE)
                .setMember(ClusterMember.newBuilder().setId(joining.value()));
        add(Proposal.newBuilder().setMemberChange(promotion).build().toByteString());
        return;
      }
    }
  }

  private boolean isRemovalOfLeader(MemberChange change) {
    return change.getKind() == MemberChange.Kind.REMOVE
        && change.getMember().getId() == state.self().value();
  }

  private Entry entry(Proposal proposal, MemberChange change) {
    long index = state.log().lastIndex() + 1;
    var decided = change.toBuilder().clearMembers().clearRefusal();
    try {
      decided.addAllMembers(after(change).encode());
      return Entry.membership(index, state.term(), encode(proposal, decided));
    } catch (EtcdException refused) {
      decided.setRefusal(refused.error().name());
      return Entry.proposal(index, state.term(), encode(proposal, decided));
    }
  }

  /// With the time, because the change may be the first proposal of a timeline.
  private ByteString encode(Proposal proposal, MemberChange.Builder change) {
    return state.stamp(proposal.toBuilder().setMemberChange(change).build().toByteString());
  }

  private static Proposal parse(ByteString proposal) {
    try {
      return ProposalGate.read(proposal);
    } catch (InvalidProtocolBufferException unreadable) {
      throw new IllegalStateException("a proposal has passed the gate, but is none", unreadable);
    }
  }

  /// The members after a change. Fails with the reason for which it is refused.
  private Membership after(MemberChange change) {
    Membership now = state.membership();
    ClusterMember member = change.getMember();
    var id = new MemberId(member.getId());
    return switch (change.getKind()) {
      case ADD -> {
        refuseIf(now.contains(id), EtcdError.MEMBER_EXISTS);
        refuseIf(isTaken(member, now), EtcdError.PEER_URL_EXISTS);
        refuseIf(
            member.getIsLearner()
                && now.learners().size() - now.joining().size() >= change.getMaxLearners(),
            EtcdError.TOO_MANY_LEARNERS);
        yield now.with(
            id,
            member.getIsLearner() ? Standing.LEARNER : Standing.JOINING,
            member.getPeerUrlsList());
      }
      case PROMOTE -> {
        refuseIf(!now.contains(id), EtcdError.MEMBER_NOT_FOUND);
        refuseIf(now.isVoter(id), EtcdError.MEMBER_NOT_LEARNER);
        refuseIf(!replicator.hasCaughtUp(id), EtcdError.LEARNER_NOT_READY);
        yield now.with(id, Standing.VOTER, now.urlsOf(id));
      }
      case REMOVE -> {
        refuseIf(!now.contains(id), EtcdError.MEMBER_NOT_FOUND);
        refuseIf(now.voters().equals(List.of(id)), EtcdError.MEMBER_NOT_ENOUGH_STARTED);
        yield now.without(id);
      }
      case UPDATE -> {
        refuseIf(!now.contains(id), EtcdError.MEMBER_NOT_FOUND);
        refuseIf(isTaken(member, now), EtcdError.PEER_URL_EXISTS);
        yield now.with(id, now.standingOf(id), member.getPeerUrlsList());
      }
      case FIRST, FORCE, UNRECOGNIZED ->
          throw new IllegalStateException("a change that no leader makes");
    };
  }

  private static void refuseIf(boolean refused, EtcdError reason) {
    if (refused) {
      throw reason.exception();
    }
  }

  /// Whether another member has one of the URLs.
  private static boolean isTaken(ClusterMember member, Membership now) {
    return now.peerUrls().entrySet().stream()
        .filter(other -> other.getKey().value() != member.getId())
        .anyMatch(other -> other.getValue().stream().anyMatch(member.getPeerUrlsList()::contains));
  }
}
