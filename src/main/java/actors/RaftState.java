package actors;

import actors.Journal.Delivery;
import actors.Raft.Timer;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.raft.Entry;
import sampo.raft.EntryId;
import sampo.raft.HardState;
import sampo.raft.HistoryFence;
import sampo.raft.MemberId;
import sampo.raft.Membership;
import sampo.raft.PendingWrites;
import sampo.raft.RaftLog;
import sampo.raft.journal.LostData;
import sampo.raft.proposal.ReadBatch;
import sampo.raft.proposal.RequestId;
import sampo.raft.proposal.wire.MemberChange;
import sampo.raft.proposal.wire.Proposal;

/// The state that outlives the roles (Figure 2, "state on all servers"), and the way to the other
/// actors of the member.
///
/// Invariants, asserted at every step:
/// - The term never decreases, and a member votes at most once in a term.
/// - The commit index never decreases.
/// - The applier gets no entry after `min(commitIndex, durableIndex)`: the store is never ahead of
///   the journal.
final class RaftState {

  /// The end of the log that stays in memory though nobody lacks it. If this member becomes the
  /// leader, its followers usually lack less.
  private static final long SPARE_LOG_BYTES = 2 << 20;

  private final RaftContext raftContext;
  private final TimerScheduler<Raft.Message> timers;
  private final RaftLog log;
  private final PendingWrites writes;
  private HardState hardState;
  private long commitIndex;

  /// The last index that the store has durably.
  private long syncedIndex;

  /// As in [Raft.EventsLost]; 0 for none.
  private long lostEvent;

  private final ApplierFeed feed;
  private final Participants participants;
  private long lastFreshId;
  private long leaderChanges;
  private @Nullable MemberId lastLeader;

  /// The members that were published last.
  private @Nullable Membership lastMembership;

  /// The proposals of this member's clients that are not applied yet.
  private final UnappliedProposals unapplied;

  private boolean diskStalls;
  private boolean storeStalls;
  private final HeldRequests held = new HeldRequests();
  private final SnapshotsInUse snapshots = new SnapshotsInUse();

  RaftState(
      RaftContext raftContext, TimerScheduler<Raft.Message> timers, Raft.Recovered recovered) {
    this.raftContext = raftContext;
    this.timers = timers;
    this.hardState = recovered.hardState();
    this.log =
        new RaftLog(
            recovered.base(),
            recovered.start(),
            recovered.terms(),
            raftContext.membership(),
            recovered.memberships(),
            recovered.entries());
    this.writes = new PendingWrites(log.lastIndex());
    this.feed = new ApplierFeed(raftContext, log, recovered.lastApplied());
    this.commitIndex = Math.max(recovered.lastApplied(), log.base().index());
    this.lastFreshId = raftContext.dice().nextLong();
    this.unapplied = new UnappliedProposals(settings().maxUnappliedBytes());
    if (commitIndex > log.lastIndex()) {
      throw new IllegalStateException("applied " + commitIndex + " of a log up to " + log.last());
    }
    this.participants = new Participants(raftContext, hardState);
    var read = new ArrayList<>(recovered.memberships());
    read.addAll(recovered.entries());
    fence().recover(log, read, commitIndex, term());
  }

  HistoryFence fence() {
    return raftContext.fence();
  }

  Participants participants() {
    return participants;
  }

  /// The data of the entry for a proposal.
  ByteString stamp(ByteString proposal) {
    return raftContext.stamp().apply(proposal);
  }

  MemberId self() {
    return raftContext.self();
  }

  /// The members of the cluster, according to the log of this member.
  Membership membership() {
    return log.membership();
  }

  /// The other members that vote.
  List<MemberId> otherVoters() {
    return membership().voters().stream().filter(voter -> !voter.equals(self())).toList();
  }

  RaftSettings settings() {
    return raftContext.settings();
  }

  RaftLog log() {
    return log;
  }

  long term() {
    return hardState.term();
  }

  HardState hardState() {
    return hardState;
  }

