package sampo.state.mvcc;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.etcd.mvccpb.Event;

/// The events of the newest revisions, in memory. They are kept once for all watchers; each watcher
/// only remembers the revision that it has reached. The size is limited, and older events are read
/// from disk ([Store#readEvents]).
///
/// A compaction cancels no watcher whose events fit into the log. That also holds for events that
/// were released to save memory: they still count towards the size, and return from the disk if a
/// compaction would take them from a watcher ([#reloadBefore]).
///
/// Invariant: `first <= oldest <= next`.
///
/// Reading is thread-safe.
public final class EventLog {

  /// Receives the events of each commit, on the thread that commits. It must return quickly.
  @FunctionalInterface
  public interface Listener {
    /// Called after revisions were published and appended to this log.
    void appended(List<RevisionEvents> revisions);
  }

  private static final Logger LOGGER = LoggerFactory.getLogger(EventLog.class);
  private static final int FIRST_CAPACITY = 1024;

  /// The size of the log while nobody watches. It is for the first watcher, which often begins a
  /// few revisions back. More would only keep the garbage collector busy.
  private static final long UNWATCHED_BYTES = 1 << 20;

  /// A larger log, which an operator has chosen, releases nothing: writes wait for a reload.
  private static final long MAX_RELOAD_BYTES = 32 << 20;

  private static final EventHistory.Bounds UNBOUNDED =
      new EventHistory.Bounds(Integer.MAX_VALUE, Long.MAX_VALUE);

  private final long maxBytes;

  /// The bytes of further events for which the log keeps its full size; without end while a stream
  /// is open. A watcher that polls, or whose connection has broken, finds its events when it comes
  /// back.
  private long wantedBytes;

  private Listener listener = _ -> {};
  private volatile LongSupplier firstNeeded = () -> Long.MAX_VALUE;
  private volatile LongUnaryOperator firstNeededAfter = _ -> Long.MAX_VALUE;
  private volatile long sparedAfter = Long.MAX_VALUE;

  /// A ring buffer. Revision `r` is at index `r` modulo the length, which is a power of two.
  private @Nullable RevisionEvents[] ring = new @Nullable RevisionEvents[FIRST_CAPACITY];

  /// The first revision in the ring. Those before [#oldest] are released, and have only their size.
  private long first;

  private long oldest;
  private long next;
  private long bytes;

  /// @param revision the current store revision
  EventLog(long maxBytes, long revision) {
    this.maxBytes = maxBytes;
    this.first = revision + 1;
    this.oldest = revision + 1;
    this.next = revision + 1;
  }

  /// Sets the listener, in place of the previous one.
  ///
  /// @return the newest revision whose events the listener will not receive
  public synchronized long listen(Listener listener) {
    this.listener = listener;
    return next - 1;
  }

  /// Sets whether the member has watch streams, when one has been opened or closed. The log has its
  /// full size until all events that the last stream could have read are gone.
  public synchronized void setWatched(boolean watched) {
    wantedBytes = watched ? Long.MAX_VALUE : maxBytes;
  }

  /// Sets the source of the first revision that a watcher has yet to be sent. It is called without
  /// the lock of this log.
  public void keepFrom(LongSupplier firstNeeded) {
    this.firstNeeded = firstNeeded;
  }

  /// As [#keepFrom], for the first such revision after a given one.
  public void spareFrom(LongUnaryOperator firstNeededAfter) {
    this.firstNeededAfter = firstNeededAfter;
  }

  /// Sets which watchers keep up: those that were sent all their events up to a revision. The rows
  /// of a compaction that a member has proposed stay while one of these needs them.
  public void spareWatchersAfter(long revision) {
    sparedAfter = revision;
  }

  /// The first revision whose events, with their previous values, a watcher that keeps up needs.
  long firstSpared() {
    return firstNeededAfter.applyAsLong(sparedAfter);
  }

  /// Frees the events of the revisions before one, except for those that a watcher needs.
  public void releaseBefore(long revision) {
    if (maxBytes > MAX_RELOAD_BYTES) {
      return;
    }
    long end = Math.min(revision, firstNeeded.getAsLong());
    synchronized (this) {
      for (; oldest < Math.min(end, next); oldest++) {
        setEvents(oldest, List.of());
      }
    }
  }

