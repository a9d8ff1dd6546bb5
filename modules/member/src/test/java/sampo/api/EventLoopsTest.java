package sampo.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoop;
import io.netty.channel.SingleThreadEventLoop;
import io.netty.channel.nio.NioIoHandler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class EventLoopsTest {

  private final EventLoops loops = EventLoops.start("test", 1, NioIoHandler.newFactory());
  private final SingleThreadEventLoop loop = (SingleThreadEventLoop) loops.group().next();

  /// Only the event loop uses these.
  private int turns;

  private int busyTasks;

  @AfterEach
  void close() {
    loops.close(Duration.ofSeconds(1));
  }

  /// A connection that always has another task, each of which takes longer than a turn.
  private void keepBusy(EventLoop on) {
    long began = System.nanoTime();
    while (System.nanoTime() - began <= EventLoops.TURN_NANOS) {
      Thread.onSpinWait();
    }
    if (++busyTasks < 20) {
      on.execute(() -> keepBusy(on));
    }
  }

  /// The loop reads its sockets between two turns.
  @Test
  void aResponseIsWrittenInOneTurnBesideABusyConnectionWhichDoesNotExtendIt() throws Exception {
    var turnOfResponse = new CompletableFuture<Integer>();
    var busyInTurn = new CompletableFuture<Integer>();
    Runnable endOfTurn =
        () -> {
          turns++;
          busyInTurn.complete(busyTasks);
        };
    Runnable beforeTurn =
        () -> {
          loop.execute(() -> keepBusy(loop));
          loop.execute(() -> loop.execute(() -> turnOfResponse.complete(turns)));
          loop.execute(() -> loop.executeAfterEventLoopIteration(endOfTurn));
        };
    loop.execute(() -> loop.executeAfterEventLoopIteration(beforeTurn));
    // Netty counts `endOfTurn` as a task of the second round.
    assertThat(busyInTurn.get()).isBetween(2, 3);
    assertThat(turnOfResponse.get()).isZero();
  }
}
