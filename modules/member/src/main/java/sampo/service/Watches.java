package sampo.service;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchRequest;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.memory.ClientMemory;
import sampo.monitoring.insight.Trace;
import sampo.service.request.Caller;
import sampo.service.request.Headers;
import sampo.service.request.MemberContext;
import sampo.service.request.RaftRequests;
import sampo.service.request.RequestListener;
import sampo.service.request.ResponseStream;
import sampo.state.watch.Hub;
import sampo.state.watch.ResponseSink;
import sampo.state.watch.WatchStream;
import sampo.util.threads.Worker;
import sampo.util.time.Time;

/// etcd's Watch service (https://etcd.io/docs/latest/learning/api/#watch-api) without a transport.
///
/// [WatchStream] implements the watchers of one stream. This class connects it to the client:
/// permissions, flow control, and the timer for progress notifications.
public final class Watches implements AutoCloseable {

  /// The shortest interval of progress notifications, as in etcd.
  public static final Duration MIN_PROGRESS_INTERVAL = Duration.ofMillis(100);

  /// Each stream adds a random part of its interval, up to this fraction, so that not all streams
  /// send their notifications at the same time.
  private static final double JITTER = 0.1;

  private final MemberContext member;
  private final RaftRequests raftRequests;
  private final Hub hub;
  private final Headers headers;
  private final Duration progressInterval;
  private final Worker timer;

  /// @param progressInterval the time without events after which a watcher with progress_notify
  ///   gets a notification (etcd's `--watch-progress-notify-interval`)
  public Watches(
      MemberContext member, RaftRequests raftRequests, Hub hub, Duration progressInterval) {
    if (progressInterval.compareTo(MIN_PROGRESS_INTERVAL) < 0) {
      throw new IllegalArgumentException("progress interval of " + progressInterval);
    }
    this.member = member;
    this.raftRequests = raftRequests;
    this.hub = hub;
    this.headers = new Headers(member);
    this.progressInterval = progressInterval;
    this.timer = Worker.start("watch-progress", member.time());
    member.permissions().onChange(hub::permissionsChanged);
  }

  /// Opens a stream of watchers. The permission to read the keys of a watcher is checked when the
  /// watcher is created, and again when users or roles have changed. A watcher that they no longer
  /// permit is canceled, and is not sent any event from after the change.
  public RequestListener<WatchRequest> open(ResponseStream<WatchResponse> client, Caller caller) {
    return new Call(client, caller);
  }

  /// Returns the next events of a watcher. The member keeps nothing for the watcher between two
  /// calls, so the client chooses the speed.
  ///
  /// Completes with the first of
  /// - events of whole revisions, where the revision of the header is the last one whose events are
  ///   included or do not exist,
  /// - a response without events after `wait`, whose header says the same,
  /// - a response with the compact revision, if the start revision is compacted.
  ///
  /// The next call starts after the revision of the header. Fails with NO_LEADER while this member
  /// knows no leader, and as a watch is canceled.
  ///
  /// @param request etcd's request; without a start revision, only later events count
  /// @param wait the time to wait for events
  public CompletableFuture<WatchResponse> next(
      WatchCreateRequest request, Duration wait, Caller caller) {
    if (!member.memory().takeLasting(ClientMemory.CALL_BYTES, caller.address())) {
      member.memory().giveBackLasting(ClientMemory.CALL_BYTES, caller.address());
      return CompletableFuture.failedFuture(EtcdError.TOO_MANY_REQUESTS.exception());
    }
    var poll = new EventPoll(member, headers, hub, caller);
    var end = timer.every("the end of a poll", wait, () -> caller.thread().execute(poll::end));
    caller.thread().execute(() -> onceCaughtUp(caller, () -> poll.start(request)));
    return poll.answer()
        .whenComplete((_, _) -> {
          end.cancel();
          member.memory().giveBackLasting(ClientMemory.CALL_BYTES, caller.address());
        });
  }

  /// Runs a step on the caller's thread. If the caller has a token that this member does not know
  /// yet, first waits until the member has applied the log.
  private void onceCaughtUp(Caller caller, Runnable step) {
    if (member.permissions().isAhead(caller, member.views())) {
      var _ = raftRequests.confirm().whenComplete((_, _) -> caller.thread().execute(step));
    } else {
      step.run();
    }
  }

  @Override
  public void close() {
    timer.close();
  }

  /// One call of Watch. The next request is read only while the connection accepts responses.
  private final class Call implements RequestListener<WatchRequest>, ResponseSink {
    private final ResponseStream<WatchResponse> client;
    private final WatchStream stream;
    private final Caller caller;
    private final Time.Timer ticks;
    private boolean owesPull;
    private boolean gone;

    Call(ResponseStream<WatchResponse> client, Caller caller) {
      this.client = client;
      this.caller = caller;
      var rights = new ReadRights(member.permissions(), caller);
      this.stream =
          new WatchStream(
              hub,
              this,
              headers::at,
              rights,
              caller.thread(),
              Trace.Client.of(caller.address(), "").toString(),
              caller.flow(member.permissions()));
      double jitter = 1 + JITTER * ThreadLocalRandom.current().nextDouble();
      var interval = Duration.ofNanos((long) (progressInterval.toNanos() * jitter));
      this.ticks =
          timer.every(
              "a progress notification", interval, () -> caller.thread().execute(stream::tick));
    }

    @Override
    public void next(WatchRequest request) {
      onceCaughtUp(caller, () -> handle(request));
    }

    private void handle(WatchRequest request) {
      if (gone) {
        return;
      }
      stream.request(request);
      owesPull = true;
      pullIfReady();
    }

    /// The stream remains open: a client may half-close it and still receive events.
    @Override
    public void halfClosed() {}

    @Override
    public void ready() {
      pullIfReady();
      stream.run();
    }

    @Override
    public void gone() {
      gone = true;
      ticks.cancel();
      stream.close();
    }

    @Override
    public boolean gainsFromReopening() {
      return !(member.hasLeader() && member.withdrawal().appliesEntries()) && stream.isResumable();
    }

    private void pullIfReady() {
      if (owesPull && client.isReady()) {
        owesPull = false;
        client.pull();
      }
    }

    @Override
    public boolean isReady() {
      return client.isReady();
    }

    @Override
    public void send(WatchResponse response) {
      client.send(response);
    }

    @Override
    public void fail(RuntimeException why) {
      ticks.cancel();
      client.fail(why);
    }
  }
}
