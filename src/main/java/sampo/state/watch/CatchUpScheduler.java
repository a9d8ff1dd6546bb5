package sampo.state.watch;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import sampo.fairness.Backlog;
import sampo.fairness.FairQueue;
import sampo.fairness.Flow;
import sampo.fairness.Priority;
import sampo.state.mvcc.EventHistory;
import sampo.state.mvcc.Store;

/// Reads old events from the store, for streams whose watchers need revisions that the event log no
/// longer holds.
///
/// At most [WatchLimits#catchUps] streams read or hold the result of a read at the same time, so
/// the memory for it is bounded however many streams are slow. A read has these steps:
///
/// 1. A stream requests it ([CatchUp#request]). It starts at once, or waits for its turn: clients
///    get equal shares, however many streams they have.
/// 2. It runs on a thread of `readers`. The thread of the stream then receives the result.
/// 3. The stream takes the result ([CatchUp#take]), or drops it because its client is not ready
///    ([CatchUp#drop]) and requests it again later. Either way the next read in the queue starts.
///
/// Thread-safe.
final class CatchUpScheduler {

  private final Store store;
  private final WatchLimits limits;
  private final Executor readers;
  private final FairQueue<Runnable> waiting = new FairQueue<>(_ -> {});
  private int running;

  CatchUpScheduler(Store store, WatchLimits limits, Executor readers) {
    this.store = store;
    this.limits = limits;
    this.readers = readers;
  }

  /// The reads of one stream.
  ///
  /// @param thread runs tasks on the thread of the stream
  /// @param completed called on that thread when a result is there
  /// @param failed called on that thread when a read has failed
  CatchUp forStream(
      Flow flow, Executor thread, Runnable completed, Consumer<RuntimeException> failed) {
    return new CatchUp(flow, thread, completed, failed);
  }

  synchronized Backlog backlog() {
    return waiting.backlog(System.nanoTime());
  }

  private void start(Flow flow, Runnable read) {
    synchronized (this) {
      if (running == limits.catchUps()) {
        long bytes = limits.window().bytes();
        var _ =
            waiting.add(read, flow, Priority.BULK, bytes, System.nanoTime(), FairQueue.NO_TIMEOUT);
        return;
      }
      running++;
    }
    execute(read);
  }

  private void startNext() {
    FairQueue.Waiting<Runnable> next;
    synchronized (this) {
      next = waiting.poll(System.nanoTime());
      if (next == null) {
        running--;
        return;
      }
    }
    execute(next.item());
  }

  private void execute(Runnable read) {
    try {
      readers.execute(read);
    } catch (RejectedExecutionException stopping) {
      // The member is shutting down, and its streams with it.
    }
  }

  /// The reads of one stream, one at a time. Only the thread of the stream may call its methods.
  final class CatchUp {

    private final Flow flow;
    private final Executor thread;
    private final Runnable completed;
    private final Consumer<RuntimeException> failed;
    private volatile boolean closed;
    private boolean requested;
    private @Nullable EventHistory result;

    private CatchUp(
        Flow flow, Executor thread, Runnable completed, Consumer<RuntimeException> failed) {
      this.flow = flow;
      this.thread = thread;
      this.completed = completed;
      this.failed = failed;
    }

    /// Whether a read was requested whose result has been neither taken nor dropped.
    boolean isRequested() {
      return requested;
    }

    boolean hasResult() {
      return result != null;
    }

    /// Requests the events of the revisions `from` to `to`, which must be published.
    void request(long from, long to) {
      requested = true;
      start(flow, () -> read(from, to));
    }

    /// The result; null if there is none yet.
    @Nullable EventHistory take() {
      var taken = result;
      drop();
      return taken;
    }

    /// Drops the result, if there is one.
    void drop() {
      if (result != null) {
        result = null;
        requested = false;
        startNext();
      }
    }

    /// Skips the read that waits, because the stream has ended.
    void close() {
      closed = true;
    }

    @SuppressWarnings("CatchingUnchecked") // any failure ends the stream, not the reader thread
    private void read(long from, long to) {
      if (closed) {
        startNext();
        return;
      }
      EventHistory found;
      try {
        found = store.readEvents(from, to, limits.window());
      } catch (RuntimeException why) {
        thread.execute(() -> fail(why));
        return;
      } catch (Error why) {
        thread.execute(() -> fail(new IllegalStateException(why)));
        throw why;
      }
      thread.execute(() -> complete(found));
    }

    private void complete(EventHistory found) {
      result = found;
      completed.run();
    }

    private void fail(RuntimeException why) {
      requested = false;
      startNext();
      failed.accept(why);
    }
  }
}
