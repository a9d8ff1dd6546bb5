package sampo.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonParser;
import java.util.List;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.TroubledMember;
import sampo.cli.RunInJvm.Ran;
import sampo.client.SampoClient;

/// `sampo top` and `sampo doctor` find causes of trouble that this test plants in a member: a
/// certificate that ends soon, a watcher that does not read, and a client that reads the same key
/// again and again.
final class InsightCommandsTest {

  @RegisterExtension static final TroubledMember member = new TroubledMember();

  private static Ran run(String... words) throws Exception {
    return RunInJvm.run(member.endpoint(), 0, List.of(words));
  }

  private static List<String> findings() throws Exception {
    var ran = run("doctor", "-w", "json");
    assertThat(ran.exit()).as(ran.err()).isEqualTo(1);
    JsonArray findings =
        JsonParser.parseString(ran.out()).getAsJsonObject().getAsJsonArray("findings");
    return StreamSupport.stream(findings.spliterator(), false)
        .map(one -> one.getAsJsonObject().get("id").getAsString())
        .toList();
  }

  @Test
  void theDoctorSaysWhatToDoAboutACertificateThatEndsSoon() throws Exception {
    var ran = run("doctor");
    assertThat(ran.exit()).isEqualTo(1);
    assertThat(ran.out())
        .contains("CRITICAL  m1: The certificate for clients ends in ", "Replace its files");
  }

  @Test
  void requestsOfPekkoApplicationsCountToo() throws Exception {
    var system = ActorSystem.create(Behaviors.empty(), "shop", SampoClient.config());
    try (var client = SampoClient.create(system, member.peer())) {
      var _ = client.put("shop/1", "bread").toCompletableFuture().join();
    } finally {
      system.terminate();
    }
    assertThat(run("top").out().lines()).anyMatch(line -> line.matches("shop/ +0 +1 .*"));
  }

  @Test
  void aWatcherThatDoesNotReadIsFound() {
    try (var watcher = member.watchWithoutReading()) {
      Awaitility.await("the watcher is more than 1,000 revisions behind")
          .until(() -> {
            watcher.miss(member);
            return findings().contains("slow-watcher");
          });
    }
  }

  @Test
  void aClientThatReadsTheSameAgainAndAgainIsFound() throws Exception {
    member.readAgainAndAgain();
    assertThat(findings()).contains("greedy-client");
    var top = run("top");
    assertThat(top.exit()).as(top.err()).isZero();
    assertThat(top.out().lines().toList())
        .anyMatch(line -> line.matches("m1 \\* .*"))
        .anyMatch(line -> line.matches("catalog/ +1[0-9][0-9] +1 +1[0-9][0-9] .*"))
        .anyMatch(line -> line.matches("127\\.0\\.0\\.1(:\\d+)? +\\d+ .*"));
    assertThat(run("top", "-w", "json").out()).startsWith("[{\"member\":\"m1\"");
  }
}
