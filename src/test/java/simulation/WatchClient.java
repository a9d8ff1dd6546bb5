package simulation;

import checkers.Property;
import checkers.WatchGuarantees;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import sampo.etcd.etcdserverpb.ResponseHeader;
import sampo.etcd.etcdserverpb.WatchCancelRequest;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchProgressRequest;
import sampo.etcd.etcdserverpb.WatchRequest;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.fairness.Flow;
import sampo.state.mvcc.Store;
import sampo.state.watch.Hub;
import sampo.state.watch.ResponseSink;
import sampo.state.watch.WatchPermission;
import sampo.state.watch.WatchStream;
import sampo.tools.verify.watches.StreamTranscript;

/// A client with one stream of watchers at a time, at changing members. Its first watcher watches
/// all keys and resumes at each member after the last revision that it has received. Other watchers
/// are created and canceled at random. At times the client does not read from the stream.
final class WatchClient {

  private static final int MAX_WATCHERS = 5;

  /// The watch id in progress notifications for all watchers of a stream.
  private static final long ALL = -1;

  /// A created watcher.
  private static final class Watcher {
    final WatchCreateRequest request;

    /// The revision of the last progress notification for all watchers of the stream.
    long streamProgress;

    /// The revision of the last progress notification for this watcher alone.
    long ownProgress;

    Watcher(WatchCreateRequest request) {
      this.request = request;
    }

    boolean hasAllTo(long revision) {
      return streamProgress >= revision
          && (ownProgress >= revision || !request.getProgressNotify());
    }
  }

  private final int number;
  private final SimulatedCluster cluster;
  private final Knowledge known;
  private final RandomGenerator random;
  private final Function<Store, Hub> hubs;
  private final WatchGuarantees guarantees;
  private final Capability watching = new Watching();
  private final Map<Long, Watcher> watchers = new TreeMap<>();

  /// The ids of watchers that a compaction has canceled. They stay in use until the client cancels
  /// them.
  private final Set<Long> endedIds = new HashSet<>();

  private @Nullable SimulatedMember member;
  private @Nullable Store store;
  private @Nullable WatchStream stream;
  private List<StreamTranscript.Line> lines = new ArrayList<>();
  private WatchCreateRequest asked = WatchCreateRequest.getDefaultInstance();
  private long firstId = ALL;

  /// How many more responses the client reads now.
  private int readable;

  private boolean catchesUp;

  /// The last revision that the first watcher has received.
  private long lastRevision;

  WatchClient(
      int number,
      SimulatedCluster cluster,
      Knowledge known,
      RandomGenerator random,
      Function<Store, Hub> hubs,
      WatchGuarantees guarantees) {
    this.number = number;
    this.cluster = cluster;
    this.known = known;
    this.random = random;
    this.hubs = hubs;
    this.guarantees = guarantees;
  }

  void start() {
    act();
    tick();
  }

  /// From now on the client reads all responses, requests progress notifications, and cancels
  /// watchers of future revisions.
  void catchUp() {
    catchesUp = true;
  }

  /// Whether progress notifications say that all watchers have received all events up to a
  /// revision.
  boolean hasAllTo(long revision) {
    return isOpen()
        && watchers.values().stream().allMatch(watcher -> watcher.hasAllTo(revision))
        && (watchers.containsKey(firstId) || lastRevision >= revision);
  }

  private boolean isOpen() {
    return stream != null && member != null && member.store() == store;
  }

  /// Does one random action, or reconnects if the member has restarted.
  private void act() {
    var open = stream;
    if (open == null || !isOpen()) {
      disconnect();
      connect();
    } else if (catchesUp && store != null) {
      finish(open, store.view().revision());
    } else {
      actAtRandom(open);
    }
    cluster
        .eventQueue()
        .after(
            Chance.exponential(cluster.weather().clients().pause().toNanos(), random), this::act);
  }

  /// Triggers the periodic progress notifications of the stream.
  private void tick() {
    if (stream != null && isOpen()) {
      stream.tick();
    }
    cluster.eventQueue().after(4 * cluster.weather().clients().pause().toNanos(), this::tick);
  }

  private void finish(WatchStream open, long revision) {
    readable = Integer.MAX_VALUE;
    open.run();
    for (var id : List.copyOf(watchers.keySet())) {
      var watcher = watchers.get(id);
      if (watcher != null && watcher.request.getStartRevision() > revision) {
        cancel(open, id);
      }
    }
    if (!watchers.containsKey(firstId) && lastRevision < revision) {
      disconnect();
    } else {
      requestProgress(open);
    }
  }

  private void actAtRandom(WatchStream open) {
    switch (random.nextInt(14)) {
      case 0 -> disconnect();
      case 1 -> readable = 0;
      case 2, 3, 4, 5 -> {
        readable = random.nextBoolean() ? Integer.MAX_VALUE : 1 + random.nextInt(5);
        open.run();
      }
      case 6 -> requestProgress(open);
      case 7, 8, 9 -> createAnother(open);
      case 10 -> cancelOne(open, false);
      case 11 -> cancelOne(open, true);
      case 12 -> createWithTakenId(open);
      default -> {}
    }
  }

  private void requestProgress(WatchStream open) {
    var progress = WatchProgressRequest.getDefaultInstance();
    send(open, WatchRequest.newBuilder().setProgressRequest(progress).build());
  }

  private void createAnother(WatchStream open) {
    if (watchers.size() + endedIds.size() < MAX_WATCHERS) {
      var free = 1L + random.nextInt(2 * MAX_WATCHERS);
      create(open, isTaken(free) ? 0 : free, someRequest());
    }
  }

  private boolean isTaken(long id) {
    return watchers.containsKey(id) || endedIds.contains(id);
  }