  /// Reads released events back if a watcher needs some that a compaction removes. The thread that
  /// commits must call this before it allows their removal. No lock is held during the read.
  void reloadBefore(long compactRevision, Store store) {
    long needed = Math.max(firstNeeded.getAsLong(), store.removableRevision());
    long from;
    long to;
    synchronized (this) {
      from = Math.max(needed, first);
      to = oldest - 1;
    }
    if (from <= Math.min(to, compactRevision - 1)
        && store.readEvents(from, to, UNBOUNDED) instanceof EventHistory.Window window
        && !prepend(window)) {
      reloadBefore(compactRevision, store);
    }
  }

  /// @return false if more events were released since the window was read
  private synchronized boolean prepend(EventHistory.Window window) {
    if (window.to() != oldest - 1) {
      return false;
    }
    window.revisions().forEach(read -> setEvents(read.revision(), read.events()));
    oldest = window.from();
    return true;
  }

  private void setEvents(long revision, List<Event> events) {
    ring[slot(revision)] = new RevisionEvents(revision, events, bytesOf(revision));
  }

  private long bytesOf(long revision) {
    RevisionEvents revisionEvents = ring[slot(revision)];
    return revisionEvents == null ? 0 : revisionEvents.bytes();
  }

  /// The oldest revision whose events are in memory. If there is none, this is the next revision.
  public synchronized long oldest() {
    return oldest;
  }

  /// The events of the revisions `from` to `to`, until a bound is reached; null if the log no
  /// longer holds `from`.
  ///
  /// @param to a revision that the listener has received, not below `from`
  public synchronized EventHistory.@Nullable Window read(
      long from, long to, EventHistory.Bounds bounds) {
    if (from < oldest) {
      return null;
    }
    List<RevisionEvents> revisions = new ArrayList<>();
    long read = 0;
    long end = Math.min(to, next - 1);
    for (long at = from; at <= end; at++) {
      RevisionEvents revisionEvents = ring[slot(at)];
      if (revisionEvents != null) {
        revisions.add(revisionEvents);
        read += revisionEvents.bytes();
      }
      if (revisions.size() >= bounds.revisions() || read >= bounds.bytes()) {
        return new EventHistory.Window(from, at, revisions);
      }
    }
    return new EventHistory.Window(from, to, revisions);
  }

  void append(List<Change> changes) {
    if (changes.isEmpty()) {
      return;
    }
    List<RevisionEvents> revisions = RevisionEvents.of(changes);
    Listener notified;
    synchronized (this) {
      revisions.forEach(this::add);
      notified = listener;
    }
    try {
      notified.appended(revisions);
    } catch (RuntimeException bug) {
      // The store has the write. Watchers get its events with those of the next one.
      LOGGER.error(
          "watchers could not be told of revision {}", revisions.getLast().revision(), bug);
    }
  }

  private void add(RevisionEvents revisionEvents) {
    if (revisionEvents.revision() != next) {
      forgetBefore(next);
      first = revisionEvents.revision();
      oldest = revisionEvents.revision();
      next = revisionEvents.revision();
    }
    if (next - first == ring.length) {
      grow();
    }
    ring[slot(next)] = revisionEvents;
    next++;
    bytes += revisionEvents.bytes();
    wantedBytes = Math.max(0, wantedBytes - revisionEvents.bytes());
    long limit = wantedBytes > 0 ? maxBytes : Math.min(maxBytes, UNWATCHED_BYTES);
    while (bytes > limit) {
      forgetBefore(first + 1);
    }
  }

  private void forgetBefore(long revision) {
    for (; first < revision; first++) {
      bytes -= bytesOf(first);
      ring[slot(first)] = null;
    }
    oldest = Math.max(oldest, first);
  }

  private void grow() {
    @Nullable RevisionEvents[] old = ring;
    ring = new @Nullable RevisionEvents[2 * old.length];
    for (long at = first; at < next; at++) {
      ring[slot(at)] = old[(int) (at & (old.length - 1))];
    }
  }

  private int slot(long revision) {
    return (int) (revision & (ring.length - 1));
  }
}
