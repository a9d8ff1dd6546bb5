package sampo.client;

import static org.assertj.core.api.Assertions.assertThat;

import actors.ChildJvm;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Cluster;

/// Processes that compete for a lock of three members. This class finds a process that was
/// suspended and still believes that it holds its lock.
@Tag("process")
@Tag("slow")
@Timeout(180)
final class LockOwnersTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  @RegisterExtension static final Cluster cluster = Cluster.sharedWithElections();

  private final ActorSystem<Void> application = Application.start("remote");

  @AfterEach
  void stop() {
    application.terminate();
    cluster.heal();
  }

  private static <T> T get(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get();
  }

  private static String contact() {
    return URI.create(cluster.member(0).flags().peerUrl()).getAuthority();
  }

  /// The number after a word in the output of a [LockOwner].
  private static long read(BufferedReader output, String word) throws IOException {
    var others = new ArrayList<String>();
    for (String line = output.readLine(); line != null; line = output.readLine()) {
      if (line.startsWith(word)) {
        return Long.parseLong(line.substring(word.length() + 1));
      }
      others.add(line);
    }
    throw new AssertionError("the process has ended: " + String.join("\n", others));
  }

  /// Both processes read the same monotonic clock.
  @Test
  void aSuspendedOwnerHasLostItsLockBeforeAnotherOneHasIt() throws Exception {
    var owner =
        ChildJvm.of(LockOwner.class, contact(), "suspended").redirectErrorStream(true).start();
    try (var client = SampoClient.create(application, contact());
        var output = owner.inputReader()) {
      long token = read(output, "token");
      get(client.get("connected"));
      signal(owner, "STOP");
      var session = get(client.openSession(Duration.ofSeconds(5)));
      var lock = get(session.lock("suspended", TIMEOUT));
      long taken = System.nanoTime();
      signal(owner, "CONT");
      assertThat(read(output, "end")).isLessThan(taken);
      assertThat(lock.fencingToken()).isGreaterThan(token);
      get(session.close());
    } finally {
      owner.destroyForcibly().waitFor();
    }
  }

  private static void signal(Process process, String signal) throws Exception {
    assertThat(new ProcessBuilder("kill", "-" + signal, "" + process.pid()).start().waitFor())
        .isZero();
  }

  /// `torture.ClientRunsTest` has locks under other faults.
  @Test
  @Tag("long")
  void aSessionAndItsLockSurviveANewLeader() throws Exception {
    try (var client = SampoClient.create(application, contact())) {
      var session = get(client.openSession(Duration.ofSeconds(15)));
      var lock = get(session.lock("survivor", TIMEOUT));
      var next = get(client.openSession(Duration.ofSeconds(15)));
      var waiting = next.lock("survivor", TIMEOUT).toCompletableFuture();
      cluster.awaitLeader().kill();
      cluster.awaitLeader();
      get(client.get("anything"));
      assertThat(lock.isHeld()).isTrue();
      assertThat(waiting).isNotDone();
      get(lock.release());
      assertThat(get(waiting).fencingToken()).isGreaterThan(lock.fencingToken());
    }
  }
}
