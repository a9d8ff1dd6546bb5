package sampo.api.grpc.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.nio.NioIoHandler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import sampo.api.EventLoops;
import sampo.fixture.ManualTime;

final class EventLoopExecutorTest {

  private final ManualTime time = new ManualTime();

  @Test
  void theResponsesOfOneConnectionDoNotHoldUpThatOfAnother() {
    var loops = EventLoops.start("test", 1, NioIoHandler.newFactory());
    var loop = loops.group().next();
    var queued = new CompletableFuture<Boolean>();
    loop.execute(queued::join);
    var heavy = new EventLoopExecutor(loop, time);
    var sent = new AtomicInteger();
    for (int i = 0; i < 200; i++) {
      heavy.execute(() -> {
        time.advance(Duration.ofNanos(EventLoops.TURN_NANOS / 10));
        sent.incrementAndGet();
      });
    }
    var before = new CompletableFuture<Integer>();
    new EventLoopExecutor(loop, time).execute(() -> before.complete(sent.get()));
    var last = new CompletableFuture<Integer>();
    heavy.execute(() -> last.complete(sent.get()));
    queued.complete(true);
    assertThat(before.join()).isLessThanOrEqualTo(10);
    assertThat(last.join()).isEqualTo(200);
    loops.close(Duration.ofSeconds(1));
  }

  @Test
  void slowResponsesOfOneConnectionStillShareATurn() {
    var loops = EventLoops.start("test", 1, NioIoHandler.newFactory());
    var loop = loops.group().next();
    var queued = new CompletableFuture<Boolean>();
    loop.execute(queued::join);
    var slow = new EventLoopExecutor(loop, time);
    var sent = new AtomicInteger();
    for (int i = 0; i < 100; i++) {
      slow.execute(() -> {
        time.advance(Duration.ofNanos(EventLoops.TURN_NANOS));
        sent.incrementAndGet();
      });
    }
    var before = new CompletableFuture<Integer>();
    new EventLoopExecutor(loop, time).execute(() -> before.complete(sent.get()));
    queued.complete(true);
    assertThat(before.join()).isBetween(5, 10);
    loops.close(Duration.ofSeconds(1));
  }
}
