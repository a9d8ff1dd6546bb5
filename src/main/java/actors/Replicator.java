package actors;

import actors.Raft.LeaderTimer;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import sampo.raft.Entry;
import sampo.raft.EntryId;
import sampo.raft.MemberId;
import sampo.raft.Parts;
import sampo.raft.Progress;
import sampo.raft.Replication;

/// Sends a leader's log to its peers and keeps track of how far each of them holds it (paper §5.3).
///
/// A peer gets the entries after its `nextIndex`. Entries that are no longer in memory are read
/// from the journal first. A peer whose next entry was compacted is told to fetch a snapshot.
/// Entries that do not fill a message wait for the acknowledgement of earlier ones, at most
/// [RaftSettings#maxHoldBack], so that batches grow with the load. Where acknowledgements take
/// longer and proposals are few, such a wait only adds latency, so it is tried only now and then.
final class Replicator {

  private static final int MAX_PROBE_BYTES = 4 << 10;
  private static final int MAX_PARTS_IN_FLIGHT = 4;

  /// A wait that gathers fewer entries was in vain: it has saved one message at most.
  private static final int MIN_GATHERED = 3;

  /// The number of entries that do not wait after a wait in vain.
  static final int UNHELD_ENTRIES = 32;

  private final RaftState state;
  private final Replication replication;
  private final CommitNotices notices;

  /// The first entry that was held back while the timer for that runs; 0 while it does not.
  private long heldFrom;

  /// The last entry that does not wait, because a wait before it was in vain.
  private long unheldUpTo;

  /// Starts with a probe of every peer at the end of the leader's log.
  Replicator(RaftState state, CommitNotices notices) {
    this.state = state;
    this.notices = notices;
    this.replication = new Replication(state.self(), state.membership(), state.log().lastIndex());
  }

  List<MemberId> peers() {
    return replication.peers();
  }

  boolean hasPeer(MemberId member) {
    return replication.hasPeer(member);
  }

  /// Replicates to the members that the log names now, and still to one that was removed until it
  /// knows that.
  void followMembership() {
    replication.follow(state.membership(), state.log().lastIndex() - 1);
  }

  /// Ends the replication to peers that were removed and know it, or do not answer.
  ///
  /// @param answering the peers that have answered lately
  void releaseRemoved(Set<MemberId> answering) {
    for (MemberId peer : peers()) {
      if (!state.membership().contains(peer)
          && (!answering.contains(peer) || knowsMembership(peer))) {
        replication.release(peer);
      }
    }
  }

  private boolean knowsMembership(MemberId peer) {
    return Math.min(notices.toldTo(peer), replication.of(peer).matchIndex())
        >= state.log().membershipIndex();
  }

  /// Whether a learner has nearly the whole log, so that it can be counted as a voter without
  /// delaying commits. etcd draws the same line.
  boolean hasCaughtUp(MemberId learner) {
    return replication.of(learner) instanceof Progress.Replicating progress
        && progress.matchIndex() >= state.commitIndex() * 0.9;
  }

  /// Whether a learner lacks no more of the log than fits into a message.
  boolean hasLog(MemberId learner) {
    long match = replication.of(learner).matchIndex();
    return replication.of(learner) instanceof Progress.Replicating
        && match >= state.log().start().index()
        && state.log().bytesBetween(match + 1, state.log().lastIndex())
            <= state.settings().maxAppendBytes();
  }

  /// The other voter with the greatest `matchIndex` among some; null if there is none.
  @Nullable MemberId furthest(Predicate<MemberId> among) {
    return replication.furthest(among);
  }

  /// Whether a peer holds the whole log.
  boolean isComplete(MemberId peer) {
    return replication.of(peer).matchIndex() == state.log().lastIndex();
  }

  /// Whether every peer holds the whole log and was told that it is committed.
  boolean isIdle() {
    return peers().stream()
        .allMatch(peer -> isComplete(peer) && notices.toldTo(peer) == state.log().lastIndex());
  }

  /// The greatest index that every peer holds.
  long leastMatchIndex() {
    long least = state.log().lastIndex();
    for (MemberId peer : peers()) {
      least = Math.min(least, replication.of(peer).matchIndex());
    }
    return least;
  }

  /// The greatest index that a quorum holds durably.
  long quorumIndex() {
    return replication.quorumIndex(state.durableIndex());
  }

