package sampo.service.request;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.fairness.Priority;
import sampo.memory.MemoryBudget;

/// Sends a long stream of responses with flow control, so that it needs memory for one or two
/// batches only:
///
/// 1. A thread for bulk reads gets a batch of responses from the source.
/// 2. The thread of the caller's connection sends the batch.
/// 3. If the connection is ready for more, continue with step 1. Otherwise the stream is stalled
///    until [#ready] is called. A stream that works ahead gets its next batch meanwhile.
///
/// All methods but [#stall] must be called on the thread of the [Caller].
///
/// @param <R> the response
public final class Pump<R> {

  /// Creates responses. Used by one thread at a time.
  public interface Source<R> extends AutoCloseable {
    /// Returns the next batch of responses; an empty one at the end. May block, and may fail.
    List<R> next();

    /// Releases a response that will not be sent. Called on the thread of the connection.
    default void discard(R response) {}

    @Override
    void close();
  }

  private final ResponseStream<R> client;
  private final Executor clientThread;
  private final Executor admission;
  private final Executor worker;
  private final boolean worksAhead;

  /// The memory that must have room for a batch; null if the number of such streams is limited.
  private final @Nullable MemoryBudget memory;

  private final ToLongFunction<R> size;
  private final Runnable retry = this::retry;
  private @Nullable Source<R> source;
  private boolean working;

  /// The batch that the connection is not ready for.
  private @Nullable List<R> waiting;

  /// Whether the connection is ready for another batch.
  private boolean isReady = true;

  private long stalls;

  /// The number of the current stall; 0 if the stream is not stalled.
  private volatile long stall;

  private boolean ended;

  private Pump(
      ResponseStream<R> client,
      Executor clientThread,
      Executor admission,
      Executor worker,
      @Nullable MemoryBudget memory,
      ToLongFunction<R> size) {
    this.size = size;
    this.client = client;
    this.clientThread = clientThread;
    this.admission = admission;
    this.worker = worker;
    this.memory = memory;
    this.worksAhead = memory == null;
  }

  /// A stream of a new request that gets a batch only while the memory of clients has room.
  ///
  /// @param size the bytes of a response
  public static <R> Pump<R> counted(
      ResponseStream<R> client, Caller caller, MemberContext member, ToLongFunction<R> size) {
    return of(client, caller, member, member.memory().calls(), size);
  }

  /// A stream of a new request that gets the next batch while the connection sends the last one.
  /// Nobody counts that memory, so the number of such streams must have a small limit.
  public static <R> Pump<R> workingAhead(
      ResponseStream<R> client, Caller caller, MemberContext member) {
    return of(client, caller, member, null, _ -> 0);
  }

  private static <R> Pump<R> of(
      ResponseStream<R> client,
      Caller caller,
      MemberContext member,
      @Nullable MemoryBudget memory,
      ToLongFunction<R> size) {
    var flow = caller.flow(member.permissions());
    var threads = member.bulkReads();
    return new Pump<>(
        client,
        caller.thread(),
        threads.requests(flow),
        task -> threads.execute(task, flow, Priority.BULK),
        memory,
        size);
  }

  /// The chunks of a response that has been admitted, and has the memory for two of them.
  public static <R> Pump<R> ofResponse(
      ResponseStream<R> client, Executor clientThread, Executor reader) {
    return new Pump<>(client, clientThread, reader, reader, null, _ -> 0);
  }

  /// Starts the stream; fails it with TOO_MANY_REQUESTS if too many requests wait for a thread.
  /// Must be called once. From now on this object is responsible for closing the source.
  public void start(Source<R> from) {
    source = from;
    if (ended) {
      close();
      return;
    }
    work(admission);
  }

  /// Continues after a stall, because the connection is ready again.
  public void ready() {
    if (source != null && !ended) {
      isReady = true;
      stall = 0;
      proceed();
    }
  }

  /// Stops, because the call has ended.
  public void gone() {
    ended = true;
    discard(waiting);
    waiting = null;
    working &= memory == null || !memory.cancel(retry);
    if (!working) {
      close();
    }
  }

  /// Fails the stream.
  public void fail(Throwable why) {
    if (!ended) {
      client.fail(why);
      gone();
    }
  }

  private void work(Executor where) {
    working = true;
    try {
      where.execute(this::make);
    } catch (EtcdException | RejectedExecutionException rejected) {
      working = false;
      fail(rejected instanceof EtcdException ? rejected : EtcdError.STOPPED.exception());
    }
  }

  private void retry() {
    clientThread.execute(() -> deliver(null));
  }

  private void discard(@Nullable List<R> batch) {
    if (batch != null && source != null) {
      batch.forEach(source::discard);
    }
  }

  @SuppressWarnings("CatchingUnchecked") // the client must receive every failure
  private void make() {
    var from = source;
    if (from == null || (memory != null && memory.isTight() && memory.awaitRoom(retry))) {
      return;
    }
    try {
      handOver(from.next());
    } catch (RuntimeException | Error broken) {
      clientThread.execute(() -> {
        working = false;
        fail(broken);
        close();
      });
    }
  }

  /// The connection counts a batch once it has it. Until then it is counted here, or the batches of
  /// many streams would pile up in front of a busy event loop.
  private void handOver(List<R> made) {
    if (memory == null) {
      clientThread.execute(() -> deliver(made));
      return;
    }
    long bytes = made.stream().mapToLong(size).sum();
    var _ = memory.take(bytes);
    clientThread.execute(() -> {
      memory.giveBack(bytes);
      deliver(made);
    });
  }

  private void deliver(@Nullable List<R> made) {
    working = false;
    if (ended) {
      discard(made);
      close();
    } else {
      waiting = made;
      proceed();
    }
  }

  /// Sends the batch that waits and gets the next one, as far as the connection is ready.
  private void proceed() {
    var batch = waiting;
    if (batch != null && isReady) {
      waiting = null;
      if (batch.isEmpty()) {
        client.end();
        gone();
        return;
      }
      batch.forEach(client::send);
      isReady = client.isReady();
      stall = isReady ? 0 : ++stalls;
    }
    if (waiting == null && !working && !ended && (isReady || worksAhead)) {
      work(worker);
    }
  }

  /// Returns the number of the current stall, or 0 if the stream is not stalled. Every stall has
  /// its own number, so that a caller can detect one that lasts too long. Thread-safe.
  public long stall() {
    return stall;
  }

  private void close() {
    var from = source;
    source = null;
    if (from != null) {
      try {
        worker.execute(from::close);
      } catch (RejectedExecutionException stopping) {
        from.close();
      }
    }
  }
}
