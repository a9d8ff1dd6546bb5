package sampo.node;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import process.fixture.Folders;
import process.fixture.Member;
import process.fixture.MemberFlags;
import process.fixture.Ports;
import process.fixture.Program;
import sampo.config.flags.Flags;

/// Members as nodes of a Pekko cluster: one in this process, which is asked for its view, and two
/// in processes of their own. The state of the Pekko cluster neither stops a member nor changes the
/// voters of Raft. This class finds a member that Pekko Cluster stops.
@Tag("process")
@Tag("slow")
@Timeout(600)
final class PekkoClusterTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(120);
  private static final Set<String> ALL = Set.of("sampo-m1", "sampo-m2", "sampo-m3");

  /// Shorter times than by default, because all waits of this test depend on them.
  private static final Map<String, String> TIMES =
      Map.of(
          "cluster.seed-node-timeout", "5s",
          "cluster.gossip-interval", "500ms",
          "cluster.leader-actions-interval", "500ms",
          "cluster.failure-detector.heartbeat-interval", "1s",
          "cluster.failure-detector.acceptable-heartbeat-pause", "3s",
          "cluster.unreachable-nodes-reaper-interval", "1s");

  private static final List<Member> others = new ArrayList<>();
  private static Path folder = Path.of("");
  private static Core first;

  @BeforeAll
  static void start() throws IOException, InterruptedException {
    folder = Folders.create("PekkoCluster-");
    var bare =
        Stream.of("m1", "m2", "m3")
            .map(name ->
                new MemberFlags(
                    name, folder.resolve(name), Ports.free(), Ports.free(), "", List.of()))
            .toList();
    String all = bare.stream().map(one -> one.name() + "=" + one.peerUrl()).collect(joining(","));
    var options = TIMES.entrySet().stream().map(time -> "-Dpekko." + time).toArray(String[]::new);
    for (MemberFlags flags : bare.subList(1, 3)) {
      var member =
          new Member(
              Program.SAMPO,
              flags.inCluster(all).with(options),
              folder.resolve(flags.name() + ".log"));
      member.start();
      others.add(member);
    }
    TIMES.forEach((name, time) -> System.setProperty("sampo.actor-system." + name, time));
    ConfigFactory.invalidateCaches();
    first = Core.start(Flags.parse(bare.getFirst().inCluster(all).words().toArray(String[]::new)));
    first.awaitRecovery();
    others.forEach(Member::awaitServing);
  }

  @AfterAll
  static void stop() {
    TIMES.keySet().forEach(name -> System.clearProperty("sampo.actor-system." + name));
    ConfigFactory.invalidateCaches();
    first.close(Duration.ofSeconds(20));
    others.forEach(Member::close);
    Folders.delete(folder);
  }

  private static Cluster cluster() {
    return Cluster.get(first.actors().system());
  }

  /// The role with the member's name, of each node that is up.
  private static Set<String> up() {
    Set<String> names = new TreeSet<>();
    for (var node : cluster().state().getMembers()) {
      if (node.status().equals(MemberStatus.up())) {
        node.getRoles().stream().filter(role -> role.startsWith("sampo-")).forEach(names::add);
      }
    }
    return names;
  }

  private static Set<String> unreachable() {
    Set<String> names = new TreeSet<>();
    StreamSupport.stream(cluster().state().getUnreachable().spliterator(), false)
        .flatMap(node -> node.getRoles().stream())
        .filter(role -> role.startsWith("sampo-"))
        .forEach(names::add);
    return names;
  }

  private static void awaitAllUp() {
    await("all are up")
        .atMost(TIMEOUT)
        .untilAsserted(() -> {
          assertThat(up()).as("%s", cluster().state()).isEqualTo(ALL);
          assertThat(unreachable()).isEmpty();
        });
  }

  @Test
  void aMemberThatIsSilentOrRestartsStaysAMember() {
    awaitAllUp();
    Member other = others.getFirst();
    other.pause();
    await("one is unreachable").atMost(TIMEOUT).until(() -> unreachable().size() == 1);
    await("the log names it")
        .atMost(TIMEOUT)
        .until(() ->
            others.getLast().log().stream().anyMatch(line -> line.endsWith("is unreachable")));
    assertThat(up()).as("nobody is downed").isEqualTo(ALL);
    other.resume();
    awaitAllUp();
    other.kill();
    other.start();
    awaitAllUp();
    assertThat(others).allMatch(Member::isRunning);
    assertThat(first.status().status().voters()).hasSize(3);
  }

  /// Pekko lets no restarted node in while another one is unreachable, so that one is marked as
  /// down. Raft must not notice.
  @Test
  @Tag("long")
  void aSilentMemberDoesNotKeepARestartedOneOut() {
    awaitAllUp();
    others.get(1).pause();
    await("it is unreachable").atMost(TIMEOUT).until(() -> unreachable().size() == 1);
    others.get(0).kill();
    others.get(0).start();
    others.get(0).awaitServing();
    await("the restarted one leads")
        .atMost(TIMEOUT)
        .until(() -> {
          first.transferLeadership();
          return others.get(0).leads();
        });
    await("the restarted one is up")
        .atMost(TIMEOUT)
        .until(() -> up().equals(Set.of("sampo-m1", "sampo-m2")) && unreachable().isEmpty());
    others.get(1).resume();
    others.get(1).awaitServing();
    others.get(0).kill();
    others.get(1).awaitServing();
    others.get(0).start();
    others.get(1).kill();
    others.get(1).start();
    awaitAllUp();
  }
}
