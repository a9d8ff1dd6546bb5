package sampo.client;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletionStage;
import sampo.api.ask.WatchPoll;
import sampo.client.requests.ClientRequest;
import sampo.client.requests.Route;
import sampo.client.transport.ClientThreads;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchResponse;

/// The requests of all watches of a client. Their timeout is that of three attempts.
final class WatchRequests implements WatchSteps.Requests {

  private static final int ATTEMPTS = 3;

  private final long watch;

  /// A request that is sent again at the end of the watch may begin another stream.
  private volatile boolean isClosed;

  private final ClientThreads threads;
  private final ClientSettings settings;
  private final ClientSettings patient;
  private final Route route;
  private final ClientCalls calls;
  private final int maxBytes;

  /// The time that a member waits for events. It answers well within the timeout of an attempt.
  private final Duration maxWait;

  WatchRequests(ClientThreads threads, ClientSettings settings, Route route, ClientCalls calls) {
    this(0, threads, settings, route, calls);
  }

  private WatchRequests(
      long watch, ClientThreads threads, ClientSettings settings, Route route, ClientCalls calls) {
    this.watch = watch;
    this.threads = threads;
    this.settings = settings;
    this.patient = settings.withTimeout(settings.attemptTimeout().multipliedBy(ATTEMPTS));
    this.route = route;
    this.calls = calls;
    this.maxBytes = calls.maxBytes();
    this.maxWait =
        Collections.min(List.of(settings.attemptTimeout().dividedBy(2), WatchPoll.MAX_WAIT));
  }

  @Override
  public CompletionStage<RangeResponse> range(RangeRequest request) {
    // After an interruption, the news of a lost lock waits for the read of the newest revision.
    return request.getKeysOnly()
        ? calls.startWithoutWait(patient, route, ClientRequest.of(request))
        : calls.start(patient, route, ClientRequest.of(request));
  }

  @Override
  public CompletionStage<WatchResponse> events(WatchCreateRequest request, int received) {
    var numbered = request.toBuilder().setWatchId(watch).build();
    var poll = new WatchPoll(numbered, received, maxWait, maxBytes);
    return calls
        .start(patient, route, ClientRequest.of(poll))
        .whenComplete((events, failure) -> {
          if (isClosed) {
            route.endWatch(watch);
          }
        });
  }

  @Override
  public long historyChanges() {
    return calls.history().seen().changes();
  }

  @Override
  public boolean checksClusterId() {
    return calls.history().checksClusterId();
  }

  @Override
  public WatchSteps.Requests open() {
    return new WatchRequests(calls.nextWatch(), threads, settings, route, calls);
  }

  @Override
  public void close() {
    isClosed = true;
    route.endWatch(watch);
  }

  @Override
  public CompletionStage<?> pause() {
    return threads.pause(maxWait);
  }
}
