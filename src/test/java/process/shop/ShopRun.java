package process.shop;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import process.fixture.Folders;
import torture.Namespaces;
import torture.Network;
import torture.Sandbox;

/// The life of the sample's cluster, under load. Runs in a [Sandbox], whose end is the end of all
/// nodes. After each step all counters must go on, and the singleton must run. No node may end,
/// unless a step ends it or cuts it off from the quorum.
///
/// 1. Three nodes start, each with a member. A fourth, which is only a client, joins them. From
///    here to the end of step 5, the network between the nodes is slow.
/// 2. The nodes with members are restarted in turn, so the client is the oldest node, and has the
///    singleton. Sampo may log no warning in this step, except that something was slow.
/// 3. The third node is killed, and replaced by one without data.
/// 4. The client is killed, and starts again. The singleton moves to the first node.
/// 5. The first node and the client are cut off from the other two, which is half of the Pekko
///    cluster. The side with the quorum survives, when the resolver's lease of step 4 has expired.
/// 6. All nodes are killed at once, and two start again with their data.
///
/// The order matters. The first node leads the Pekko cluster, so up to step 5 no other one has the
/// resolver's lease. After step 5 the second node keeps it for 40 s. The first would be refused it
/// at another crash in that time, and down the healthy nodes: a known fault that no step checks.
public final class ShopRun {

  private static final Duration STEP = Duration.ofMinutes(3);

  private static final Network.Link SLOW = new Network.Link(Duration.ofMillis(20), 20_000, 0);

  /// Sampo's own loggers, and those of Pekko in any actor system but the application's.
  private static final Pattern WARNING_OF_SAMPO =
      Pattern.compile("\\S+ (WARN|ERROR) ((sampo|actors)\\.|\\S+ \\[(sampo|shop-sampo)]).*");

  /// The only warnings of these loggers are a slow apply and a slow request.
  private static final Pattern WARNING_OF_TIME =
      Pattern.compile("\\S+ WARN sampo\\.\\S+\\.(ApplyMetrics|SlowCalls) .*");

  private final Namespaces network = new Namespaces(ShopNode.MEMBERS + 1);
  private final List<ShopNode> nodes;
  private final List<ShopNode> members;
  private final Customers customers;
  private final List<String> violations = new ArrayList<>();
  private final long begun = System.nanoTime();

  private ShopRun(Path directory, String classPath) {
    nodes =
        IntStream.rangeClosed(0, ShopNode.MEMBERS)
            .mapToObj(i -> new ShopNode(i, network, directory, classPath))
            .toList();
    members = nodes.subList(0, ShopNode.MEMBERS);
    customers = new Customers(nodes);
  }

  /// @param arguments an empty directory, and the class path of the sample
  public static void main(String[] arguments) throws IOException {
    var directory = Path.of(arguments[0]);
    Files.writeString(directory.resolve("secret"), "5f".repeat(8) + "0123456789abcdef".repeat(3));
    var run = new ShopRun(directory, arguments[1]);
    try {
      run.restartGracefully();
      run.fail();
      run.checkRuns();
    } catch (IOException | InterruptedException | RuntimeException | AssertionError failure) {
      run.violations.add(failure.toString());
    }
    run.violations.addAll(run.customers.violations);
    run.violations.forEach(violation -> System.out.println("violation: " + violation));
    Runtime.getRuntime().halt(run.violations.isEmpty() ? 0 : 1);
  }

  private void restartGracefully() throws IOException {
    start(members);
    customers.start();
    awaitService("the first startup", members);
    start(List.of(nodes.getLast()));
    awaitService("the scale-out", nodes);
    if (network.abilities().contains(Network.Ability.DELAY)) {
      network.slow(SLOW, false);
    }
    network.limitations().forEach(System.out::println);
    var marks = nodes.stream().map(node -> node.lives.getLast().lines().size()).toList();
    for (var node : members) {
      node.beginStop();
      await("the end of node " + node.index, () -> !node.isRunning());
      node.start();
      awaitService("the restart of node " + node.index, nodes);
    }
    for (var node : nodes) {
      node.lives.stream()
          .flatMap(life -> life.lines().stream())
          .skip(marks.get(node.index))
          .filter(line -> WARNING_OF_SAMPO.matcher(line).matches())
          .filter(line -> !WARNING_OF_TIME.matcher(line).matches())
          .forEach(line -> violations.add("node %d has logged: %s".formatted(node.index, line)));
    }
  }

