package sampo.raft.proposal;

import java.util.concurrent.Executor;
import java.util.function.Supplier;
import sampo.etcd.EtcdException;

/// A read that runs once the store has applied every entry that was committed before the read
/// began.
///
/// @param <R> the result
public final class DeferredRead<R> extends Pending<R> implements Runnable {

  private final Supplier<R> read;
  private final Executor reader;

  /// @param read reads the newest state; it may raise [PostponedRead]
  /// @param reader runs the read; it may reject it with an [EtcdException]
  public DeferredRead(Supplier<R> read, Executor reader) {
    this.read = read;
    this.reader = reader;
  }

  /// Hands the read to its executor, unless the client no longer waits.
  public void serve() {
    if (isDone()) {
      return;
    }
    try {
      reader.execute(this);
    } catch (EtcdException refused) {
      completeExceptionally(refused);
    }
  }

  /// Reads and completes, unless the client no longer waits. The executor calls it.
  @Override
  @SuppressWarnings("CatchingUnchecked") // the client must get any failure
  public void run() {
    if (isDone()) {
      return;
    }
    served(0, System.nanoTime());
    try {
      complete(read.get());
    } catch (PostponedRead later) {
      later.resume(this);
    } catch (EtcdException refused) {
      completeExceptionally(refused);
    } catch (RuntimeException | Error broken) {
      completeExceptionally(broken);
    }
  }
}