  /// The most bytes that a peer needs before a quorum can hold more: the next entry, or a message.
  /// The size of entries that are only in the journal is not known.
  long awaitedBytes() {
    long next = quorumIndex() + 1;
    long last = state.log().lastIndex();
    long message = state.settings().maxAppendBytes();
    boolean isProbing = next == 1;
    if (next > last || isProbing) {
      return 0;
    } else if (!state.log().isInMemory(next)) {
      return Math.max(message, state.settings().maxRequestBytes());
    }
    return Math.max(
        state.log().bytesBetween(next, next),
        Math.min(message, state.log().bytesBetween(next, last)));
  }

  /// The commit index that a peer may be told: at most the last index that it has acknowledged.
  long commitKnownTo(MemberId peer) {
    return Math.min(state.commitIndex(), replication.of(peer).matchIndex());
  }

  /// Tells a peer the commit index if it does not know it yet, because clients may wait there.
  void tellCommitted(MemberId peer) {
    notices.tell(peer, commitKnownTo(peer));
  }

  /// Sends every peer the entries that it lacks.
  void replicate() {
    peers().forEach(this::replicate);
  }

  /// Sends a peer the entries that it lacks, as far as its flow control allows.
  ///
  /// @return whether a message was sent
  boolean replicate(MemberId peer) {
    return replicate(peer, state.settings().maxHoldBack().isPositive());
  }

  private boolean replicate(MemberId peer, boolean maySaveMessages) {
    boolean sent = false;
    while (replication.of(peer).isReady()
        && replication.of(peer).nextIndex() <= state.log().lastIndex()) {
      if (needsSnapshot(peer)) {
        replication.update(peer, Progress::snapshotting);
        offerSnapshot(peer);
        return true;
      }
      if (maySaveMessages && isWorthWaiting(peer)) {
        holdBack(peer);
        return sent;
      }
      long next = replication.of(peer).nextIndex();
      if (state.log().isInMemory(next)) {
        sendOrProbe(peer, state.log().from(next, state.settings().maxAppendBytes()));
      } else if (replication.of(peer) instanceof Progress.Replicating replicating) {
        replication.update(peer, _ -> replicating.reading());
        state.readFromJournal(next);
        return sent;
      } else {
        send(peer, List.of());
      }
      sent = true;
    }
    return sent;
  }

  /// Whether the peer lacks entries that the log no longer has.
  private boolean needsSnapshot(MemberId peer) {
    return replication.of(peer).nextIndex() <= state.log().base().index();
  }

  private void offerSnapshot(MemberId peer) {
    state.tell(peer, new Raft.InstallSnapshot(state.self(), state.term(), state.log().base()));
  }

  /// Notes that the log may have become shorter. Entries that a peer waits for may be gone.
  void noteCompacted() {
    for (MemberId peer : peers()) {
      if (needsSnapshot(peer) && !(replication.of(peer) instanceof Progress.Snapshotting)) {
        replication.update(peer, Progress::snapshotting);
      }
    }
  }

  /// Whether it pays to hold entries back: the peer owes an acknowledgement, and the entries do not
  /// fill a message. Under load a message costs more than the entries in it, and a peer writes one
  /// batch at a time anyway.
  private boolean isWorthWaiting(MemberId peer) {
    Progress progress = replication.of(peer);
    return progress.isAwaited()
        && (progress.nextIndex() > unheldUpTo || isWindowHalfFull(progress))
        && state.log().isInMemory(progress.nextIndex())
        && state.log().bytesBetween(progress.nextIndex(), state.log().lastIndex())
            < state.settings().maxAppendBytes();
  }

  /// A message for each entry would fill the window of a very long link, and entries would then
  /// wait for a round trip.
  private static boolean isWindowHalfFull(Progress progress) {
    return progress instanceof Progress.Replicating replicating && replicating.isHalfFull();
  }

  /// Bounds the wait, because the acknowledgement may take long or be lost.
  private void holdBack(MemberId peer) {
    if (heldFrom == 0) {
      heldFrom = replication.of(peer).nextIndex();
      state.start(LeaderTimer.HOLD_BACK_TIMEOUT, state.settings().maxHoldBack());
    }
  }

  /// Sends the entries that were held back.
  void sendHeldBack() {
    long last = state.log().lastIndex();
    if (last - heldFrom + 1 < MIN_GATHERED) {
      unheldUpTo = last + UNHELD_ENTRIES;
    }
    heldFrom = 0;
    peers().forEach(peer -> replicate(peer, false));
  }

