package sampo.state.watch;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ObjIntConsumer;
import java.util.function.ToLongFunction;
import sampo.etcd.KeyRange;
import sampo.fairness.Backlog;
import sampo.memory.ClientMemory;
import sampo.state.mvcc.RevisionEvents;
import sampo.state.mvcc.Store;

/// All watchers of a member. After each commit it marks the streams that have a watcher for one of
/// the changed keys, and wakes them. The streams then read the events from the event log
/// themselves.
///
/// Thread-safe.
public final class Hub {

  private final Store store;
  private final WatchLimits limits;
  private final ClientMemory memory;
  private final CatchUpScheduler catchUps;
  private final LongAdder sent = new LongAdder();
  private final WatcherIndex<Watcher> watchers = new WatcherIndex<>();
  private final Set<StreamMark> streams = new LinkedHashSet<>();

  /// The newest revision for which the streams have been marked.
  private long marked;

  /// The value of [#marked] at the last call of [#releaseOldEvents].
  private long markedAtRelease;

  /// The revisions that a stream has to read.
  ///
  /// @param newest the newest revision that can be read
  /// @param first the first revision since the last call of [#take] that concerns the stream;
  ///   [StreamMark#NONE] if there is none
  record Due(long newest, long first) {}

  /// @param readers runs the reads of old events from the store
  /// @param memory the memory for all watchers
  public Hub(Store store, WatchLimits limits, Executor readers, ClientMemory memory) {
    this.store = store;
    this.memory = memory;
    this.limits = limits;
    this.catchUps = new CatchUpScheduler(store, limits, readers);
    synchronized (this) {
      this.marked = store.events().listen(this::appended);
      store.events().keepFrom(this::firstNeeded);
      store.events().spareFrom(this::firstNeededAfter);
    }
  }

  Store store() {
    return store;
  }

  ClientMemory memory() {
    return memory;
  }

  WatchLimits limits() {
    return limits;
  }

  /// The streams that wait to read old events from the store.
  public Backlog catchUpBacklog() {
    return catchUps.backlog();
  }

  CatchUpScheduler catchUps() {
    return catchUps;
  }

  synchronized void open(StreamMark stream) {
    streams.add(stream);
    store.events().setWatched(true);
  }

  synchronized void close(StreamMark stream) {
    streams.remove(stream);
    store.events().setWatched(!streams.isEmpty());
  }

  /// Adds a watcher. Its stream is marked for later commits of its keys.
  ///
  /// @return the newest revision for which the stream is not marked
  synchronized long add(Watcher watcher) {
    watchers.add(watcher.keys, watcher);
    return marked;
  }

  synchronized void remove(Watcher watcher) {
    watchers.remove(watcher.keys, watcher);
  }

  /// Takes the mark of a stream. The next commit that concerns the stream sets it again and wakes
  /// the stream.
  ///
  /// @param synced the first revision that its synced watchers may still have to be sent
  /// @param unsynced the same for the others
  synchronized Due take(StreamMark stream, long synced, long unsynced) {
    return new Due(marked, stream.take(synced, unsynced));
  }

  private void appended(List<RevisionEvents> revisions) {
    List<StreamMark> woken = new ArrayList<>();
    synchronized (this) {
      if (revisions.getFirst().revision() != marked + 1) {
        // The store has skipped revisions, as after the installation of a snapshot. They may
        // concern any stream.
        streams.forEach(stream -> mark(stream, marked + 1, woken));
      }
      if (!watchers.isEmpty()) {
        revisions.forEach(revisionEvents -> mark(revisionEvents, woken));
      }
      marked = revisions.getLast().revision();
    }
    woken.forEach(StreamMark::wake);
  }

  private void mark(RevisionEvents revisionEvents, List<StreamMark> woken) {
    for (var event : revisionEvents.events()) {
      watchers.forEachAt(
          event.getKv().getKey(),
          watcher -> mark(watcher.stream, revisionEvents.revision(), woken));
    }
  }

  private static void mark(StreamMark stream, long revision, List<StreamMark> woken) {
    if (stream.set(revision)) {
      woken.add(stream);
    }
  }