  long commitIndex() {
    return commitIndex;
  }

  long durableIndex() {
    return writes.durableIndex();
  }

  long lastApplied() {
    return feed.lastApplied();
  }

  // -- term and vote

  /// Enters a later term. Every promise that is made in the term follows this write through the
  /// journal.
  ///
  /// @param votedFor this member for an election of its own, else null
  /// @param whenDurable messages that the journal sends once the term is durable
  void startTerm(long term, @Nullable MemberId votedFor, List<Delivery> whenDurable) {
    if (term < term() || (term == term() && hardState.votedFor() != null)) {
      throw new IllegalStateException("term " + term + " cannot follow " + hardState);
    }
    hardState = hardState.with(term, votedFor);
    raftContext.journal().tell(new Journal.Write(hardState, List.of(), whenDurable));
  }

  /// Begins after this member has lost its data, in a term that is later than any in which it can
  /// have voted. Its vote of that term is spent.
  void startAfterLoss(long term) {
    hardState = new HardState(term, self(), term);
    raftContext.journal().tell(new Journal.Write(hardState, List.of(), List.of()));
  }

  /// Whether this member may vote and stand for election. A member that has lost its data may not
  /// before its log reaches into a later term. Then it contains everything that the member can have
  /// acknowledged before: the leader of that term was elected without its vote, so by a quorum that
  /// has all committed entries.
  boolean mayVote() {
    return log.last().term() > hardState.lostUpTo() || hardState.lostUpTo() == 0;
  }

  /// Whether this member may stand for election and lead. A member whose removal may not be
  /// committed may still stand, because the others may lack an entry that it has (thesis §4.2.2).
  /// Its own vote does not count then.
  boolean mayStand() {
    return log.mayBeVoter(self(), commitIndex) && mayVote() && !lacksSnapshot() && !diskStalls;
  }

  /// Votes in the current term. The same vote may be repeated.
  ///
  /// @param whenDurable the reply, which the journal sends once the vote is durable
  void castVote(MemberId candidate, Delivery whenDurable) {
    MemberId votedFor = hardState.votedFor();
    if (votedFor != null && !votedFor.equals(candidate)) {
      throw new IllegalStateException("second vote of term " + term() + " for " + candidate);
    }
    hardState = hardState.with(term(), candidate);
    raftContext.journal().tell(new Journal.Write(hardState, List.of(), List.of(whenDurable)));
  }

  // -- log

  /// Writes entries of the log to the journal.
  ///
  /// @param whenDurable messages that the journal sends once the entries are durable
  void write(List<Entry> entries, List<Delivery> whenDurable) {
    if (!entries.isEmpty()) {
      fence().appended(entries, log.termAt(entries.getFirst().index() - 1));
      writes.begin(entries.getFirst().index(), entries.getLast().id());
    }
    raftContext.journal().tell(new Journal.Write(null, entries, whenDurable));
  }

  /// An entry without a proposal.
  Entry noOp() {
    return fence().tagFirst(Entry.noOp(log.lastIndex() + 1, term()));
  }

  /// An entry that names the members with which the cluster began.
  Entry firstMembership() {
    return fence().tagFirst(membershipEntry(MemberChange.Kind.FIRST, membership(), term()));
  }

  private Entry membershipEntry(MemberChange.Kind kind, Membership members, long term) {
    var change = MemberChange.newBuilder().setKind(kind).addAllMembers(members.encode());
    var proposal = Proposal.newBuilder().setMemberChange(change).build();
    return Entry.membership(log.lastIndex() + 1, term, proposal.toByteString());
  }

  /// Makes this member the only one of its cluster. Then it can commit all entries of its log.
  ///
  /// @param urls its peer URLs from now on, unless it has one of them already; may be empty
  void giveOthersUp(List<String> urls) {
    // A restored member may have had no term yet, and an entry needs one.
    if (term() == 0) {
      startTerm(1, null, List.of());
    }
    var alone = membership().only(self());
    if (!urls.isEmpty() && Collections.disjoint(urls, alone.urlsOf(self()))) {
      alone = alone.with(self(), Membership.Standing.VOTER, urls);
    }
    var entry = membershipEntry(MemberChange.Kind.FORCE, alone, Math.max(1, log.last().term()));
    log.append(entry);
    write(List.of(entry), List.of());
  }

