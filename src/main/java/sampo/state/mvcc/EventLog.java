package sampo.state.mvcc;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The events of the newest revisions, in memory. They are kept once for all watchers; each watcher
/// only remembers the revision that it has reached. The size is limited, and older events are read
/// from disk ([Store#readEvents]).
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

  private final long maxBytes;

  /// The bytes of further events for which the log keeps its full size; without end while a stream
  /// is open. A watcher that polls, or whose connection has broken, finds its events when it comes
  /// back.
  private long wantedBytes;

  private Listener listener = _ -> {};

  /// A ring buffer. Revision `r` is at index `r` modulo the length, which is a power of two.
  private @Nullable RevisionEvents[] ring = new @Nullable RevisionEvents[FIRST_CAPACITY];

  private long oldest;
  private long next;
  private long bytes;

  /// @param revision the current store revision
  EventLog(long maxBytes, long revision) {
    this.maxBytes = maxBytes;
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

  /// Frees the events of the revisions before one.
  public synchronized void releaseBefore(long revision) {
    forgetBefore(Math.min(revision, next));
  }

  /// The oldest revision in this log. If the log is empty, this is the next revision.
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
      oldest = revisionEvents.revision();
      next = revisionEvents.revision();
    }
    if (next - oldest == ring.length) {
      grow();
    }
    ring[slot(next)] = revisionEvents;
    next++;
    bytes += revisionEvents.bytes();
    wantedBytes = Math.max(0, wantedBytes - revisionEvents.bytes());
    long limit = wantedBytes > 0 ? maxBytes : Math.min(maxBytes, UNWATCHED_BYTES);
    while (bytes > limit) {
      forgetBefore(oldest + 1);
    }
  }

  private void forgetBefore(long revision) {
    for (; oldest < revision; oldest++) {
      RevisionEvents gone = ring[slot(oldest)];
      bytes -= gone == null ? 0 : gone.bytes();
      ring[slot(oldest)] = null;
    }
  }

  private void grow() {
    @Nullable RevisionEvents[] old = ring;
    ring = new @Nullable RevisionEvents[2 * old.length];
    for (long at = oldest; at < next; at++) {
      ring[slot(at)] = old[(int) (at & (old.length - 1))];
    }
  }

  private int slot(long revision) {
    return (int) (revision & (ring.length - 1));
  }
}
