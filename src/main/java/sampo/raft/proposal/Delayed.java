package sampo.raft.proposal;

import java.util.concurrent.CompletableFuture;

/// A future response that knows how long the store did not work on it, because it waited for memory
/// or for its turn at a thread.
///
/// @param <R> the response
public class Delayed<R> extends CompletableFuture<R> {

  private long delayNanos;

  public final long delayNanos() {
    return delayNanos;
  }

  /// Counts a wait that has ended. One thread at a time calls it, before the response is completed
  /// or by the thread that cancels it.
  public final void addDelay(long nanos) {
    delayNanos += nanos;
  }
}