  /// Notes that the journal holds the write that ends with `last`.
  void noteWritten(EntryId last) {
    writes.end(last);
    applyCommitted();
  }

  /// Notes whether the journal or the store waits too long for the disk.
  void noteStall(Raft.DiskStall stall) {
    switch (stall.writer()) {
      case JOURNAL -> diskStalls = stall.lasts();
      case STORE -> storeStalls = stall.lasts();
    }
  }

  /// Whether the store stalls. The member still stands for election, because its log may be the
  /// only one that can win, but it does not take the lead from a leader.
  boolean storeStalls() {
    return storeStalls;
  }

  /// Whether the disk stalls while other members commit entries without it, so that one of them
  /// serves clients better as the leader.
  boolean isDiskBehind() {
    return diskStalls && commitIndex > durableIndex();
  }

  /// Notes that the store has the log up to `index` durably.
  void noteSynced(long index) {
    syncedIndex = index;
    snapshots.endStragglers(log.lastIndex());
    compactLog();
  }

  /// Lets the store sync, after which the log is compacted.
  void noteLost(Raft.EventsLost lost) {
    lostEvent = Math.max(lostEvent, lost.lastNumber());
    raftContext.applier().tell(new Applier.Sync(_ -> {}));
  }

  /// Notes that a peer no longer needs the entries after its snapshot.
  void endSnapshot(MemberId peer) {
    snapshots.end(peer);
    compactLog();
  }

  /// Removes entries from the log that neither the store nor a peer that installs a snapshot needs.
  private void compactLog() {
    long upTo = Math.min(syncedIndex, snapshots.unneeded());
    raftContext.journal().tell(new Journal.Compact(upTo, lostEvent));
  }

  /// The snapshots that peers fetch from this member.
  SnapshotsInUse snapshots() {
    return snapshots;
  }

  /// Whether the store lacks entries that the log no longer has. The member then votes and
  /// acknowledges entries, but neither applies them nor leads, until it has a snapshot.
  boolean lacksSnapshot() {
    return lastApplied() < log.base().index();
  }

  /// Fetches a snapshot of another member's store, unless one is being fetched.
  void fetchSnapshot(MemberId from) {
    raftContext.fetchSnapshot().accept(from);
  }

  void readFromJournal(long fromIndex) {
    raftContext.journal().tell(new Journal.Read(fromIndex, settings().maxAppendBytes()));
  }

  /// Advances the commit index; never moves it back.
  void commitUpTo(long index) {
    if (index <= commitIndex) {
      return;
    }
    if (index > log.lastIndex()) {
      throw LostData.beyond(log.last(), index);
    }
    fence().committed(new EntryId(index, log.termAt(index)), term());
    commitIndex = index;
    applyCommitted();
  }

  /// Hands the applier entries that are committed and durable at this member. From then on the
  /// journal has them for those that need them again, so that the oldest may leave the memory.
  private void applyCommitted() {
    feed.advance(appliableIndex());
    log.evict(appliableIndex(), settings().logMemoryBytes());
  }

  private long appliableIndex() {
    return Math.min(commitIndex, durableIndex());
  }

  /// Notes entries that were read from the journal, for the applier or for a peer.
  void noteRead(List<Entry> entries) {
    feed.noteRead(entries, appliableIndex());
  }

  /// Takes proposals of this member's clients from their queue, for the leader of the current term,
  /// and remembers them until they are applied.
  List<ByteString> handOver(Raft.Propose propose) {
    return unapplied.add(term(), propose.source().get());
  }

