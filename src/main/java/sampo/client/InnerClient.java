package sampo.client;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import sampo.client.transport.ClientThreads;
import sampo.etcd.etcdserverpb.LeaseGrantRequest;
import sampo.etcd.etcdserverpb.LeaseGrantResponse;
import sampo.etcd.etcdserverpb.LeaseKeepAliveRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.TxnResponse;
import sampo.etcd.etcdserverpb.WatchCreateRequest;

/// The requests, the clock and the timers of a client's sessions. What follows these stages runs on
/// the threads of the client, and what follows those of [SampoClient] on threads that an
/// application may block.
record InnerClient(
    ClientThreads threads,
    ClientSettings settings,
    ClientCall.Route route,
    ClientCalls calls,
    WatchSteps.Requests watches)
    implements LeaseKeeper.Context {

  /// The members that a renewal can try within its timeout.
  private static final int ATTEMPTS = 3;

  CompletionStage<RangeResponse> get(RangeRequest request) {
    return calls.start(settings, route, ClientRequest.of(request));
  }

  CompletionStage<TxnResponse> txn(TxnRequest request) {
    return calls.start(settings, route, ClientRequest.of(request));
  }

  static ClientRequest<LeaseGrantResponse> grant(Duration ttl) {
    long seconds = ttl.plusSeconds(1).minusNanos(1).toSeconds();
    return ClientRequest.of(LeaseGrantRequest.newBuilder().setTTL(seconds).build());
  }

  /// Grants a lease and keeps it alive.
  ///
  /// @return fails as a write does, and with [ClientException.SessionEnded] if the answer came too
  ///   late
  CompletionStage<LeaseKeeper> openLease(Duration ttl) {
    long sent = nanoTime();
    return calls
        .start(settings, route, grant(ttl))
        .thenApply(
            lease -> {
              var granted = Duration.ofSeconds(lease.getTTL());
              var keeper = new LeaseKeeper(lease.getID(), sent, granted, this);
              if (keeper.remaining().isZero()) {
                throw new ClientException.SessionEnded("the lease was granted too late");
              }
              keeper.start(granted);
              return keeper;
            });
  }

  @Override
  public CompletionStage<Duration> renew(long lease, Duration timeout) {
    var attempt = Collections.min(List.of(settings.attemptTimeout(), timeout.dividedBy(ATTEMPTS)));
    var request = LeaseKeepAliveRequest.newBuilder().setID(lease).build();
    return calls
        .start(settings.withTimeouts(timeout, attempt), route, ClientRequest.of(request))
        .thenApply(renewed -> Duration.ofSeconds(renewed.getTTL()));
  }

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }

  @Override
  public void after(Duration delay, Runnable task) {
    var unused = threads.after(delay, task);
  }

  /// Completes after the time between two attempts of a request.
  CompletionStage<Void> pause() {
    return threads.pause(settings.retryPause());
  }

  /// Completes when a watch has an event or was compacted, or soon after `goesOn` has become false.
  ///
  /// @param request has a start revision
  CompletionStage<?> awaitChange(WatchCreateRequest request, BooleanSupplier goesOn) {
    return WatchSteps.first(
        request,
        update ->
            !goesOn.getAsBoolean()
                || !(update instanceof WatchUpdate.Progress
                    || update instanceof WatchUpdate.Interrupted),
        watches);
  }
}
