package actors.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.IoEventLoop;
import io.netty.channel.nio.NioIoOps;
import io.netty.channel.nio.NioSelectableChannelIoHandle;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class EventLoopDispatcherTest {

  private final Error fatal = new NoClassDefFoundError("planted");
  private final CompletableFuture<Throwable> caught = new CompletableFuture<>();

  @AutoClose
  private final EventLoopDispatcher executor =
      new EventLoopDispatcher(
          Thread.ofPlatform().uncaughtExceptionHandler((_, e) -> caught.complete(e)).factory(),
          Sockets.NIO);

  @Test
  void aFatalErrorOfATaskIsReported() throws Exception {
    executor.execute(() -> {
      throw fatal;
    });
    assertReportedAndAlive();
  }

  @Test
  @SuppressWarnings("try") // Netty declares that close may throw any exception
  void aFatalErrorOfASocketIsReported() throws Exception {
    try (var socket = DatagramChannel.open().configureBlocking(false)) {
      var failing =
          new NioSelectableChannelIoHandle<SelectableChannel>(socket) {
            @Override
            protected void handle(SelectableChannel channel, SelectionKey key) {
              key.cancel();
              throw fatal;
            }
          };
      var registration = ((IoEventLoop) executor.loop()).register(failing).get();
      executor.execute(() -> registration.submit(NioIoOps.WRITE));
      assertReportedAndAlive();
    }
  }

  /// Otherwise a member would go on without its Raft actor, or could not stop it.
  private void assertReportedAndAlive() throws Exception {
    assertThat(caught.get()).isSameAs(fatal);
    assertThat(executor.submit(EventLoopDispatcher::current).get()).isSameAs(executor);
  }
}
