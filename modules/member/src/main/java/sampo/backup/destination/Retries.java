package sampo.backup.destination;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import org.slf4j.LoggerFactory;
import sampo.backup.destination.AccessFailure.Kind;
import sampo.util.DoublingBackoff;

/// The backoff of one step of a long transfer, which is worth waiting for a store that is
/// unavailable. The first retry is immediate, because a broken connection is the usual cause.
final class Retries {

  /// The retries end this many timeouts after the first failure: 10 minutes.
  private static final int TIMEOUTS_OF_THE_PERIOD = 40;

  private static final int TIMEOUTS_BETWEEN_WARNINGS = 2;

  private final long timeout;
  private final DoublingBackoff intervals;
  private long backoff;
  private long firstFailure;
  private long nextWarning;

  /// @param timeout of a socket. The backoff grows from a thirtieth of it to half of it
  Retries(Duration timeout) {
    this.timeout = timeout.toNanos();
    this.intervals = new DoublingBackoff(this.timeout / 30, this.timeout / 2);
  }

  /// Waits until the next attempt is due, if the failure may pass.
  ///
  /// @throws IOException the failure, if it needs an operator or has lasted for the whole period
  void awaitAfter(IOException failure) throws IOException {
    if (!(failure instanceof AccessFailure access && access.kind() == Kind.UNAVAILABLE)) {
      throw failure;
    }
    long now = System.nanoTime();
    if (backoff == 0) {
      firstFailure = now;
      backoff = intervals.first();
      return;
    }
    long waited = now - firstFailure;
    long left = TIMEOUTS_OF_THE_PERIOD * timeout - waited;
    if (left <= 0) {
      throw failure;
    }
    if (waited >= nextWarning) {
      nextWarning = waited + TIMEOUTS_BETWEEN_WARNINGS * timeout;
      LoggerFactory.getLogger(Retries.class)
          .warn("retrying for {} s more: {}", left / 1_000_000_000, failure.getMessage());
    }
    try {
      Thread.sleep(Duration.ofNanos(backoff));
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException(failure.getMessage());
    }
    backoff = intervals.after(backoff);
  }
}
