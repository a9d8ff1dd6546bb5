package simulation;

import checkers.Property;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import sampo.etcd.etcdserverpb.ResponseHeader;
import sampo.etcd.etcdserverpb.WatchRequest;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.etcd.mvccpb.Event;
import sampo.fairness.Flow;
import sampo.memory.ClientMemory;
import sampo.state.mvcc.EventHistory;
import sampo.state.watch.Hub;
import sampo.state.watch.ResponseSink;
import sampo.state.watch.WatchLimits;
import sampo.state.watch.WatchPermission;
import sampo.state.watch.WatchStream;

/// Watches all keys at one process, and checks that it receives each revision with its previous
/// values. It reads at intervals, and now and then stalls. No client compacts in these runs.
///
/// The only excuse for a loss: after the member had applied that revision, the watcher was a
/// quarter of a request timeout behind.
final class SpaceWatcher implements ResponseSink {

  private final SimulatedCluster cluster;
  private final SpaceMember at;
  private final RandomGenerator random;
  private final Executor later;
  private final Hub hub;
  private final long timeout;

  /// The true time at which the member has applied the revisions up to one.
  private final TreeMap<Long, Long> applied = new TreeMap<>();

  private @Nullable WatchStream stream;
  private long next;
  private long stallsUntil;
  private long lastBehind = -1;

  SpaceWatcher(SimulatedCluster cluster, SpaceMember at, RandomGenerator random) {
    this.cluster = cluster;
    this.at = at;
    this.random = random;
    this.timeout = cluster.limits().requestTimeout().toNanos();
    this.later = task -> at.machine.member().afterOwnTime(timeout / 1000, task);
    var limits = new WatchLimits(new EventHistory.Bounds(8, 5000), 1 << 20, 1, 100);
    this.hub = new Hub(at.store, limits, later, ClientMemory.unlimited());
  }

  /// Notes that the member has applied entries.
  void noteApplied() {
    applied.putIfAbsent(at.store.view().revision(), cluster.eventQueue().now());
  }

  void tick() {
    long now = cluster.eventQueue().now();
    var open = stream == null ? open() : stream;
    if (now >= stallsUntil) {
      open.run();
      if (random.nextInt(4) == 0) {
        stallsUntil = now + random.nextLong(random.nextInt(20) == 0 ? 2 * timeout : timeout / 6);
      }
    }
  }

  private WatchStream open() {
    next = at.store.view().revision() + 1;
    stallsUntil = 0;
    var opened =
        new WatchStream(
            hub,
            this,
            revision -> ResponseHeader.newBuilder().setRevision(revision).build(),
            WatchPermission.FREE,
            later,
            "",
            Flow.LOCAL);
    stream = opened;
    opened.request(WatchRequest.newBuilder().setCreateRequest(Watching.all(next)).build());
    return opened;
  }

  @Override
  public boolean isReady() {
    return cluster.eventQueue().now() >= stallsUntil;
  }

  @Override
  public void send(WatchResponse response) {
    var waiting = applied.ceilingEntry(next);
    long now = cluster.eventQueue().now();
    if (waiting != null && now - waiting.getValue() >= timeout / 4) {
      lastBehind = now;
    }
    response.getEventsList().forEach(this::receive);
    if (response.getCanceled() && stream != null) {
      lose(next, "is canceled at");
      later.execute(stream::close);
      stream = null;
    }
  }

  private void receive(Event event) {
    long revision = event.getKv().getModRevision();
    if (revision > next) {
      cluster.fail(Property.WATCHERS_SPARED.violation("the watcher at " + at + " skips " + next));
    }
    next = revision + 1;
    boolean hadValue = event.getType() == Event.EventType.DELETE || event.getKv().getVersion() > 1;
    if (hadValue && !event.hasPrevKv()) {
      lose(revision, "gets no previous value for");
    } else if (hadValue) {
      boolean isCompacted = revision <= at.store.view().compactRevision();
      cluster
          .tally()
          .add("previous values received" + (isCompacted ? " after their compaction" : ""));
    }
  }

  private void lose(long revision, String how) {
    var since = applied.ceilingEntry(revision);
    if (since != null && lastBehind >= since.getValue()) {
      cluster.tally().add("excused: losses of a watcher that had stalled");
    } else {
      cluster.fail(
          Property.WATCHERS_SPARED.violation(
              "the watcher at %s keeps up, and %s revision %d".formatted(at, how, revision)));
    }
  }

  @Override
  public void fail(RuntimeException why) {
    cluster.fail(why);
  }
}