  private void fail() throws IOException, InterruptedException {
    var first = members.getFirst();
    var replaced = members.getLast();
    var client = nodes.getLast();
    replaced.kill();
    Folders.delete(replaced.data());
    replaced.start();
    awaitService("the replacement", nodes);

    awaitReporterOn(client);
    client.kill();
    awaitService("the kill of the singleton's node", members);
    client.start();
    awaitService("its restart", nodes);

    awaitReporterOn(first);
    var minority = List.of(first, client);
    for (var one : minority) {
      one.allowEnd();
      for (var other : without(minority)) {
        network.cut(one.index, other.index);
        network.cut(other.index, one.index);
      }
    }
    await(
        "the end of the side without a quorum",
        () -> minority.stream().noneMatch(ShopNode::isRunning));
    awaitService("the partition", without(minority));
    network.heal();
    start(minority);
    awaitService("its end", nodes);

    for (var node : nodes) {
      node.kill();
    }
    // The replaced member and one more are a quorum.
    start(List.of(first, replaced));
    awaitService("the kill of all", List.of(first, replaced));
  }

  private List<ShopNode> without(List<ShopNode> some) {
    return nodes.stream().filter(node -> !some.contains(node)).toList();
  }

  private static void start(List<ShopNode> some) throws IOException {
    for (var node : some) {
      node.start();
    }
  }

  /// Waits until these nodes are ready, and counters and singleton work.
  private void awaitService(String after, List<ShopNode> serving) {
    await("ready nodes after " + after, () -> areReady(serving));
    var before = customers.values();
    // A node that is downed meanwhile is not ready, long before its process ends.
    await(
        "working counters and a singleton after " + after,
        () -> customers.areBeyond(before) && !reporters().isEmpty() && areReady(serving));
    System.out.printf(
        "%3d s: all serve after %s%n", (System.nanoTime() - begun) / 1_000_000_000, after);
  }

  private boolean areReady(List<ShopNode> some) throws InterruptedException {
    for (var node : some) {
      if (customers.send(node, "GET", "/ready").isEmpty()) {
        return false;
      }
    }
    return true;
  }

  /// Asks the store, through the ask pattern, until the singleton has reported from this node.
  private void awaitReporterOn(ShopNode node) {
    await(
        "the report of the singleton from node " + node.index,
        () -> {
          var said = customers.send(members.getFirst(), "GET", "/reporter").orElse("");
          return said.contains("@" + node.host() + ":")
              && reporters().contains(node.lives.getLast().log.toString());
        });
  }

  /// The logs of the processes in which the singleton runs now.
  private List<String> reporters() {
    return runs().of("reporter").stream()
        .filter(run -> run.to().equals(Instant.MAX))
        .map(Runs.Run::process)
        .toList();
  }

  private void await(String what, Callable<Boolean> condition) {
    Awaitility.await(what)
        .pollInterval(Duration.ofMillis(500))
        .pollInSameThread()
        .atMost(STEP)
        .failFast(() -> nodes.forEach(ShopNode::requireNoNeedlessEnd))
        .until(condition);
  }

  private Runs runs() {
    var runs = new Runs();
    for (var node : nodes) {
      node.lives.forEach(life -> runs.add(life.log.toString(), life.lines(), life.killed));
    }
    return runs;
  }

  private void checkRuns() {
    var runs = runs();
    runs.twice().forEach(pair -> violations.add("ran twice: " + pair));
    if (runs.of("reporter").size() < 4 || runs.of("counter-0").size() < 2) {
      violations.add("the logs show too few moves: " + runs.of("reporter"));
    }
    System.out.printf(
        "%d runs of the singleton; the counters are at %s%n",
        runs.of("reporter").size(), customers.values());
  }
}
