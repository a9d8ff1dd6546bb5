package sampo.util.threads;

import com.google.common.util.concurrent.Uninterruptibles;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Blocks until a stage has completed in any way, and runs no other code meanwhile.
///
/// `CompletableFuture.join` and `get` do: in a `ForkJoinPool` they run queued tasks, and anywhere
/// the dependents of the future. Those would run with the locks of the thread that waits.
public final class Waits {

  private Waits() {}

  /// An interrupt does not end the wait, and stays set.
  public static void uninterruptibly(CompletionStage<?> stage) {
    Uninterruptibles.awaitUninterruptibly(latchOf(stage));
  }

  public static void interruptibly(CompletionStage<?> stage) throws InterruptedException {
    latchOf(stage).await();
  }

  /// @return false if the time is over, in real time
  public static boolean interruptibly(CompletionStage<?> stage, Duration atMost)
      throws InterruptedException {
    return latchOf(stage).await(atMost.toNanos(), TimeUnit.NANOSECONDS);
  }

  private static CountDownLatch latchOf(CompletionStage<?> stage) {
    var done = new CountDownLatch(1);
    stage.whenComplete((value, failure) -> done.countDown());
    return done;
  }
}
