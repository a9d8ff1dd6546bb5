package sampo.client;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import sampo.client.recipes.LeaseKeeper;
import sampo.client.requests.ClientRequest;
import sampo.client.requests.Route;
import sampo.client.requests.Turn;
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

  private static final Duration BACKOFF = Duration.ofSeconds(1);

  CompletionStage<RangeResponse> get(RangeRequest request) {
    return calls.startForSession(settings, route, ClientRequest.of(request), Turn.AWAITED);
  }

  CompletionStage<TxnResponse> txn(TxnRequest request) {
    return calls.startForSession(settings, route, ClientRequest.of(request), Turn.AWAITED);
  }

  /// Sends a rare request of a session, which does not wait for those of a busy application.
  <R> CompletionStage<R> sendNow(ClientRequest<R> request) {
    return calls.startForSession(settings, route, request, Turn.SKIPPED);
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
    if (calls.isClosed()) {
      return CompletableFuture.failedFuture(new ClientException.Closed());
    }
    long sent = nanoTime();
    return calls
        .startForSession(settings, route, grant(ttl), Turn.AWAITED)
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
        .startForSession(
            settings,
            route,
            ClientRequest.of(LeaseRevokeRequest.newBuilder().setID(lease).build()),
            Turn.AWAITED)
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
    return calls.startForSession(settings, route, ClientRequest.of(request), Turn.AWAITED);
  }

  static boolean isLeaseGone(Throwable failure) {
    return Failures.cause(failure) instanceof EtcdException rejected
        && rejected.error() == EtcdError.LEASE_NOT_FOUND;
  }

  @Override
  public CompletionStage<Duration> renew(long lease, Duration atMost) {
    var timeout = Collections.min(List.of(atMost, ClientThreads.LONGEST_TIMER));
    var attempt = Collections.min(List.of(settings.attemptTimeout(), timeout.dividedBy(ATTEMPTS)));
    var request = LeaseKeepAliveRequest.newBuilder().setID(lease).build();
    long seen = calls.history().seen().revision();
    return calls
        .startForSession(
            settings.withTimeouts(timeout, attempt), route, ClientRequest.of(request), Turn.SKIPPED)
        .thenApply(renewed -> {
          if (renewed.getHeader().getRevision() < seen) {
            checkHistory();
          }
          return Duration.ofSeconds(renewed.getTTL());
        });
  }

  /// Gives [sampo.client.requests.HistoryChanges] a linearizable response. An owner may send
  /// nothing but renewals, which a member that lags serves too.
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

  /// As [ClientThreads#countDown].
  CompletableFuture<Void> countDown(Duration time) {
    return threads.countDown(time);
  }

  /// Completes with `awaited`, or after the time of a setting, or when the client's threads end.
  CompletableFuture<Void> within(Duration time, CompletionStage<?> awaited) {
    var over = threads.pause(time);
    awaited.whenComplete((value, failure) -> over.complete(null));
    return over;
  }

  /// The longest wait for a release. The rest of the timeout is left for closing the client.
  Duration longestRelease() {
    return settings.timeout().multipliedBy(9).dividedBy(10);
  }

  /// Completes with a release, a resignation or a revocation, or at the
  /// [sampo.client.recipes.ReleaseDeadline]. The client goes on trying after that.
  CompletableFuture<Void> awaitRelease(CompletableFuture<?> released) {
    if (released.isDone()) {
      return CompletableFuture.completedFuture(null);
    }
    var deadline = calls.releaseDeadline();
    var left = deadline.begin(nanoTime(), longestRelease());
    if (left.isZero()) {
      return CompletableFuture.completedFuture(null);
    }
    var over = threads.pause(left);
    released.whenComplete((done, failure) -> {
      // The response may have come before the wait began, or no request was needed.
      if (!over.isDone() && route.next(Set.of()) != null) {
        deadline.reset();
      }
      over.complete(null);
    });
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
