package actors;

import actors.peers.PeerMessage;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import sampo.raft.Entry;
import sampo.raft.EntryId;
import sampo.raft.HardState;
import sampo.raft.HistoryClaim;
import sampo.raft.HistoryFence;
import sampo.raft.MemberId;
import sampo.raft.Membership;
import sampo.raft.proposal.ProposalBatch;
import sampo.raft.proposal.ReadBatch;
import sampo.raft.proposal.RequestId;
import sampo.remoting.Capability;

/// The protocol of the Raft actor: every message that a role may receive.
///
/// The direction of a message is a type, so that a role names only the messages that it handles and
/// ignores the other directions as a whole. A new message needs its record here, a case in the role
/// that handles it, and a codec in `sampo.wire.RaftCodecs`.
public final class Raft {

  private Raft() {}

  /// A message to the Raft actor of a member.
  public sealed interface Message permits Rpc, Claimed, Local {}

  // -- messages between members

  /// A message between members. It carries its sender and the sender's term, so that [Role] applies
  /// the term rule (paper §5.1) to all of them in one place.
  public sealed interface Rpc extends Message, PeerMessage.Body
      permits Election, FromLeader, ToLeader, Bootstrap {

    /// The sender's current term. A pre-vote request carries the term that the sender would start,
    /// and a granted pre-vote repeats it.
    long term();
  }

  /// A message with the claim of its sender. The Raft actor checks the claim itself, because its
  /// log may change while the message is in its mailbox.
  public record Claimed(Rpc rpc, HistoryClaim claim) implements Message {

    /// A leader of an earlier term is not followed, and must get the response that deposes it.
    ///
    /// @param term that of the receiver
    boolean passes(HistoryFence fence, long term) {
      boolean wouldFollow = rpc instanceof FromLeader && rpc.term() >= term;
      return fence.admits(rpc.from(), claim)
          && (!wouldFollow || fence.mayFollow(rpc.from(), claim));
    }
  }

  /// A message of an election (paper §5.2, thesis §9.6).
  public sealed interface Election extends Rpc {}

  /// Asks whether a vote would be granted, before the sender starts a term for it (thesis §9.6).
  ///
  /// @param term the term that the sender would start; its own term is one less
  public record RequestPreVote(MemberId from, long term, EntryId lastLog) implements Election {}

  /// Answers a pre-vote request.
  ///
  /// @param term the requested term if the pre-vote is granted, else the current term of the sender
  public record RequestPreVoteReply(MemberId from, long term, boolean voteGranted)
      implements Election {}

  /// Asks for a vote (paper §5.2).
  ///
  /// @param transfer whether the leader asked the sender to start this election (thesis §3.10); a
  ///   member that has a leader may then grant its vote
  public record RequestVote(MemberId from, long term, EntryId lastLog, boolean transfer)
      implements Election {}

  /// Answers a vote request. A granted vote is sent once it is durable.
  public record RequestVoteReply(MemberId from, long term, boolean voteGranted)
      implements Election {}

  /// A message that only the leader of its term sends.
  public sealed interface FromLeader extends Rpc {}

  /// Replicates entries (paper §5.3).
  ///
  /// @param previous the entry before the first of `entries`
  /// @param entries contiguous; empty when the leader probes the follower's log
  /// @param leaderCommit the leader's commit index
  public record AppendEntries(
      MemberId from, long term, EntryId previous, List<Entry> entries, long leaderCommit)
      implements FromLeader, PeerMessage.Bulk {}

  /// Replicates a part of an entry that is too large for one message. All parts of the entry, in
  /// order, count as one [AppendEntries] with this entry alone.
  ///
  /// The size of messages therefore does not depend on `--max-request-bytes`, which may differ
  /// among members. Each part is a sign of the leader, and its answer a sign of the follower, also
  /// if the whole entry takes longer than an election timeout.
  ///
  /// @param previous the entry before this one
  /// @param part the entry with a part of its data
  /// @param offset the position of that part in the data, in bytes
  /// @param size the size of the whole data, in bytes
  /// @param leaderCommit the leader's commit index
  public record AppendPart(
      MemberId from,
      long term,
      EntryId previous,
      Entry part,
      int offset,
      int size,
      long leaderCommit)
      implements FromLeader, PeerMessage.Bulk {}

