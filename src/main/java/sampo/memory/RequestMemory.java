package sampo.memory;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/// The memory for requests that arrive in several parts ([Uploads]). Thread-safe.
///
/// A client can send the first bytes of a request at any time, so these have a limit of their own.
/// For the rest of a large request it needs a claim on [#budget], which it holds until the request
/// is answered. A slow request that has yielded its claim counts as first bytes again.
public final class RequestMemory {

  /// The part of the limit of first bytes above which clients are told to send fewer. The rest is
  /// for the bytes that are on their way by then.
  private static final double CROWDED = 0.25;

  /// The part of that limit that slow requests may fill.
  private static final double FOR_SLOW = 0.5;

  /// The part of that limit that connections with many first bytes may fill.
  private static final double FOR_HEAVY = 0.75;

  private final MemoryBudget budget;
  private final long maxFirstBytes;
  private final Duration timeout;
  private final AtomicLong firstBytes = new AtomicLong();
  private final AtomicLong served = new AtomicLong();

  /// @param budget the memory for large requests
  /// @param maxFirstBytes the most bytes of unfinished requests that have no claim on the budget
  /// @param timeout how long a gRPC request may make no progress, without the time that it waits
  ///   for memory
  public RequestMemory(MemoryBudget budget, long maxFirstBytes, Duration timeout) {
    this.budget = budget;
    this.maxFirstBytes = maxFirstBytes;
    this.timeout = timeout;
  }

  /// Memory for tests: enough for some large requests.
  public static RequestMemory defaults() {
    return new RequestMemory(new MemoryBudget(() -> 64L << 20), 64L << 20, Duration.ofSeconds(10));
  }

  public MemoryBudget budget() {
    return budget;
  }

  public Duration timeout() {
    return timeout;
  }

  /// The bytes of unfinished requests that have no claim on the budget.
  public long firstBytes() {
    return firstBytes.get();
  }

  /// Counts first bytes until [#giveBack].
  ///
  /// @param isLight whether their connection holds few
  /// @return whether there was enough memory; if not, the caller returns it as soon as it can
  boolean take(long bytes, boolean isLight) {
    return firstBytes.addAndGet(bytes) <= maxFirstBytes * (isLight ? 1 : FOR_HEAVY);
  }

  /// Counts the bytes of a slow request until [#giveBack], if there is room for them.
  boolean reserve(long bytes) {
    boolean fits = firstBytes.addAndGet(bytes) <= maxFirstBytes * FOR_SLOW;
    if (!fits) {
      giveBack(bytes);
    }
    return fits;
  }

  void giveBack(long bytes) {
    firstBytes.addAndGet(-bytes);
  }

  /// Counts requests that needed no claim while they are served; negative when they have been.
  void countServed(long bytes) {
    served.addAndGet(bytes);
  }

  /// Whether clients should send fewer bytes without a claim, if this many more arrive.
  boolean isCrowded(long more) {
    return firstBytes.get() + served.get() + more > maxFirstBytes * CROWDED;
  }

  /// Whether other connections need what a request that does not arrive holds.
  boolean isScarce() {
    return budget.isContended() || isCrowded(0);
  }
}
