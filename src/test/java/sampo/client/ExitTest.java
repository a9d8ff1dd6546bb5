package sampo.client;

import static org.assertj.core.api.Assertions.assertThat;

import actors.ChildJvm;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sampo.api.grpc.ClientPort;

/// An owner calls `System.exit`, and a shutdown hook closes what it owns.
@Tag("slow")
final class ExitTest {

  private static final int STATUS = 7;

  /// Its timeouts outlast the test.
  static final class Owner {
    public static void main(String[] arguments) throws InterruptedException {
      var hour = Duration.ofHours(1);
      var client = CoordinationFixture.builder(arguments[0]).timeout(hour).connect();
      var session = client.session(hour);
      Runtime.getRuntime().addShutdownHook(new Thread(session::close));
      if (arguments[1].equals("lock")) {
        session.reentrantLock("owned").lock();
        System.exit(STATUS);
      }
      if (arguments[1].equals("lost")) {
        var exiting = new Turns();
        exiting.atLoss = () -> System.exit(STATUS);
        session.leaderLatch("owned", "me", exiting).await(hour);
        session.close();
        new CountDownLatch(1).await();
      }
      var hooked = new CountDownLatch(1);
      var turns = new Turns();
      turns.atGain =
          () -> {
            RecipeRules.await(() -> hooked.getCount() == 0);
            System.exit(STATUS);
          };
      var latch = session.leaderLatch("owned", "me", turns);
      Runtime.getRuntime().addShutdownHook(new Thread(latch::close));
      hooked.countDown();
      new CountDownLatch(1).await();
    }
  }

  /// The work of a leader runs on other threads, until the JVM halts. So its key must stay.
  @ParameterizedTest
  @CsvSource({"lock, 0", "gained, 1", "lost, 1"})
  void theJvmEndsAndLeavesOnlyTheKeyOfALeader(String recipe, int keys) throws Exception {
    try (var port = new ClientPort();
        var client = CoordinationFixture.builder("127.0.0.1:" + port.port()).connect()) {
      var owner =
          ChildJvm.of(Owner.class, "127.0.0.1:" + port.port(), recipe)
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start();
      try {
        assertThat(owner.waitFor(90, TimeUnit.SECONDS)).isTrue();
        assertThat(owner.exitValue()).isEqualTo(STATUS);
        assertThat(RecipeRules.keysOf(client, "owned")).hasSize(keys);
      } finally {
        owner.destroyForcibly();
      }
    }
  }
}
