package sampo.pekko.state;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import actors.ChildJvm;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.typed.Down;
import org.apache.pekko.persistence.query.Offset;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import process.fixture.Cluster;
import process.fixture.Member;
import process.fixture.Ports;

/// Sharded entities while members and nodes fail. One node is in this JVM and uses remoting; the
/// others are processes that use gRPC. `-Dentities=N` changes the number of entities.
@Timeout(900)
abstract class ShardedStateRules {

  private static final Duration TIMEOUT = Duration.ofSeconds(180);
  private static final List<String> ENTITIES =
      IntStream.range(0, Integer.getInteger("entities", 100)).mapToObj(i -> "b" + i).toList();

  private final Cluster cluster;
  private final int nodes;
  private final int seed = Ports.free();
  private final StoreApplication driver;
  private final List<Process> processes = new ArrayList<>();

  /// The states that entities have acknowledged. A command is `ENTITY:NUMBER`.
  private final Queue<String> replies = new ConcurrentLinkedQueue<>();

  /// The highest number of a command that each entity has acknowledged.
  private final Map<String, Integer> acknowledged = new ConcurrentHashMap<>();

  /// The last change of each entity that a query has emitted, which runs during all faults.
  private final Map<String, String> followed = new ConcurrentHashMap<>();

  private final String listener;

  private int commands;

  private record Node(Process process, int port) {}

  /// @param nodes at least 2
  ShardedStateRules(Cluster cluster, int nodes) {
    this.cluster = cluster;
    this.nodes = nodes;
    Function<Member, String> peer = member -> URI.create(member.flags().peerUrl()).getAuthority();
    driver = BasketNode.start(seed, settings("contact-points", peer));
    var replyTo = driver.spawn(Behaviors.receiveMessage(this::onReply));
    listener = ActorRefResolver.get(driver.system).toSerializationFormat(replyTo);
  }

  /// No shard is allocated before all nodes can have one.
  private String settings(String members, Function<Member, String> address) {
    var addresses = cluster.members().stream().map(address).collect(joining("\",\""));
    return "pekko.cluster.min-nr-of-members = %d, sampo.client.%s = [\"%s\"]"
        .formatted(nodes, members, addresses);
  }

  @AfterEach
  void stop() throws InterruptedException {
    for (var process : processes) {
      process.destroyForcibly().waitFor();
    }
    driver.close();
  }

  private Behavior<String> onReply(String state) {
    replies.add(state);
    var command = List.of(state.split(",")).getLast().split(":", 2);
    acknowledged.merge(command[0], Integer.parseInt(command[1]), Math::max);
    return Behaviors.same();
  }

  private Node startNode() throws IOException {
    var settings = settings("endpoints", member -> "http://" + member.endpoint());
    int port = Ports.free();
    var process =
        ChildJvm.of(BasketNode.class, "" + port, settings, "" + seed, listener)
            .redirectErrorStream(true)
            .redirectOutput(cluster.folder().resolve("node-" + port + ".log").toFile())
            .start();
    processes.add(process);
    return new Node(process, port);
  }

  private void send(List<String> entities) {
    var sharding = ClusterSharding.get(driver.system);
    entities.forEach(
        id -> sharding.entityRefFor(BasketNode.BASKETS, id).tell(id + ":" + ++commands));
  }

  /// Sends commands to all entities, and returns while most of them are in progress.
  private void startBurst() {
    int before = replies.size();
    for (int i = 0; i < 3; i++) {
      send(ENTITIES);
    }
    await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(2)).until(() -> replies.size() > before);
  }

  /// Sends new commands, never the same one twice, until each entity has acknowledged one.
  private void awaitEveryEntity() {
    int before = commands;
    await()
        .atMost(TIMEOUT)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(500 + 2L * ENTITIES.size()))
        .until(() -> {
          var silent =
              ENTITIES.stream().filter(id -> acknowledged.getOrDefault(id, 0) <= before).toList();
          send(silent);
          return silent.isEmpty();
        });
  }

  private void down(Node node) {
    var manager = org.apache.pekko.cluster.typed.Cluster.get(driver.system).manager();
    manager.tell(new Down(BasketNode.address(node.port)));
  }

  private static void signal(Node node, String signal) throws Exception {
    var kill = new ProcessBuilder("kill", "-" + signal, "" + node.process.pid());
    assertThat(kill.start().waitFor()).isZero();
  }

  @Test
  void everyAcknowledgedCommandIsInTheStateExactlyOnce() throws Exception {
    BasketNode.join(driver, seed, listener);
    var suspended = startNode();
    var others = new ArrayList<Node>();
    while (others.size() < nodes - 2) {
      others.add(startNode());
    }
    driver
        .store
        .changes(Basket.TAG, Offset.noOffset())
        .runForeach(
            c -> followed.put(c.persistenceId(), StoreApplication.describe(c)), driver.system);
    awaitEveryEntity();

    var leader = cluster.awaitLeader();
    startBurst();
    leader.kill();
    if (cluster.members().size() == 1) {
      cluster.heal();
    }
    awaitEveryEntity();

    for (var killed : others) {
      startBurst();
      killed.process.destroyForcibly().waitFor();
      down(killed);
      awaitEveryEntity();
    }

    // The suspended node later handles its waiting commands, with states that are out of date.
    startBurst();
    signal(suspended, "STOP");
    send(ENTITIES);
    down(suspended);
    awaitEveryEntity();
    signal(suspended, "CONT");
    awaitEveryEntity();
    awaitEveryEntity();
    suspended.process.destroyForcibly().waitFor();

    assertStatesHaveAllReplies();
    await()
        .atMost(TIMEOUT)
        .until(() ->
            ENTITIES.stream()
                .allMatch(id -> (id + " " + driver.read(id)).equals(followed.get(id))));
  }

  /// A state only grows, so each state that was acknowledged is a prefix of the stored one.
  private void assertStatesHaveAllReplies() {
    var known = List.copyOf(replies);
    for (var id : ENTITIES) {
      var stored = StoreApplication.get(driver.store.getObject(id));
      var state = (String) stored.value().orElseThrow();
      assertThat(state.split(",")).doesNotHaveDuplicates().hasSize((int) stored.revision());
      assertThat(known.stream().filter(reply -> reply.startsWith(id + ":")))
          .isNotEmpty()
          .doesNotHaveDuplicates()
          .allSatisfy(reply -> assertThat(state).startsWith(reply));
    }
  }
}
