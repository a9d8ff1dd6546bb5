package actors;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.raft.Entry;
import sampo.raft.MemberId;
import sampo.raft.Parts;
import sampo.raft.RecentIds;
import sampo.raft.proposal.AlarmReserve;
import sampo.raft.proposal.ProposalGate;
import sampo.raft.proposal.RequestId;

/// The proposals that a leader appends to its log: those of its own clients, which have passed the
/// [ProposalGate] already, and those that followers forward, which pass it here.
///
/// The leader is full while its uncommitted entries and the forwarded proposals that wait have
/// [RaftSettings#maxUncommittedBytes] or more. It then holds its own proposals back until a commit
/// makes room, and rejects forwarded ones, apart from a few that end an alarm ([AlarmReserve]). The
/// proposals of its lessor have room there too.
///
/// A rejected proposal is never applied: only the first copy of a message counts, no other leader
/// takes a message of this term, and its member proposes nothing again that has failed.
///
/// Forwarded proposals wait here while leadership is transferred, and are forgotten with the term:
/// their member may propose them again as soon as it has applied an entry of a later term, so no
/// later leader may append the old copy.
final class LeaderProposals {

  private final RaftState state;
  private final Replicator replicator;
  private final MembershipChanges changes;
  private final RecentIds taken = new RecentIds();
  private final AlarmReserve reserve = new AlarmReserve();

  /// The proposals of which some parts have arrived: at most one of each peer, as [Follower] sends
  /// the parts of one after the other.
  private final Map<MemberId, Parts<Long>> unfinished = new HashMap<>();

  private List<ByteString> forwarded = new ArrayList<>();
  private long forwardedBytes;
  private long uncommittedBytes;

  /// The last commit index that was put into a proposal, and whether the next one is due.
  private long taggedIndex;

  private boolean isTagDue = true;

  /// @param changes receives the proposals that change the members
  LeaderProposals(RaftState state, Replicator replicator, MembershipChanges changes) {
    this.state = state;
    this.replicator = replicator;
    this.changes = changes;
    this.uncommittedBytes =
        state.log().bytesBetween(state.commitIndex() + 1, state.log().lastIndex());
  }

  boolean isFull() {
    return uncommittedBytes + forwardedBytes >= state.settings().maxUncommittedBytes();
  }

  /// Takes or rejects the forwarded proposals of a message, unless it is a copy. Proposals that may
  /// not enter the log are dropped. The limit of their size is that of this member, which may be
  /// smaller than that of the sender.
  void take(Raft.ForwardProposals forward) {
    boolean isFull = isFull();
    var rejected = new ArrayList<RequestId>();
    if (!forward.proposals().isEmpty() && taken.isFirst(forward.from(), forward.forwardId())) {
      forward.proposals().forEach(proposal -> take(forward.from(), proposal, isFull, rejected));
    }
    if (!rejected.isEmpty()) {
      state.tell(forward.from(), new Raft.ProposalsRejected(state.self(), state.term(), rejected));
    }
  }

  /// Collects a large proposal. The first part of one that is too large for this member is
  /// answered, and the others are dropped.
  ///
  /// @return the message that the parts stand for, once all of them have arrived; otherwise null
  Raft.@Nullable ForwardProposals collect(Raft.ForwardPart part) {
    if (isTooLarge(part.size())) {
      if (part.offset() == 0) {
        refuseTooLarge(part.from(), part.request());
      }
      return null;
    }
    ByteString whole =
        unfinished
            .computeIfAbsent(part.from(), _ -> new Parts<>())
            .add(part.forwardId(), part.part(), part.offset(), part.size());
    return whole == null
        ? null
        : new Raft.ForwardProposals(part.from(), part.term(), part.forwardId(), List.of(whole));
  }

  private boolean isTooLarge(int size) {
    return size > state.settings().maxRequestBytes();
  }

  private void refuseTooLarge(MemberId from, RequestId request) {
    state.tell(from, new Raft.ProposalTooLarge(state.self(), state.term(), request));
    state.refuse(from, EtcdError.REQUEST_TOO_LARGE.exception());
  }

