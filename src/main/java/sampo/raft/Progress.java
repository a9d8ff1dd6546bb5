package sampo.raft;

import java.util.ArrayDeque;

/// The leader's view of one peer's log: `nextIndex` and `matchIndex` of Figure 2, and the mode in
/// which the leader sends entries to this peer.
///
/// ```
/// Probing ── accepted ──> Replicating
///    ^  ^                    │   │
///    │  └──── rejected ──────┘   │ the next entry is no longer in memory
///    │                           v
///    └────── rejected ────── CatchingUp
///
/// any ── the next entry was compacted ──> Snapshotting ── accepted ──> Replicating
/// ```
///
/// - *Probing*: the leader searches for the last entry that both logs contain.
/// - *Replicating*: the leader sends entries from memory, several messages at a time.
/// - *CatchingUp*: the leader reads the next entries from its journal.
/// - *Snapshotting*: the peer needs entries that the leader's log no longer has, so it fetches a
///   snapshot of the leader's store.
///
/// Invariant: `matchIndex < nextIndex`.
public sealed interface Progress {

  /// The index of the next entry to send.
  long nextIndex();

  /// The highest index up to which the peer's durable log is known to equal the leader's.
  long matchIndex();

  /// Whether entries may be sent now.
  boolean isReady();

  /// Whether the peer has not answered all entries that it was sent.
  boolean isAwaited();

  /// The progress after entries up to `lastIndex` were sent.
  ///
  /// @param lastIndex less than `nextIndex` for a message without entries
  /// @param slots the share of [Replicating#MAX_IN_FLIGHT] that the entries take
  Progress sent(long lastIndex, int slots);

  /// The progress after the peer has accepted all entries up to `index`.
  Progress accepted(long index);

  /// The progress after the peer has rejected a message because its log does not contain the
  /// leader's entry at `previousIndex`.
  ///
  /// @param retryAt the index from which to try next
  Progress rejected(long previousIndex, long retryAt);

  /// The progress after the peer has answered a heartbeat. If a probe is unanswered, it may have
  /// been lost, so another one may be sent.
  Progress revived();

  /// The progress while the peer fetches a snapshot.
  default Progress snapshotting() {
    return new Snapshotting(nextIndex(), matchIndex());
  }

  /// The progress of each peer when a leader is elected.
  ///
  /// @param lastIndex the last index of the leader's log
  static Progress initial(long lastIndex) {
    return new Probing(lastIndex + 1, 0, false);
  }

  /// Searches for the last entry that both logs contain, with one message at a time.
  ///
  /// @param paused whether a probe is unanswered
  record Probing(long nextIndex, long matchIndex, boolean paused) implements Progress {

    @Override
    public boolean isReady() {
      return !paused;
    }

    @Override
    public boolean isAwaited() {
      return paused;
    }

    @Override
    public Progress sent(long lastIndex, int slots) {
      return new Probing(nextIndex, matchIndex, true);
    }

    @Override
    public Progress accepted(long index) {
      long match = Math.max(matchIndex, index);
      return Replicating.from(match);
    }

    @Override
    public Progress rejected(long previousIndex, long retryAt) {
      if (previousIndex != nextIndex - 1) {
        return this;
      }
      return new Probing(Math.max(retryAt, matchIndex + 1), matchIndex, false);
    }

    @Override
    public Progress revived() {
      return new Probing(nextIndex, matchIndex, false);
    }
  }

  /// Sends entries before the earlier ones are accepted. A window of slots limits both the messages
  /// and the bytes in flight: a message takes slots by its size, at least one.
  final class Replicating implements Progress {

    /// For each slot in use, the last index of its message.
    private final ArrayDeque<Long> inFlight;

    private final long nextIndex;
    private final long matchIndex;

    private Replicating(long nextIndex, long matchIndex, ArrayDeque<Long> inFlight) {
      this.nextIndex = nextIndex;
      this.matchIndex = matchIndex;
      this.inFlight = inFlight;
    }

    static Replicating from(long matchIndex) {
      return new Replicating(matchIndex + 1, matchIndex, new ArrayDeque<>());
    }

    /// The slots of one peer. With a small message every 5 ms, they last for a round trip of 640
    /// ms.
    public static final int MAX_IN_FLIGHT = 128;

    @Override
    public long nextIndex() {
      return nextIndex;
    }

    @Override
    public long matchIndex() {
      return matchIndex;
    }

    @Override
    public boolean isReady() {
      return inFlight.size() < MAX_IN_FLIGHT;
    }

    @Override
    public boolean isAwaited() {
      return !inFlight.isEmpty();
    }

    @Override
    public Replicating sent(long lastIndex, int slots) {
      if (lastIndex < nextIndex) {
        return this;
      }
      for (int i = 0; i < Math.min(slots, MAX_IN_FLIGHT); i++) {
        inFlight.addLast(lastIndex);
      }
      return new Replicating(lastIndex + 1, matchIndex, inFlight);
    }

    @Override
    public Replicating accepted(long index) {
      long match = Math.max(matchIndex, index);
      while (!inFlight.isEmpty() && inFlight.getFirst() <= match) {
        inFlight.removeFirst();
      }
      return new Replicating(Math.max(nextIndex, match + 1), match, inFlight);
    }

    @Override
    public Progress rejected(long previousIndex, long retryAt) {
      if (previousIndex <= matchIndex) {
        return this;
      }
      return new Probing(matchIndex + 1, matchIndex, false);
    }

    @Override
    public Progress revived() {
      return this;
    }

    /// Whether at least half of the slots are in use.
    public boolean isHalfFull() {
      return inFlight.size() >= MAX_IN_FLIGHT / 2;
    }

    /// The progress while the next entries are read from the journal.
    public CatchingUp reading() {
      return new CatchingUp(this);
    }

    @Override
    public String toString() {
      return "Replicating[next="
          + nextIndex
          + ", match="
          + matchIndex
          + ", "
          + inFlight.size()
          + " slots]";
    }
  }

  /// Waits until the next entries are read from the journal. Messages in flight still count.
  /// Otherwise a slow peer would be sent the whole journal before it has accepted any of it.
  ///
  /// @param then the progress to continue with
  record CatchingUp(Replicating then) implements Progress {

    @Override
    public long nextIndex() {
      return then.nextIndex();
    }

    @Override
    public long matchIndex() {
      return then.matchIndex();
    }

    @Override
    public boolean isReady() {
      return false;
    }

    @Override
    public boolean isAwaited() {
      return then.isAwaited();
    }

    @Override
    public Progress sent(long lastIndex, int slots) {
      return then.sent(lastIndex, slots);
    }

    @Override
    public Progress accepted(long index) {
      Replicating next = then.accepted(index);
      return index < nextIndex() ? new CatchingUp(next) : next;
    }

    @Override
    public Progress rejected(long previousIndex, long retryAt) {
      Progress next = then.rejected(previousIndex, retryAt);
      return next == then ? this : next;
    }

    @Override
    public Progress revived() {
      return this;
    }
  }

  /// Waits until the peer has installed a snapshot, or shows that it needs none.
  record Snapshotting(long nextIndex, long matchIndex) implements Progress {

    @Override
    public boolean isReady() {
      return false;
    }

    @Override
    public boolean isAwaited() {
      return false;
    }

    @Override
    public Progress sent(long lastIndex, int slots) {
      return this;
    }

    @Override
    public Progress accepted(long index) {
      return Replicating.from(Math.max(matchIndex, index));
    }

    @Override
    public Progress rejected(long previousIndex, long retryAt) {
      return this;
    }

    @Override
    public Progress revived() {
      return this;
    }
  }
}