  /// Sends entries. Large ones are not sent as a probe: probes are repeated with each heartbeat,
  /// and the copies would fill a slow network.
  private void sendOrProbe(MemberId peer, List<Entry> entries) {
    boolean probes = replication.of(peer) instanceof Progress.Probing;
    boolean isLarge = isTooLarge(entries) || bytesOf(entries) > MAX_PROBE_BYTES;
    send(peer, probes && isLarge ? List.of() : entries);
  }

  private static long bytesOf(List<Entry> entries) {
    long bytes = 0;
    for (Entry entry : entries) {
      bytes += entry.data().size();
    }
    return bytes;
  }

  /// Whether the entries are a single one that is too large for a message.
  private boolean isTooLarge(List<Entry> entries) {
    return entries.size() == 1
        && entries.getFirst().data().size() > state.settings().maxAppendBytes();
  }

  private void send(MemberId peer, List<Entry> entries) {
    long previous = replication.of(peer).nextIndex() - 1;
    var previousId = new EntryId(previous, state.log().termAt(previous));
    if (isTooLarge(entries)) {
      sendInParts(peer, previousId, entries.getFirst());
    } else {
      state.tell(
          peer,
          new Raft.AppendEntries(
              state.self(), state.term(), previousId, entries, state.commitIndex()));
    }
    notices.noteTold(peer, Math.min(state.commitIndex(), previous + entries.size()));
    int slots = slotsOf(entries);
    replication.update(peer, progress -> progress.sent(previous + entries.size(), slots));
  }

  /// The share of the window that entries take: by their size, but more for the parts of a large
  /// entry. A peer collects one entry at a time, and would complete none if the parts of many
  /// arrived out of order.
  private int slotsOf(List<Entry> entries) {
    int all = Progress.Replicating.MAX_IN_FLIGHT;
    long bytes = bytesOf(entries);
    long slots =
        isTooLarge(entries)
            ? Math.ceilDiv(bytes, state.settings().maxAppendBytes()) * (all / MAX_PARTS_IN_FLIGHT)
            : Math.ceilDiv(bytes * all, state.settings().maxInFlightBytes());
    return Math.clamp(slots, 1, all);
  }

  private void sendInParts(MemberId peer, EntryId previous, Entry entry) {
    for (var part : Parts.of(entry.data(), state.settings().maxAppendBytes())) {
      state.tell(
          peer,
          new Raft.AppendPart(
              state.self(),
              state.term(),
              previous,
              new Entry(entry.index(), entry.term(), entry.kind(), part.data()),
              part.offset(),
              entry.data().size(),
              state.commitIndex()));
    }
  }

  void noteAccepted(Raft.AppendEntriesAccepted reply) {
    replication.update(reply.from(), progress -> progress.accepted(reply.matchIndex()));
    boolean needsJournal =
        reply.matchIndex() < state.log().lastIndex()
            && !state.log().isInMemory(reply.matchIndex() + 1);
    state.snapshots().noteReached(reply.from(), reply.matchIndex(), needsJournal);
  }

  /// Looks for the last common entry at a lower index. It skips a whole conflicting term at a time
  /// (paper §5.3).
  void noteRejected(Raft.AppendEntriesRejected reply) {
    long retryAt = state.log().lastNotAfter(reply.hint().index(), reply.hint().term()).index() + 1;
    replication.update(reply.from(), progress -> progress.rejected(reply.previousIndex(), retryAt));
    replicate(reply.from());
  }

  /// Sends entries that were read from the journal, as far as they are in the log. The journal may
  /// answer a request from an earlier term of leadership, with entries that have been replaced
  /// since.
  void noteRead(List<Entry> read) {
    long first = read.getFirst().index();
    List<Entry> entries =
        read.stream().takeWhile(entry -> state.log().contains(entry.id())).toList();
    for (MemberId peer : peers()) {
      if (replication.of(peer) instanceof Progress.CatchingUp progress
          && progress.nextIndex() == first) {
        send(peer, entries);
        replicate(peer);
      }
    }
  }

  /// Sends an empty AppendEntries to a peer that answers heartbeats but has not acknowledged the
  /// whole log. A message may be lost, and the answer tells what the peer holds.
  void repeatWhatMayBeLost(MemberId peer) {
    replication.update(peer, Progress::revived);
    if (replication.of(peer) instanceof Progress.Snapshotting) {
      offerSnapshot(peer);
      return;
    }
    if (!isComplete(peer)
        && !replicate(peer)
        && replication.of(peer) instanceof Progress.Replicating) {
      send(peer, List.of());
    }
  }
}
