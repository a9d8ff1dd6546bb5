package sampo.client;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import sampo.client.recipes.LeaseKeeper;
import sampo.client.requests.ClientRequest;
import sampo.client.requests.HistoryChanges;
import sampo.client.requests.Route;
import sampo.client.transport.ClientThreads;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.etcdserverpb.LeaseGrantRequest;
import sampo.etcd.etcdserverpb.LeaseGrantResponse;
import sampo.etcd.etcdserverpb.LeaseKeepAliveRequest;
import sampo.etcd.etcdserverpb.LeaseRevokeRequest;
import sampo.etcd.etcdserverpb.LeaseRevokeResponse;
import sampo.etcd.etcdserverpb.LeaseTimeToLiveRequest;
import sampo.etcd.etcdserverpb.LeaseTimeToLiveResponse;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.TxnResponse;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.util.threads.Failures;

/// The requests, the clock and the timers of a client's sessions. What follows these stages runs on
/// the threads of the client, and what follows those of [SampoClient] on threads that an
/// application may block.
record InnerClient(
    ClientThreads threads,
    ClientSettings settings,
    Route route,
    ClientCalls calls,
    WatchSteps.Requests watches)
    implements LeaseKeeper.Context {

  /// The members that a renewal can try within its timeout.
  private static final int ATTEMPTS = 3;

  /// The longest delay of one timer. Pekko's scheduler rejects those above 2^31 ticks.
  private static final Duration LONGEST_TIMER = Duration.ofDays(1);

  private static final Duration BACKOFF = Duration.ofSeconds(1);

  CompletionStage<RangeResponse> get(RangeRequest request) {
    return calls.start(settings, route, ClientRequest.of(request));
  }

  CompletionStage<TxnResponse> txn(TxnRequest request) {
    return calls.start(settings, route, ClientRequest.of(request));
  }

  static ClientRequest<LeaseGrantResponse> grant(Duration ttl) {
    boolean isRoundedUp = ttl.getNano() > 0 && ttl.getSeconds() < Long.MAX_VALUE;
    long seconds = ttl.getSeconds() + (isRoundedUp ? 1 : 0);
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
        .thenApply(lease -> {
          var granted = Duration.ofSeconds(lease.getTTL());
          var keeper = new LeaseKeeper(lease.getID(), sent, granted, this);
          if (keeper.remaining().isZero()) {
            throw new ClientException.SessionEnded("the lease was granted too late");
          }
          keeper.start(granted);
          return keeper;
        });
  }

  /// Ends a lease. For one that has ended already, the response is empty.
  CompletionStage<LeaseRevokeResponse> revoke(long lease) {
    return calls
        .start(
            settings, route, ClientRequest.of(LeaseRevokeRequest.newBuilder().setID(lease).build()))
        .exceptionallyCompose(failure ->
            isLeaseGone(failure)
                ? CompletableFuture.completedFuture(LeaseRevokeResponse.getDefaultInstance())
                : CompletableFuture.failedFuture(failure));
  }

  /// Whether a member has rejected a request for good.
  static boolean isRejection(Throwable failure) {
    return Failures.cause(failure) instanceof EtcdException rejected
        && !ClientException.isRetryable(rejected);
  }

  CompletionStage<LeaseTimeToLiveResponse> timeToLive(long lease, boolean keys) {
    var request = LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(keys).build();
    return calls.start(settings, route, ClientRequest.of(request));
  }

  static boolean isLeaseGone(Throwable failure) {
    return Failures.cause(failure) instanceof EtcdException rejected
        && rejected.error() == EtcdError.LEASE_NOT_FOUND;
  }

  @Override
  public CompletionStage<Duration> renew(long lease, Duration atMost) {
    var timeout = Collections.min(List.of(atMost, LONGEST_TIMER));
    var attempt = Collections.min(List.of(settings.attemptTimeout(), timeout.dividedBy(ATTEMPTS)));
    var request = LeaseKeepAliveRequest.newBuilder().setID(lease).build();
    long seen = calls.history().seen().revision();
    return calls
        .start(settings.withTimeouts(timeout, attempt), route, ClientRequest.of(request))
        .thenApply(renewed -> {
          if (renewed.getHeader().getRevision() < seen) {
            checkHistory();
          }
          return Duration.ofSeconds(renewed.getTTL());
        });
  }

  /// Gives [HistoryChanges] a linearizable response. An owner may send nothing but renewals, which
  /// a member that lags serves too.
  private void checkHistory() {
    calls
        .history()
        .readableKey()
        .ifPresent(key -> get(RangeRequest.newBuilder().setKey(key).setCountOnly(true).build()));
  }

  @Override
  public long nanoTime() {
    return threads.time().nanoTime();
  }

  @Override
  public void after(Duration delay, Runnable task) {
    countDown(delay).thenRun(task);
  }

  /// Completes after a time of any length; never if the actor system ends before. Cancelling it
  /// frees the timer.
  CompletableFuture<Void> countDown(Duration time) {
    var over = new CompletableFuture<Void>();
    countDown(time, over);
    return over;
  }

  private void countDown(Duration time, CompletableFuture<Void> over) {
    if (time.compareTo(Duration.ZERO) <= 0) {
      over.complete(null);
      return;
    }
    var step = Collections.min(List.of(time, LONGEST_TIMER));
    try {
      var timer = threads.after(step, () -> countDown(time.minus(step), over));
      over.whenComplete((passed, cancelled) -> timer.cancel());
    } catch (IllegalStateException systemEnded) {
      // The end of the actor system closes the client, which ends all that waits.
    }
  }

  /// Completes with `awaited`, or after the time of a setting, or when the client's threads end.
  CompletableFuture<Void> within(Duration time, CompletionStage<?> awaited) {
    var over = threads.pause(time);
    awaited.whenComplete((value, failure) -> over.complete(null));
    return over;
  }

  /// Completes a stage of the application, on the threads for its callbacks.
  <T> void deliver(CompletableFuture<T> stage, T value, @Nullable Throwable failure) {
    threads.callbacks().execute(() -> ClientThreads.complete(stage, value, failure));
  }

  /// Completes after the time between two attempts of a request.
  CompletionStage<Void> pause() {
    return threads.pause(settings.retryPause());
  }

  /// Completes after the time between two attempts of something that the members have rejected.
  CompletableFuture<Void> backOff() {
    return threads.pause(BACKOFF);
  }

  /// As [WatchSteps#firstChange].
  CompletableFuture<WatchUpdate> awaitChange(WatchCreateRequest request) {
    return WatchSteps.firstChange(request, watches);
  }
}
