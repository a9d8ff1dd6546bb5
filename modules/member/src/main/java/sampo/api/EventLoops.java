package sampo.api;

import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The threads that accept and serve connections, or calls within this process.
///
/// An error such as lack of memory can end a thread of Netty. Nothing replaces it: its connections
/// hang, and its port accepts no more. Therefore the member has to end too ([#broken]).
public final class EventLoops {

  /// How long one connection may keep an event loop while others wait: to read its requests, or to
  /// send its responses. Shorter turns cost more system calls.
  public static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  /// Looks at its sockets after each turn of tasks. Netty's loop runs tasks for up to a second as
  /// long as other threads add some, and reads no request meanwhile.
  ///
  /// A turn consists of rounds, each of which runs the tasks that waited when it began. It has at
  /// least [#MIN_ROUNDS], however long these take. Otherwise each task of a modest connection would
  /// wait for a turn of its own, and a busy connection would read in between.
  private static final class TakingTurns extends SingleThreadIoEventLoop {
    /// One round hands the responses to gRPC, and the next one writes them.
    private static final int MIN_ROUNDS = 2;

    private long turnEnds;
    private int rounds;
    private int leftInRound;

    TakingTurns(IoEventLoopGroup parent, Executor executor, IoHandlerFactory io) {
      super(parent, executor, io);
    }

    @Override
    protected int runIo() {
      int handled = super.runIo();
      turnEnds = System.nanoTime() + TURN_NANOS;
      rounds = 0;
      leftInRound = 0;
      return handled;
    }

    @Override
    protected @Nullable Runnable pollTask() {
      if (leftInRound == 0) {
        if (rounds++ >= MIN_ROUNDS && System.nanoTime() - turnEnds >= 0) {
          return null;
        }
        leftInRound = Math.max(1, pendingTasks());
      }
      leftInRound--;
      return super.pollTask();
    }
  }

  private final EventLoopGroup group;
  private final CompletableFuture<@Nullable Void> broken = new CompletableFuture<>();
  private volatile boolean closing;

  private EventLoops(String name, EventLoopGroup group) {
    this.group = group;
    group.forEach(thread ->
        thread
            .terminationFuture()
            .addListener(_ -> {
              if (!closing) {
                broken.completeExceptionally(
                    new IllegalStateException(
                        "a thread " + name + " has ended, after an error logged before"));
              }
            }));
  }

  /// Starts threads for connections.
  ///
  /// @param name the name of the threads, without their numbers
  public static EventLoops start(String name, int threads, IoHandlerFactory io) {
    var named = new DefaultThreadFactory(name, true);
    return new EventLoops(
        name,
        new MultiThreadIoEventLoopGroup(threads, named, io) {
          @Override
          protected IoEventLoop newChild(Executor executor, IoHandlerFactory with, Object... none) {
            return new TakingTurns(this, executor, with);
          }
        });
  }

  /// Starts one thread for calls without connections.
  public static EventLoops start(String name) {
    return new EventLoops(name, new DefaultEventLoop(new DefaultThreadFactory(name, true)));
  }

  public EventLoopGroup group() {
    return group;
  }

  /// Fails when a thread has ended without [#close]. Otherwise it never completes.
  public CompletionStage<@Nullable Void> broken() {
    return broken;
  }

  /// Closes all connections and ends the threads.
  ///
  /// @param timeout how long they may take
  public void close(Duration timeout) {
    closing = true;
    group.shutdownGracefully(0, timeout.toMillis(), TimeUnit.MILLISECONDS);
  }
}
