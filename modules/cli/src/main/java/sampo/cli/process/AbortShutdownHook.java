package sampo.cli.process;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Ends a run when the process is told to end, for example by Ctrl+C, and keeps the process until
/// the report of what was measured so far is printed.
public final class AbortShutdownHook implements AutoCloseable {

  private static final long LONGEST_SECONDS = 20;

  private final CountDownLatch printed = new CountDownLatch(1);

  /// @param run the thread that is interrupted to end the run
  public AbortShutdownHook(Thread run) {
    Runtime.getRuntime().addShutdownHook(new Thread(() -> end(run), "early-end"));
  }

  private void end(Thread run) {
    if (printed.getCount() == 0) {
      return;
    }
    run.interrupt();
    try {
      var _ = printed.await(LONGEST_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException nobodyWaits) {
      Thread.currentThread().interrupt();
    }
  }

  /// Lets the process end, because the report is printed.
  @Override
  public void close() {
    printed.countDown();
  }
}
