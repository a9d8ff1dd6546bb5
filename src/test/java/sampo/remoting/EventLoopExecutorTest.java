package sampo.remoting;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class EventLoopExecutorTest {

  /// Otherwise a member would go on without its Raft actor.
  @Test
  void aFatalErrorReachesTheHandlerOfTheThread() throws Exception {
    var caught = new CompletableFuture<Throwable>();
    var threads = Thread.ofPlatform().uncaughtExceptionHandler((_, e) -> caught.complete(e));
    var fatal = new NoClassDefFoundError("planted");
    try (var executor = new EventLoopExecutor(threads.factory())) {
      executor.execute(
          () -> {
            throw fatal;
          });
      assertThat(caught.get()).isSameAs(fatal);
      assertThat(executor.submit(EventLoopExecutor::current).get()).isSameAs(executor);
    }
  }
}