  private WatchCreateRequest someRequest() {
    return (WatchCreateRequest) watching.request(known, random);
  }

  /// @param again whether to create another watcher with the same id at once
  private void cancelOne(WatchStream open, boolean again) {
    var ids = new ArrayList<>(watchers.keySet());
    ids.addAll(endedIds);
    ids.remove(firstId);
    if (!ids.isEmpty()) {
      long id = ids.get(random.nextInt(ids.size()));
      cancel(open, id);
      if (again) {
        create(open, id, someRequest());
      }
    }
  }

  private void cancel(WatchStream open, long id) {
    cluster.tally().add("watchers canceled");
    var cancel = WatchCancelRequest.newBuilder().setWatchId(id);
    send(open, WatchRequest.newBuilder().setCancelRequest(cancel).build());
    if (isTaken(id)) {
      throw Property.WATCH_GUARANTEES.violation("watcher " + id + " is canceled and does not end");
    }
  }

  private void createWithTakenId(WatchStream open) {
    var ids = new ArrayList<>(watchers.keySet());
    ids.remove(0L);
    if (!ids.isEmpty()) {
      create(open, ids.get(random.nextInt(ids.size())), someRequest());
    }
  }

  private void create(WatchStream open, long id, WatchCreateRequest request) {
    asked = request.toBuilder().setWatchId(id).build();
    if (store != null && store.view().compactRevision() > 0) {
      lines.add(new StreamTranscript.Compacted(store.view().compactRevision()));
    }
    send(open, WatchRequest.newBuilder().setCreateRequest(asked).build());
  }

  private void send(WatchStream open, WatchRequest request) {
    lines.add(new StreamTranscript.Sent(request));
    cluster.trace().client(cluster.eventQueue().now(), this + " asks", request);
    open.request(request);
  }

  /// Closes the stream and passes its transcript to the checker.
  void disconnect() {
    if (stream != null) {
      stream.close();
      stream = null;
      guarantees.add(new StreamTranscript(toString(), lines));
      lines = new ArrayList<>();
      watchers.clear();
      endedIds.clear();
      firstId = ALL;
    }
  }

  private void connect() {
    var chosen = cluster.members().get(random.nextInt(cluster.members().size()));
    var its = chosen.store();
    if (its == null) {
      return;
    }
    member = chosen;
    store = its;
    readable = Integer.MAX_VALUE;
    var opened =
        new WatchStream(
            hubs.apply(its),
            new Sink(),
            revision -> ResponseHeader.newBuilder().setRevision(revision).build(),
            WatchPermission.FREE,
            task -> cluster.eventQueue().after(0, () -> runWhile(chosen, its, task)),
            "",
            Flow.LOCAL);
    stream = opened;
    create(opened, 0, Watching.all(lastRevision + 1));
  }

  /// Runs a task of the stream, unless the process of the member has ended.
  private static void runWhile(SimulatedMember member, Store store, Runnable task) {
    if (member.store() == store) {
      task.run();
    }
  }

  private void receive(WatchResponse response) {
    lines.add(new StreamTranscript.Received(cluster.eventQueue().now(), response));
    cluster.trace().client(cluster.eventQueue().now(), this + " is told", response);
    readable--;
    long id = response.getWatchId();
    if (response.getCreated()) {
      created(response);
    } else if (response.getCanceled()) {
      canceled(response);
    } else if (response.getEventsCount() > 0) {
      receiveEvents(response);
    } else if (id == ALL) {
      cluster.tally().add("progress notifications of streams");
      watchers
          .values()
          .forEach(watcher -> watcher.streamProgress = response.getHeader().getRevision());
    } else if (watchers.containsKey(id)) {
      cluster.tally().add("progress notifications of watchers");
      watchers.get(id).ownProgress = response.getHeader().getRevision();
    }
  }

  private void created(WatchResponse response) {
    boolean isFree = asked.getWatchId() == 0 || !isTaken(asked.getWatchId());
    if (response.getCanceled() == isFree) {
      var what = isFree ? "is refused " : "is given ";
      throw Property.WATCH_GUARANTEES.violation(what + asked + ": " + response.getCancelReason());
    }
    if (isFree) {
      firstId = firstId == ALL ? response.getWatchId() : firstId;
      watchers.put(response.getWatchId(), new Watcher(asked));
      cluster.tally().add("watchers of " + when(response.getHeader().getRevision()));
    }
  }

  private String when(long revision) {
    long start = asked.getStartRevision();
    if (start > revision + 1) {
      return "the future";
    }
    return start > 0 && start <= revision ? "the past" : "now";
  }

  private void canceled(WatchResponse response) {
    long id = response.getWatchId();
    watchers.remove(id);
    endedIds.remove(id);
    if (response.getCompactRevision() != 0) {
      cluster.tally().add("watchers canceled by compactions");
      endedIds.add(id);
      lastRevision = id == firstId ? response.getCompactRevision() - 1 : lastRevision;
    }
  }

  private void receiveEvents(WatchResponse response) {
    cluster.tally().add("events received", response.getEventsCount());
    if (response.getFragment()) {
      cluster.tally().add("fragments received");
    }
    if (response.getWatchId() == firstId) {
      lastRevision = response.getEvents(response.getEventsCount() - 1).getKv().getModRevision();
    }
  }

  @Override
  public String toString() {
    return "watch client " + number + (member == null ? "" : " at " + member.id());
  }

  private final class Sink implements ResponseSink {
    @Override
    public boolean isReady() {
      return readable > 0;
    }

    @Override
    public void send(WatchResponse response) {
      receive(response);
    }

    @Override
    public void fail(RuntimeException why) {
      cluster.fail(why);
    }
  }
}
