package application;

import static java.nio.file.StandardWatchEventKinds.ENTRY_DELETE;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.client.SampoClient;
import sampo.junit.Sampo;
import sampo.junit.SharedMember;
import sampo.junit.SharedSampo;
import sampo.junit.TestCluster;

/// The tests of an application that has only `sampo-grpc` and `sampo-junit`.
@Timeout(300)
class MembersTest {

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  @AfterAll
  static void report() {
    System.out.println("ok: tests-with-members; Java " + Runtime.version().feature());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "sampo/SampoNode.class",
        "org/apache/pekko/actor/ActorSystem.class",
        "scala/Option.class",
        "org/iq80/leveldb/DB.class",
        "application.conf"
      })
  void nothingOfTheServerIsOnTheClassPath(String resource) {
    assertNull(getClass().getClassLoader().getResource(resource));
  }

  @Nested
  @Sampo(members = 3)
  class ThreeMembers {

    @RepeatedTest(2)
    void goOnWithoutTheLeader(SampoClient client, TestCluster cluster) {
      assertEquals(3, join(client.members()).getMembersCount());
      assertEquals(1, join(client.counter("orders").increment()));
      cluster.stopLeader();
      assertEquals(2, join(client.counter("orders").increment()));
    }

    @Test
    void aHolderLearnsThatItsSessionHasExpired(SampoClient client, TestCluster cluster)
        throws Exception {
      try (var session = client.session(Duration.ofHours(1))) {
        var lock = join(session.lock("job"));
        cluster.expire(session);
        assertFalse(join(client.transaction().ifHeld(lock).run()).getSucceeded());
        lock.lost().toCompletableFuture().get(1, MINUTES);
      }
    }
  }

  @Nested
  @SharedSampo
  class TheSharedMember {

    @Test
    void serves(SampoClient client, TestCluster cluster) {
      assertEquals(List.of(SharedMember.url().toString()), cluster.endpoints());
      assertEquals(1, join(client.counter("orders").increment()));
    }
  }

  /// A JVM with tests, which starts a member and waits.
  static class Killed {
    public static void main(String[] arguments) throws IOException {
      SharedMember.url();
      System.out.println("started");
      System.in.read();
    }
  }

  @Test
  void killedTestsLeaveNoCopyOfTheJar(@TempDir Path temporary) throws Exception {
    var tests =
        new ProcessBuilder(
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-Djava.io.tmpdir=" + temporary,
                "-cp",
                System.getProperty("java.class.path"),
                Killed.class.getName())
            .redirectErrorStream(true)
            .start();
    try (var changes = temporary.getFileSystem().newWatchService()) {
      assertTrue(tests.inputReader().lines().anyMatch("started"::equals));
      assertTrue(filesIn(temporary).stream().anyMatch(name -> name.endsWith(".jar")));
      temporary.register(changes, ENTRY_DELETE);
      tests.toHandle().destroyForcibly();
      while (!filesIn(temporary).isEmpty()) {
        var deleted = changes.poll(1, MINUTES);
        assertTrue(deleted != null, "left: " + filesIn(temporary));
        deleted.pollEvents();
        deleted.reset();
      }
    } finally {
      tests.destroyForcibly();
    }
  }

  private static List<String> filesIn(Path directory) throws IOException {
    try (var files = Files.list(directory)) {
      return files.map(Path::toString).toList();
    }
  }
}
