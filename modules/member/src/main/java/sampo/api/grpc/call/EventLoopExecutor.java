package sampo.api.grpc.call;

import io.grpc.Attributes;
import io.grpc.ServerCall;
import io.netty.channel.EventLoop;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jctools.queues.MpscUnboundedArrayQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.api.EventLoops;
import sampo.raft.proposal.WakeOnce;
import sampo.util.time.Time;

/// Runs the tasks of one connection on the thread of its event loop. Tasks from other threads are
/// collected in a queue, so that many of them cost one wake-up of the event loop. The queue is
/// served for one turn at a time, so that thousands of responses do not hold up another connection.
public final class EventLoopExecutor implements Executor {

  /// The attribute of a connection's calls that holds its executor.
  public static final Attributes.Key<EventLoopExecutor> OF_CONNECTION =
      Attributes.Key.create("event-loop-executor");

  private static final Logger LOGGER = LoggerFactory.getLogger(EventLoopExecutor.class);
  private static final int CHUNK = 32;

  /// A turn has two runs, and leaves the rest of its time to gRPC, which writes the responses.
  private static final long RUN_NANOS = EventLoops.TURN_NANOS / 6;

  /// A run has at least so many tasks. Right after a startup, or on busy CPUs, one task can take
  /// all its time. Each response would then need a flush, and a round of all connections.
  private static final int MIN_TASKS = 8;

  private final EventLoop loop;
  private final Time time;
  private final MpscUnboundedArrayQueue<Runnable> queue = new MpscUnboundedArrayQueue<>(CHUNK);
  private final WakeOnce wake = new WakeOnce(this::wakeLoop);
  private final Runnable runQueued = this::runQueued;

  public EventLoopExecutor(EventLoop loop, Time time) {
    this.loop = loop;
    this.time = time;
  }

  /// The executor for the event loop of a call's connection. Calls without a connection run their
  /// tasks on the calling thread.
  static Executor of(ServerCall<?, ?> call) {
    var executor = call.getAttributes().get(OF_CONNECTION);
    return executor == null ? Runnable::run : executor;
  }

  /// As [#of], but a task always waits for the connection's next turn.
  static Executor laterOf(ServerCall<?, ?> call) {
    var executor = call.getAttributes().get(OF_CONNECTION);
    return executor == null ? Runnable::run : executor::later;
  }

  /// Runs a task on the event loop: immediately if called there, otherwise soon. If the event loop
  /// has ended, its connections are closed and the task is dropped.
  @Override
  public void execute(Runnable task) {
    if (loop.inEventLoop()) {
      task.run();
    } else {
      later(task);
    }
  }

  private void later(Runnable task) {
    queue.add(task);
    wake.added();
  }

  private void runQueued() {
    wake.beforeTake();
    // Tasks added from now on wait for the next run, so that the loop can serve its sockets.
    long turnEnds = time.nanoTime() + RUN_NANOS;
    int queued = queue.size();
    for (int done = 0; done < queued; done++) {
      if (done >= MIN_TASKS && time.nanoTime() - turnEnds >= 0) {
        break;
      }
      var task = queue.poll();
      if (task == null) {
        return;
      }
      runOne(task);
    }
    if (!queue.isEmpty()) {
      wake.added();
    }
  }

  private void wakeLoop() {
    try {
      loop.execute(runQueued);
    } catch (RejectedExecutionException ended) {
      queue.clear();
    }
  }

  @SuppressWarnings("CatchingUnchecked") // a failure of one call must not affect the others
  private static void runOne(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException | Error failure) {
      LOGGER.warn("answering a call failed", failure);
    }
  }
}