  /// Frees the events in memory that are older than the last call, unless a stream has yet to send
  /// them. A watcher that comes for them later reads the store.
  public synchronized void releaseOldEvents() {
    store.events().releaseBefore(markedAtRelease + 1);
    markedAtRelease = marked;
  }

  private synchronized long firstNeeded() {
    return streams.stream().mapToLong(StreamMark::firstNeeded).min().orElse(StreamMark.NONE);
  }

  private synchronized long firstNeededAfter(long revision) {
    return streams.stream()
        .mapToLong(stream -> stream.firstNeededAfter(revision))
        .min()
        .orElse(StreamMark.NONE);
  }

  /// Wakes all streams, because users or roles have changed. Each stream then cancels the watchers
  /// that are no longer permitted.
  public void permissionsChanged() {
    List<StreamMark> all;
    synchronized (this) {
      all = List.copyOf(streams);
    }
    all.forEach(StreamMark::wake);
  }

  void sent(int events) {
    sent.add(events);
  }

  /// The number of events sent to clients since the start of the member.
  public long eventsSent() {
    return sent.sum();
  }

  /// The number of open streams.
  public synchronized long streams() {
    return streams.size();
  }

  /// The number of watchers of all streams.
  public long watchers() {
    return sum(stream -> stream.watchers());
  }

  /// The watchers of the stream that has most, as a part of the most that it may have.
  public synchronized double fullestStream() {
    long most = streams.stream().mapToLong(stream -> stream.lag().watchers()).max().orElse(0);
    return (double) most / limits.watchersPerStream();
  }

  /// The number of watchers that have not been sent all their events.
  public long slowWatchers() {
    return sum(stream -> stream.slow());
  }

  /// The number of revisions that the streams still have to read, summed over all streams.
  public synchronized long backlog() {
    return sum(this::backlog);
  }

  /// The number of revisions that the slowest stream still has to read.
  public synchronized long maxBacklog() {
    return streams.stream().mapToLong(stream -> backlog(stream.lag())).max().orElse(0);
  }

  /// Visits the keys and ranges that are watched, each with the number of its watchers. No event is
  /// delivered meanwhile.
  public synchronized void forEachRange(ObjIntConsumer<KeyRange> visitor) {
    watchers.forEachRange(visitor);
  }

  /// The stream that is farthest behind.
  ///
  /// @param client the address of its client; empty if it has none
  /// @param revisions the number of revisions that it still has to read
  public record Slowest(String client, long revisions) {}

  /// The stream that is farthest behind; one without a client if none is.
  public synchronized Slowest slowest() {
    return streams.stream()
        .map(stream -> new Slowest(stream.client(), backlog(stream.lag())))
        .filter(stream -> stream.revisions > 0)
        .max(Comparator.comparingLong(Slowest::revisions))
        .orElse(new Slowest("", 0));
  }

  /// A watcher, for operators.
  ///
  /// @param client the address of the client; empty if it has none
  /// @param user the user who opened its stream; empty if there is none
  /// @param behind the number of revisions that its stream still has to read
  public record Watched(String client, String user, KeyRange keys, long behind) {}

  /// The watchers that are farthest behind, in this order. No event is delivered meanwhile.
  ///
  /// @param most the maximum number
  public synchronized List<Watched> farthestBehind(int most) {
    var farthest = new PriorityQueue<>(Comparator.comparingLong(Watched::behind));
    watchers.forEach(watcher -> {
      long behind = backlog(watcher.stream.lag());
      if (farthest.size() < most || behind > farthest.element().behind) {
        farthest.add(
            new Watched(watcher.stream.client(), watcher.stream.user(), watcher.keys, behind));
      }
      if (farthest.size() > most) {
        farthest.remove();
      }
    });
    return farthest.stream().sorted(Comparator.comparingLong(Watched::behind).reversed()).toList();
  }

  private long backlog(StreamMark.StreamLag stream) {
    return stream.from() > marked ? 0 : marked - stream.from() + 1;
  }

  private synchronized long sum(ToLongFunction<StreamMark.StreamLag> count) {
    return streams.stream().map(StreamMark::lag).mapToLong(count).sum();
  }
}
