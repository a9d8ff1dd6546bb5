package sampo.state.watch;

import java.util.concurrent.Executor;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.ResponseHeader;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchRequest;
import sampo.fairness.Flow;
import sampo.state.mvcc.Store;

/// One watch stream of a client: executes its requests and sends events until it is closed. How
/// events are delivered is described at `StreamWatchers`.
///
/// Only one thread at a time, that of the client's connection, may use it.
public final class WatchStream {

  private final Hub hub;
  private final Store store;
  private final ResponseSink sink;
  private final WatchResponses responses;
  private final WatchPermission permission;
  private final Executor thread;
  private final StreamMark mark;
  private final CatchUpScheduler.CatchUp catchUp;
  private final StreamWatchers watchers;
  private long nextId;
  private boolean running;
  private boolean closed;

  /// Opens a stream.
  ///
  /// @param headers creates the header of a response, given the store revision to put into it
  /// @param thread runs tasks on the thread of the client's connection
  /// @param client the address of the client, for operators
  /// @param flow by which the stream gets its share of the reads of old events
  public WatchStream(
      Hub hub,
      ResponseSink sink,
      LongFunction<ResponseHeader> headers,
      WatchPermission permission,
      Executor thread,
      String client,
      Flow flow) {
    this.mark = new StreamMark(client, flow.user(), this::wake);
    this.hub = hub;
    this.store = hub.store();
    this.sink = sink;
    this.responses = new WatchResponses(sink, headers, hub.limits().fragmentBytes());
    this.permission = permission;
    this.thread = thread;
    this.catchUp = hub.catchUps().forStream(flow, thread, this::run, this::fail);
    this.watchers = new StreamWatchers(hub, sink, responses, mark, catchUp, permission, flow);
    hub.open(mark);
  }

  /// Executes a request of the client and sends the response.
  public void request(WatchRequest request) {
    switch (request.getRequestUnionCase()) {
      case CREATE_REQUEST -> create(request.getCreateRequest());
      case CANCEL_REQUEST -> watchers.cancel(request.getCancelRequest().getWatchId());
      case PROGRESS_REQUEST -> {
        run();
        watchers.answerProgress();
      }
      case REQUESTUNION_NOT_SET -> {}
    }
  }

  private void create(WatchCreateRequest request) {
    var keys = KeyRange.ofWatch(request.getKey(), request.getRangeEnd());
    var view = store.view();
    var refusal = refusal(request, keys);
    if (refusal != null) {
      responses.refused(refusal, view.revision());
      return;
    }
    long id = request.getWatchId() == 0 ? freeId() : request.getWatchId();
    responses.created(id, view.revision());
    long start = request.getStartRevision();
    if (start != 0 && start < view.compactRevision()) {
      watchers.giveBackMemory(keys);
      watchers.addCompacted(id, view.compactRevision());
      return;
    }
    long first = start == 0 ? view.revision() + 1 : start;
    watchers.add(new Watcher(id, mark, keys, first, request));
    run();
  }

  /// The reason for which a watcher may not be created, as etcd words it; null if it may, and then
  /// it has its memory.
  private @Nullable String refusal(WatchCreateRequest request, KeyRange keys) {
    if (request.getStartRevision() < 0) {
      return EtcdError.COMPACTED.text();
    }
    try {
      permission.check(request.getKey(), request.getRangeEnd());
    } catch (EtcdException refused) {
      return WatchResponses.reason(refused);
    }
    if (keys.isEmpty()) {
      return "mvcc: watcher range is empty";
    }
    if (request.getWatchId() != 0 && watchers.isTaken(request.getWatchId())) {
      return "mvcc: duplicate watch ID provided on the WatchStream";
    }
    int max = hub.limits().watchersPerStream();
    if (watchers.count() >= max) {
      return WatchResponses.tooMany(max);
    }
    return watchers.takeMemory(keys) ? null : EtcdError.TOO_MANY_REQUESTS.text();
  }

  private long freeId() {
    while (watchers.isTaken(nextId)) {
      nextId++;
    }
    return nextId++;
  }

  /// Sends progress notifications. To be called at the interval that etcd calls
  /// `watch-progress-notify-interval`.
  public void tick() {
    run();
    watchers.notifyProgress();
  }

  /// The revision up to which all watchers have been sent all their events.
  public long completeUpTo() {
    return watchers.completeUpTo();
  }

  /// Whether the client could resume all watchers on a new stream. It could not if one has been
  /// quiet since a revision that is compacted by now.
  public boolean isResumable() {
    return watchers.areResumable();
  }

  /// Ends the stream after its client has gone.
  public void close() {
    closed = true;
    catchUp.close();
    watchers.close();
    hub.close(mark);
  }

  private void wake() {
    thread.execute(this::run);
  }

  /// Sends the events that are due, as long as the client is ready. To be called when it has become
  /// ready again.
  @SuppressWarnings("CatchingUnchecked") // after any failure the client must see the stream end
  public void run() {
    if (running) {
      return;
    }
    running = true;
    try {
      while (!closed && watchers.step()) {}
    } catch (RuntimeException broken) {
      fail(broken);
    } finally {
      running = false;
      catchUp.drop();
    }
    watchers.publishLag();
  }

  private void fail(RuntimeException why) {
    close();
    sink.fail(why);
  }
}
