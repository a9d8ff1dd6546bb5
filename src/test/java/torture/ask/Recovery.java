package torture.ask;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/// Checks liveness: it waits for conditions that must hold soon after a fault has ended.
final class Recovery {

  private static final Duration POLL = Duration.ofMillis(100);

  /// A condition, which is not met while one of its calls fails.
  interface Condition {

    /// @return the reason why it is not met
    Optional<String> obstacle() throws InterruptedException, ExecutionException;
  }

  /// Calls that must succeed in the end.
  interface Calls {
    void run() throws InterruptedException, ExecutionException;
  }

  private final Duration timeout;
  private final Consumer<String> violations;
  private boolean hasFailed;

  /// @param timeout for each condition
  Recovery(Duration timeout, Consumer<String> violations) {
    this.timeout = timeout;
    this.violations = violations;
  }

  /// After one condition has failed, further ones are skipped: they would fail for the same cause.
  void await(Condition condition) throws InterruptedException {
    if (hasFailed) {
      return;
    }
    long end = System.nanoTime() + timeout.toNanos();
    for (var found = obstacle(condition); found.isPresent(); found = obstacle(condition)) {
      if (System.nanoTime() - end > 0) {
        hasFailed = true;
        violations.accept("after %d s, %s".formatted(timeout.toSeconds(), found.get()));
        return;
      }
      LockSupport.parkNanos(POLL.toNanos());
    }
  }

  void retry(Calls calls) throws InterruptedException {
    await(() -> {
      calls.run();
      return Optional.empty();
    });
  }

  private static Optional<String> obstacle(Condition condition) throws InterruptedException {
    try {
      return condition.obstacle();
    } catch (ExecutionException failure) {
      return Optional.of("a call still fails: " + failure.getCause());
    }
  }
}