  private void take(MemberId from, ByteString proposal, boolean isFull, List<RequestId> rejected) {
    try {
      if (isTooLarge(proposal.size())) {
        refuseTooLarge(from, RequestId.of(ProposalGate.read(proposal)));
        return;
      }
      var admitted = ProposalGate.admitForwarded(proposal);
      if (isFull) {
        var request = ProposalGate.view(admitted);
        long index = state.log().lastIndex() + forwarded.size() + 1;
        if (!reserve.admits(request, index, state.commitIndex())) {
          rejected.add(RequestId.of(request));
          return;
        }
      }
      forwarded.add(admitted);
      forwardedBytes += admitted.size();
    } catch (EtcdException | InvalidProtocolBufferException refused) {
      state.refuse(from, refused);
    }
  }

  /// Appends the proposals of the lessor for which there is room. It proposes the others again.
  void appendOfLessor(List<ByteString> proposals) {
    boolean isFull = isFull();
    var admitted = new ArrayList<ByteString>();
    for (ByteString proposal : proposals) {
      long index = state.log().lastIndex() + admitted.size() + 1;
      if (!isFull
          || reserve.admitsOfLessor(ProposalGate.view(proposal), index, state.commitIndex())) {
        admitted.add(proposal);
      }
    }
    append(admitted);
  }

  /// Appends the forwarded proposals that wait.
  void appendForwarded() {
    append(releaseForwarded());
  }

  private List<ByteString> releaseForwarded() {
    var released = forwarded;
    forwarded = new ArrayList<>();
    forwardedBytes = 0;
    return released;
  }

  /// Appends an entry for each proposal. They are written in pieces, because the journal writes and
  /// reads a piece as a whole.
  void append(List<ByteString> proposals) {
    if (proposals.isEmpty()) {
      return;
    }
    var piece = new ArrayList<Entry>();
    long bytes = 0;
    long index = state.log().lastIndex();
    for (ByteString proposal : proposals) {
      if (ProposalGate.changesMembers(proposal)) {
        changes.add(proposal);
        continue;
      }
      var entry = tagged(Entry.proposal(++index, state.term(), state.stamp(proposal)));
      if (!piece.isEmpty() && bytes + entry.size() > state.settings().maxAppendBytes()) {
        write(piece);
        piece = new ArrayList<>();
        bytes = 0;
      }
      piece.add(entry);
      bytes += entry.size();
    }
    if (!piece.isEmpty()) {
      write(piece);
      replicator.replicate();
    }
  }

  /// Puts the commit index into one proposal of each heartbeat interval.
  private Entry tagged(Entry entry) {
    if (!isTagDue || state.commitIndex() == taggedIndex) {
      return entry;
    }
    isTagDue = false;
    taggedIndex = state.commitIndex();
    return state.fence().tagCommitted(entry, taggedIndex);
  }

  void noteHeartbeatInterval() {
    isTagDue = true;
  }

  /// Appends the next change of the members, if it is due. Called with each heartbeat.
  ///
  /// @return whether it was due
  boolean appendChange() {
    Entry change = changes.next();
    if (change == null) {
      return false;
    }
    write(List.of(change));
    replicator.followMembership();
    replicator.replicate();
    return true;
  }

  /// Appends the entry with which a leader begins its term (paper §8). In a log that does not name
  /// the members yet, that entry names them, so that they are known before anything is committed.
  void appendFirstOfTerm() {
    boolean namesMembers = state.log().membershipIndex() > 0;
    write(List.of(namesMembers ? state.noOp() : state.firstMembership()));
    replicator.replicate();
  }

  /// Appends an entry that changes nothing.
  void appendNoOp() {
    write(List.of(Entry.noOp(state.log().lastIndex() + 1, state.term())));
    replicator.replicate();
  }

  /// Writes entries in parallel to their replication: the leader may commit an entry that a quorum
  /// of other members holds before its own disk does (thesis §10.2.1).
  private void write(List<Entry> entries) {
    entries.forEach(state.log()::append);
    uncommittedBytes += Entry.sizeOf(entries);
    state.write(entries, List.of());
  }

  /// Notes that the entries up to `index` are about to be committed.
  void noteCommitted(long index) {
    uncommittedBytes -= state.log().bytesBetween(state.commitIndex() + 1, index);
  }
}