  /// Keeps the receiver a follower, tells it the commit index, and confirms a round of reads. The
  /// reply waits for no disk, unlike the reply to AppendEntries.
  ///
  /// @param leaderCommit the commit index, at most the last index that the receiver acknowledged
  /// @param round the read round of this heartbeat; round numbers only grow within a term
  public record Heartbeat(MemberId from, long term, long leaderCommit, long round)
      implements FromLeader {}

  /// Tells a peer that the entries which it lacks are no longer in the leader's log. The receiver
  /// fetches a snapshot of the leader's store instead (`SnapshotTransfer`), while it goes on to
  /// serve its own. Unlike that of the paper (§7) this message carries no data, so that heartbeats
  /// do not wait behind them.
  ///
  /// It is repeated until the receiver has acknowledged the log up to `base` or further.
  ///
  /// @param base the entry before the first one of the leader's log
  public record InstallSnapshot(MemberId from, long term, EntryId base) implements FromLeader {}

  /// Tells the commit index when there are no entries to send it with. It has no reply.
  ///
  /// @param leaderCommit the commit index, at most the last index that the receiver acknowledged
  public record Committed(MemberId from, long term, long leaderCommit) implements FromLeader {}

  /// Tells a follower to start an election at once (thesis §3.10).
  public record TimeoutNow(MemberId from, long term) implements FromLeader {}

  /// Answers a ReadIndex: a quorum confirmed the leader after the request had arrived.
  public record ReadIndexReply(MemberId from, long term, long readId, long index)
      implements FromLeader {}

  /// Refuses a proposal that the receiver has forwarded: it is larger than the leader's
  /// `--max-request-bytes`.
  ///
  /// @param request the request that waits at the receiver
  public record ProposalTooLarge(MemberId from, long term, RequestId request)
      implements FromLeader {}

  /// Rejects proposals that the receiver has forwarded, because the leader is full. They will never
  /// be applied ([LeaderProposals]).
  ///
  /// @param requests the requests that wait at the receiver
  public record ProposalsRejected(MemberId from, long term, List<RequestId> requests)
      implements FromLeader, PeerMessage.Extension {

    @Override
    public Capability capability() {
      return Capability.PROPOSALS_REJECTED;
    }
  }

  /// A message that only the leader of its term handles.
  public sealed interface ToLeader extends Rpc {}

  /// The sender's log equals the leader's log up to `matchIndex`, and is durable up to there.
  public record AppendEntriesAccepted(MemberId from, long term, long matchIndex)
      implements ToLeader {}

  /// The sender's log has no entry with the index and term of the previous entry (paper §5.3).
  ///
  /// @param previousIndex the index that the leader probed
  /// @param hint where the logs may agree: the last entry of the sender's log that is not after
  ///   `previousIndex` and whose term is not greater than the probed one
  public record AppendEntriesRejected(MemberId from, long term, long previousIndex, EntryId hint)
      implements ToLeader {}

  /// Answers a heartbeat: the sender still followed the leader of `term` when `round` arrived.
  public record HeartbeatReply(MemberId from, long term, long round) implements ToLeader {}

  /// Brings the proposals of a follower's clients to the leader.
  ///
  /// @param forwardId unique among the messages of the sender. The leader uses it to drop copies,
  ///   because proposals are not idempotent.
  public record ForwardProposals(
      MemberId from, long term, long forwardId, List<ByteString> proposals)
      implements ToLeader, PeerMessage.Bulk {}

  /// Brings the leader a part of a proposal that is too large for one message. All parts of the
  /// proposal count as one [ForwardProposals] with this proposal alone.
  ///
  /// @param forwardId as in [ForwardProposals]; all parts have the same
  /// @param request the request that waits at the sender, for a [ProposalTooLarge]
  /// @param part a part of the proposal
  /// @param offset the position of that part in the proposal, in bytes
  /// @param size the size of the whole proposal, in bytes
  public record ForwardPart(
      MemberId from,
      long term,
      long forwardId,
      RequestId request,
      ByteString part,
      int offset,
      int size)
      implements ToLeader, PeerMessage.Bulk {}

