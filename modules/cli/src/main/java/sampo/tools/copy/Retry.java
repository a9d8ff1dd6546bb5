package sampo.tools.copy;

import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import sampo.net.RetryPolicy;
import sampo.util.DoublingBackoff;

/// The backoff and the deadline of one operation that the import retries.
final class Retry {

  private static final long TIMEOUT = Duration.ofMinutes(1).toNanos();
  private static final DoublingBackoff BACKOFF =
      new DoublingBackoff(Duration.ofMillis(50).toNanos(), Duration.ofSeconds(2).toNanos());

  private final long start = System.nanoTime();
  private long backoff = BACKOFF.first();

  /// Waits for the next attempt after a failure, or returns false if there is none.
  boolean backOff(Status failure) {
    if (!RetryPolicy.IMPORT.isRetryable(failure) || System.nanoTime() - start > TIMEOUT) {
      return false;
    }
    LockSupport.parkNanos(backoff);
    backoff = BACKOFF.after(backoff);
    return true;
  }
}
