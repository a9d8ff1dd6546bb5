package sampo.tools.copy;

import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import sampo.client.LostConnection;
import sampo.etcd.EtcdError;

/// The retry policy of the import, and the state of one operation that is retried.
final class Retry {

  private static final long TIMEOUT = Duration.ofMinutes(1).toNanos();
  private static final long MIN_BACKOFF = Duration.ofMillis(50).toNanos();
  private static final long MAX_BACKOFF = Duration.ofSeconds(2).toNanos();

  private final long start = System.nanoTime();
  private long backoff = MIN_BACKOFF;

  /// Whether a later attempt can succeed. An expired token is replaced by the next call.
  static boolean isRetryable(Status status) {
    return LostConnection.isUnavailable(status)
        || status.getCode() == Status.Code.DEADLINE_EXCEEDED
        || status.getCode() == Status.Code.UNAUTHENTICATED
        || EtcdError.TOO_MANY_REQUESTS.text().equals(status.getDescription());
  }

  /// Waits for the next attempt after a failure, or returns false if there is none.
  boolean backOff(Status failure) {
    if (!isRetryable(failure) || System.nanoTime() - start > TIMEOUT) {
      return false;
    }
    LockSupport.parkNanos(backoff);
    backoff = Math.min(2 * backoff, MAX_BACKOFF);
    return true;
  }
}