  /// Asks the leader for an index at which the reads that wait at the sender are linearizable
  /// (thesis §6.4).
  ///
  /// @param readId unique among the requests of the sender; never used for a later read
  public record ReadIndex(MemberId from, long term, long readId) implements ToLeader {}

  /// A message with which a member without data finds out whether it is new.
  public sealed interface Bootstrap extends Rpc {}

  /// Asks whether the sender has been a member of the cluster before.
  ///
  /// @param term 0, because the sender has no term yet; the term rule does not apply
  /// @param askId a number that the sender has chosen at random since its start
  public record IsBootstrapped(MemberId from, long term, long askId) implements Bootstrap {}

  /// Answers an IsBootstrapped.
  ///
  /// @param askId that of the question
  /// @param bootstrapped whether the store of the sender says that the asking member had joined the
  ///   cluster
  /// @param members the members that the log of the sender names; the asking one may know others,
  ///   from its flags
  public record IsBootstrappedReply(
      MemberId from, long term, long askId, boolean bootstrapped, List<MemberId> members)
      implements Bootstrap {}

  // -- messages of this member

  /// A message from another actor or thread of the same member.
  public sealed interface Local extends Message {}

  /// The journal has been read. This message ends [Recovering].
  ///
  /// @param base the entry before the first one of the log; [EntryId#ZERO] if the log is whole
  /// @param start the entry before the first of `entries`; entries up to it are only in the journal
  /// @param terms the first entry of each term, for the part of the log from `base` to `start`
  /// @param memberships the entries up to `start` that name the members of the cluster, from the
  ///   one that counted at `base` on
  /// @param entries the end of the log, which stays in memory
  /// @param lastApplied the last index that the store has applied; at most the last index of the
  ///   log. Less than `base` if the store was lost
  public record Recovered(
      HardState hardState,
      EntryId base,
      EntryId start,
      List<EntryId> terms,
      List<Entry> memberships,
      List<Entry> entries,
      long lastApplied)
      implements Local {

    /// The members of the cluster, if the journal has no term and so no entries.
    ///
    /// @param first the members if the journal does not name any
    Membership membership(Membership first) {
      return memberships.isEmpty() ? first : Membership.of(memberships.getLast());
    }

    /// Whether the journal has no vote and no term: either the member is new, or it has lost its
    /// journal.
    boolean hasNoTerm() {
      return hardState.equals(HardState.INITIAL);
    }

    /// Whether the log begins after an entry of some leader although the journal has no term: the
    /// journal is lost. A backup that the cluster began with counts as an entry of term 0.
    boolean hasLostJournal() {
      return hasNoTerm() && base.term() > 0;
    }
  }

  /// A message that keeps the state of the member up to date. Only a leader does more with some of
  /// them than [Role#note].
  public sealed interface Bookkeeping extends Local {}

  /// The journal holds the log up to `last` durably.
  public record Written(EntryId last) implements Bookkeeping {}

  /// A write has waited longer than `sampo.journal.stall-after`, or the disk has completed it.
  ///
  /// @param lasts whether the write still waits
  public record DiskStall(DiskWriter writer, boolean lasts) implements Bookkeeping {

    /// A stall of the journal.
    public DiskStall(boolean lasts) {
      this(DiskWriter.JOURNAL, lasts);
    }
  }

  /// The store has applied the log up to `index`.
  public record Applied(long index) implements Bookkeeping {}

  /// A message by which the log is kept short.
  public sealed interface Compaction extends Bookkeeping {}

  /// The store has the changes of the log up to `index` durably, so it will not need these entries
  /// again.
  public record StoreSynced(long index) implements Compaction {}

  /// Another program has destroyed older files of the journal, with the events up to `lastNumber`.
  /// The member has forgotten nothing while it runs. Once the store has their entries durably, the
  /// log is compacted past these events, so that the next startup does not need them either.
  public record EventsLost(long lastNumber) implements Compaction {}

  /// The journal has removed the entries up to `base`.
  public record LogCompacted(EntryId base) implements Compaction {}

