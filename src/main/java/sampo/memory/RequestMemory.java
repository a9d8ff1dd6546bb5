package sampo.memory;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

/// The memory for requests that arrive in several parts. Thread-safe.
///
/// A client can send the first part of a request at any time, so the number of requests whose end
/// is missing is limited. For the rest of a large one it needs a claim on [#budget], which it holds
/// until the request is answered.
public final class RequestMemory {

  private final MemoryBudget budget;
  private final int maxUnfinished;
  private final Duration timeout;
  private final AtomicInteger unfinished = new AtomicInteger();

  /// @param budget the memory for large requests
  /// @param maxUnfinished the most requests whose end has not arrived
  /// @param timeout how long a request may pause, or take to arrive while memory is scarce, without
  ///   the time that it waits for memory
  public RequestMemory(MemoryBudget budget, int maxUnfinished, Duration timeout) {
    this.budget = budget;
    this.maxUnfinished = maxUnfinished;
    this.timeout = timeout;
  }

  /// Memory for tests: enough for some large requests.
  public static RequestMemory defaults() {
    return new RequestMemory(new MemoryBudget(() -> 64L << 20), 1000, Duration.ofSeconds(10));
  }

  public MemoryBudget budget() {
    return budget;
  }

  public Duration timeout() {
    return timeout;
  }

  /// Counts a request whose end has not arrived.
  ///
  /// @param isLight whether its connection has few calls; the last quarter is kept for these
  /// @return false if there are too many, and this one must be rejected
  public boolean begin(boolean isLight) {
    if (unfinished.incrementAndGet() <= maxUnfinished - (isLight ? 0 : maxUnfinished / 4)) {
      return true;
    }
    unfinished.decrementAndGet();
    return false;
  }

  /// The request has arrived or has been given up. To be called once after each successful
  /// [#begin].
  public void end() {
    unfinished.decrementAndGet();
  }

  /// Whether other connections need what a request that does not arrive holds.
  public boolean isScarce() {
    return budget.isContended() || unfinished.get() > maxUnfinished / 2;
  }

  /// The number of requests whose end has not arrived.
  public int unfinished() {
    return unfinished.get();
  }
}
