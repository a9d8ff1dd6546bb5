package sampo.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// Keeps a lease alive, and knows until when it certainly lives. Thread-safe.
///
/// 1. A renewal extends the time from the moment at which the client *sent* it, because the member
///    has renewed the lease later than that.
/// 2. A tenth of this time is kept back. It covers clocks that run at different rates, and is the
///    time in which the owner can stop its work.
/// 3. A renewal follows a third of the time to live after the last one, as in etcd's Go client. A
///    renewal that fails is soon repeated.
/// 4. When the time has passed on the local clock, the lease counts as ended. A later answer does
///    not change that: the process may have been suspended, and another owner may exist.
final class LeaseKeeper {

  static final int KEPT_BACK = 10;
  private static final int RENEWALS = 3;

  /// The surroundings of a lease.
  interface Context {

    /// A clock like [System#nanoTime].
    long nanoTime();

    /// Runs a task once.
    void after(Duration delay, Runnable task);

    /// Renews the lease.
    ///
    /// @return the new time to live; zero if the lease does not exist any more
    CompletionStage<Duration> renew(long lease, Duration timeout);
  }

  private final long lease;
  private final Context context;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  /// The end of the time for which the lease certainly lives, in [Context#nanoTime] units.
  private volatile long until;

  /// @param sentNanos the time before the grant was sent
  /// @param ttl the granted time to live
  LeaseKeeper(long lease, long sentNanos, Duration ttl, Context context) {
    this.lease = lease;
    this.context = context;
    this.until = end(sentNanos, ttl);
  }

  private static long end(long sentNanos, Duration ttl) {
    return sentNanos + ttl.minus(ttl.dividedBy(KEPT_BACK)).toNanos();
  }

  /// The id of the lease.
  long lease() {
    return lease;
  }

  /// Starts to renew the lease.
  void start(Duration ttl) {
    awaitEnd();
    context.after(ttl.dividedBy(RENEWALS), () -> renew(ttl));
  }

  /// The time for which the lease certainly lives; zero if it has ended.
  Duration remaining() {
    long left = until - context.nanoTime();
    if (left <= 0) {
      ended.complete(null);
    }
    return ended.isDone() ? Duration.ZERO : Duration.ofNanos(left);
  }

  /// Completes when the lease has ended, or could have.
  CompletableFuture<Void> ended() {
    return ended;
  }

  /// Ends the lease for its owner, who revokes it.
  void end() {
    ended.complete(null);
  }

  private void awaitEnd() {
    var left = remaining();
    if (left.compareTo(Duration.ZERO) > 0) {
      context.after(left, this::awaitEnd);
    }
  }

  private void renew(Duration ttl) {
    if (remaining().compareTo(Duration.ZERO) <= 0) {
      return;
    }
    long sent = context.nanoTime();
    var unused =
        context
            .renew(lease, ttl.dividedBy(RENEWALS))
            .whenComplete(
                (renewed, failure) -> {
                  if (failure == null) {
                    renewed(sent, renewed);
                  } else {
                    context.after(ttl.dividedBy(KEPT_BACK * RENEWALS), () -> renew(ttl));
                  }
                });
  }

  private void renewed(long sentNanos, Duration ttl) {
    if (ttl.isZero()) {
      ended.complete(null);
    } else if (remaining().compareTo(Duration.ZERO) > 0) {
      until = end(sentNanos, ttl);
      context.after(ttl.dividedBy(RENEWALS), () -> renew(ttl));
    }
  }
}
