package runner;

import java.io.IOException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/// Suspends the JVMs of a run of Maven at random, as an overloaded machine does. A test that fails
/// then depends on real time.
final class Suspensions {

  private static final long DURATION_MILLIS = 2000;
  private static final long MAX_INTERVAL_MILLIS = 4000;

  private final Process maven;
  private int count;

  Suspensions(Process maven) {
    this.maven = maven;
  }

  /// Lets the JVMs run for a random time, and suspends them once.
  ///
  /// @return whether Maven has ended
  boolean next() throws IOException, InterruptedException {
    long interval = ThreadLocalRandom.current().nextLong(MAX_INTERVAL_MILLIS);
    if (maven.waitFor(interval, TimeUnit.MILLISECONDS)) {
      return true;
    }
    var forks = maven.descendants().toList();
    try {
      Children.signal("STOP", forks);
      count += forks.isEmpty() ? 0 : 1;
      return maven.waitFor(DURATION_MILLIS, TimeUnit.MILLISECONDS);
    } finally {
      Children.signal("CONT", forks);
    }
  }

  int count() {
    return count;
  }
}