  /// A peer fetches a snapshot that contains the log up to `index`, and will need the entries after
  /// it. The log keeps them until a [SnapshotSent].
  public record SnapshotBegun(MemberId to, long index) implements Compaction {}

  /// A peer has installed its snapshot, or has given up.
  public record SnapshotSent(MemberId to) implements Compaction {}

  /// Proposals of this member's clients are available. The role takes them from `source` when it
  /// handles the message, so that one message serves all proposals that arrived in the meantime.
  ///
  /// @param source returns the proposals and removes them from their queue
  public record Propose(Supplier<ProposalBatch> source) implements Local {

    /// Proposes a batch again that was taken from its queue before.
    static Propose again(ProposalBatch batch) {
      return new Propose(() -> batch);
    }
  }

  /// Linearizable reads of this member's clients are available, to be served together at one read
  /// index.
  ///
  /// @param source returns the reads and removes them from their queue
  public record Read(Supplier<ReadBatch> source) implements Local {

    /// Asks again for a read index for reads that were taken from their queue before.
    static Read again(ReadBatch batch) {
      return new Read(() -> batch);
    }
  }

  /// Entries that are no longer in memory have been read from the journal.
  ///
  /// @param entries contiguous, starting at the requested index; at least one
  public record EntriesRead(List<Entry> entries) implements Bookkeeping {}

  /// A local message that only a leader handles.
  public sealed interface ForLeader extends Local {}

  /// Proposals that only the leader of `term` may make, and only in that term. Any other member
  /// drops them, and so does a leader that hands over or has used up its reserve. A decision of a
  /// leader therefore never takes effect in the term of another.
  public record ProposeAsLeader(long term, List<ByteString> proposals) implements ForLeader {}

  /// Asks the leader to transfer leadership (thesis §3.10).
  ///
  /// @param target the voter that shall lead; null for the responding one whose log is longest
  public record TransferLeadership(@Nullable MemberId target) implements ForLeader {}

  /// The connection that takes entries to a peer has ended. The kernel ends one on which no byte
  /// moves, but not a slow one ([sampo.raft.StallDetector]).
  public record BulkConnectionLost(MemberId to) implements ForLeader {}

  /// Asks the leader for an entry without a proposal, by which idle members measure their disks.
  public record AppendNoOp() implements ForLeader {}

  // -- timers

  /// A timer that has expired. Each timer is its own key.
  public sealed interface Timer extends Local {

    /// All timers of the roles; [Bootstrapping] cancels its own.
    static Stream<Timer> ofRoles() {
      return Stream.of(FollowerTimer.values(), ElectionTimer.values(), LeaderTimer.values())
          .flatMap(Stream::of);
    }
  }

  /// The timers of a follower.
  public enum FollowerTimer implements Timer {
    /// No message of a leader arrived for the minimum election timeout.
    LEADER_SILENT,
    /// The response to a ReadIndex takes long ([FollowerReads]).
    READ_RETRY_TIMEOUT
  }

  /// The timer of every role without a leader.
  public enum ElectionTimer implements Timer {
    /// The randomized part of the election timeout has passed (paper §5.2).
    ELECTION_TIMEOUT
  }

  /// The timers of a leader.
  public enum LeaderTimer implements Timer {
    /// Heartbeats are due.
    HEARTBEAT_TICK,
    /// Entries have waited long enough for the acknowledgement of earlier ones.
    HOLD_BACK_TIMEOUT,
    /// A commit index has waited long enough for entries that would carry it.
    COMMIT_NOTICE_TIMEOUT,
    /// The peers that were asked to confirm a read are late.
    READ_ROUND_TIMEOUT,
    /// The leader checks whether a quorum has answered since the last check (thesis §6.2).
    QUORUM_TIMEOUT,
    /// A leadership transfer did not complete in time.
    TRANSFER_TIMEOUT
  }

  /// The timers of a member that asks whether it is new.
  public enum BootstrapTimer implements Timer {
    /// The members that have not answered are asked again.
    ASK_TICK,
    /// A quorum has answered; the other members had one election timeout more.
    ANSWER_TIMEOUT
  }
}
