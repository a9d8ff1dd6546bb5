package sampo.client.recipes;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import sampo.util.threads.Failures;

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
public final class LeaseKeeper {

  public static final int KEPT_BACK = 10;
  private static final int RENEWALS = 3;

  /// The surroundings of a lease.
  public interface Context {

    /// A clock like [System#nanoTime].
    long nanoTime();

    /// Runs a task once.
    void after(Duration delay, Runnable task);

    /// Renews the lease.
    ///
    /// @return the new time to live; zero if the lease does not exist any more
    CompletionStage<Duration> renew(long lease, Duration timeout);
  }

  /// The reason why a lease has ended.
  ///
  /// @param isLoss false if its owner has ended it
  public record End(String reason, boolean isLoss) {
    public static final End GONE = new End("its lease has expired or was revoked", true);
  }

  private final long lease;
  private final Context context;
  private final CompletableFuture<End> ended = new CompletableFuture<>();

  /// The end of the time for which the lease certainly lives, in [Context#nanoTime] units.
  private volatile long until;

  /// The failure of the last renewal; null if that has succeeded.
  private volatile @Nullable Throwable lastFailure;

  /// @param sentNanos the time before the grant was sent
  /// @param ttl the granted time to live
  public LeaseKeeper(long lease, long sentNanos, Duration ttl, Context context) {
    this.lease = lease;
    this.context = context;
    this.until = endOf(sentNanos, ttl);
  }

  private static long endOf(long sentNanos, Duration ttl) {
    return sentNanos + ttl.minus(ttl.dividedBy(KEPT_BACK)).toNanos();
  }

  /// The id of the lease.
  public long lease() {
    return lease;
  }

  /// Starts to renew the lease. A grant may have waited for the end of an outage, so the first
  /// renewal is due a third of the time to live after the grant was *sent*.
  public void start(Duration ttl) {
    awaitEnd();
    var age = ttl.minus(ttl.dividedBy(KEPT_BACK)).minus(remaining());
    var delay = ttl.dividedBy(RENEWALS).minus(age);
    context.after(delay.isNegative() ? Duration.ZERO : delay, () -> renew(ttl));
  }

  /// The time for which the lease certainly lives; zero if it has ended.
  public Duration remaining() {
    long left = until - context.nanoTime();
    if (left <= 0 && !ended.isDone()) {
      var failure = lastFailure;
      var why =
          failure == null
              ? "no member has responded, or this process was suspended"
              : Failures.cause(failure).getMessage();
      ended.complete(new End("its lease was not renewed in time: " + why, true));
    }
    return ended.isDone() ? Duration.ZERO : Duration.ofNanos(left);
  }

  /// Completes when the lease has ended, or could have.
  public CompletableFuture<End> ended() {
    return ended;
  }

  /// Ends the lease for its owner, who revokes it.
  public void end() {
    end(new End("it was closed", false));
  }

  /// Ends the lease, unless it has ended.
  public void end(End end) {
    ended.complete(end);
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
            .whenComplete((renewed, failure) -> {
              lastFailure = failure;
              if (failure == null) {
                renewed(sent, renewed);
              } else {
                context.after(ttl.dividedBy(KEPT_BACK * RENEWALS), () -> renew(ttl));
              }
            });
  }

  private void renewed(long sentNanos, Duration ttl) {
    if (ttl.isZero()) {
      end(End.GONE);
    } else if (remaining().compareTo(Duration.ZERO) > 0) {
      until = endOf(sentNanos, ttl);
      context.after(ttl.dividedBy(RENEWALS), () -> renew(ttl));
    }
  }
}