  /// Notes that the store has applied the log up to `index`.
  ///
  /// @return proposals that earlier leaders have lost, to be proposed again
  List<Raft.Propose> noteApplied(long index) {
    feed.noteApplied(index);
    feed.advance(appliableIndex());
    return unapplied.lostBefore(log.termAt(index));
  }

  /// Frees the memory of entries that neither the applier nor a follower waits for.
  ///
  /// @param replicated the last index that all followers of this member hold
  void evictUnneeded(long replicated) {
    log.evict(Math.min(replicated, lastApplied()), SPARE_LOG_BYTES);
  }

  /// Lets the applier serve reads once the store has applied `index`.
  void serveReadsAt(long index, List<ReadBatch> reads) {
    reads.forEach(ReadBatch::indexed);
    raftContext.applier().tell(new Applier.ReadAt(index, reads));
  }

  /// Fails a request of this member's clients that the leader has rejected. The applier does so
  /// before it applies an entry of a later term, so the request is not proposed again
  /// ([UnappliedProposals]).
  void fail(RequestId request, EtcdError reason) {
    raftContext.applier().tell(new Applier.Refuse(request, reason));
  }

  /// Requests of this member's clients that wait for a leader.
  HeldRequests held() {
    return held;
  }

  // -- messages and timers

  /// A number that no earlier message of this member had, also before a restart.
  long freshId() {
    return ++lastFreshId;
  }

  void tell(MemberId to, Raft.Rpc message) {
    raftContext.peers().tell(to, message);
  }

  /// Answers whether the sender has been a member before.
  void tellIfBootstrapped(Raft.IsBootstrapped question) {
    Bootstrapping.tell(
        raftContext, term(), membership(), question, participants.contains(question.from()));
  }

  void start(Timer timer, Duration delay) {
    timers.startSingleTimer(timer, timer, delay);
  }

  void startPeriodic(Timer timer, Duration interval) {
    timers.startTimerWithFixedDelay(timer, timer, interval);
  }

  void cancel(Timer timer) {
    timers.cancel(timer);
  }

  /// Cancels the timers one by one, because `cancelAll` of Pekko's BehaviorTestKit cancels none.
  void cancelAllTimers() {
    Timer.ofRoles().forEach(timers::cancel);
  }

  /// A random duration between zero and `most`.
  Duration someOf(Duration most) {
    return Duration.ofNanos(raftContext.dice().nextLong(most.toNanos() + 1));
  }

  // -- status

  /// Logs a transition, and tells the fence the role.
  void announce(RoleName role, String what) {
    fence().leads(role == RoleName.LEADER ? term() : 0);
    raftContext.listener().transition(self(), role, term(), what);
  }

  /// Reports why this member has started the current term, or gives up its lead.
  void explain(ElectionCause cause) {
    raftContext.listener().causesElection(term(), cause);
  }

  /// Reports a forwarded proposal that may not enter the log.
  void refuse(MemberId from, Exception reason) {
    raftContext.listener().refused(from, reason);
  }

  /// Reports that this member refuses a vote or pre-vote.
  void refuseVote(Raft.Election ask, String why) {
    raftContext.listener().noVote(self(), ask.from(), ask.term(), why);
  }

  /// Reports that another member has not voted for this one.
  void noteNoVote(MemberId voter, long term, String why) {
    raftContext.listener().noVote(voter, self(), term, why);
  }

  /// Publishes the status to the other threads of the member.
  void publish(RoleName role, @Nullable MemberId leader) {
    if (leader != null && !leader.equals(lastLeader)) {
      leaderChanges++;
      lastLeader = leader;
    }
    if (log.membership() != lastMembership) {
      lastMembership = log.membership();
      raftContext.listener().members(lastMembership);
    }
    raftContext.listener().lostData(!mayVote());
    raftContext
        .listener()
        .status(
            new RaftStatus(
                self(),
                role,
                term(),
                leader,
                commitIndex,
                lastApplied(),
                log.lastIndex(),
                leaderChanges,
                membership().voters(),
                membership().contains(self()),
                lacksSnapshot(),
                diskStalls));
  }
}
