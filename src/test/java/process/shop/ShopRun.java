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
/// nodes. After each step all counters must go on, and the singleton must run.
///
/// 1. Three nodes start, each with a member. A fourth, which is only a client, joins them.
/// 2. The nodes with members are restarted in turn. Sampo may log no warning up to here. From here
///    to the end of step 4, the network between the nodes is slow.
/// 3. The node of the singleton is killed, and starts again with its data.
/// 4. One node with a member and the client are cut off from the other two, which is half of the
///    Pekko cluster. The side with the quorum survives.
/// 5. A node with a member is killed, and replaced by one without data.
/// 6. All nodes are killed at once, and start again.
public final class ShopRun {

  private static final Duration STEP = Duration.ofMinutes(3);

  private static final Network.Link SLOW = new Network.Link(Duration.ofMillis(20), 20_000, 0);

  /// Sampo's own loggers, and those of Pekko in any actor system but the application's.
  private static final Pattern WARNING_OF_SAMPO =
      Pattern.compile("\\S+ (WARN|ERROR) ((sampo|actors)\\.|\\S+ \\[(sampo|shop-sampo)]).*");

  private final Namespaces network = new Namespaces(ShopNode.MEMBERS + 1);
  private final List<ShopNode> nodes;
  private final List<ShopNode> members;
  private final Customers customers;
  private final List<String> violations = new ArrayList<>();
  private final long begun = System.nanoTime();
  private boolean hasFaults;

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
    } catch (IOException | InterruptedException | RuntimeException failure) {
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
          .forEach(line -> violations.add("node %d has logged: %s".formatted(node.index, line)));
    }
  }

  private void fail() throws IOException, InterruptedException {
    hasFaults = true;
    var owner = reporterAmong(nodes);
    owner.kill();
    awaitService("the kill of the singleton's node", without(List.of(owner)));
    owner.start();
    awaitService("its restart", nodes);

    var next = reporterAmong(nodes);
    var minority = List.of(members.contains(next) ? next : members.getFirst(), nodes.getLast());
    for (var one : minority) {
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

    var lost = members.getLast();
    lost.kill();
    Folders.delete(lost.data());
    lost.start();
    awaitService("the replacement", nodes);

    for (var node : nodes) {
      node.kill();
    }
    // The replaced member and one more are a quorum.
    start(List.of(members.getFirst(), lost));
    awaitService("the kill of all", List.of(members.getFirst(), lost));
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
    await(
        "ready nodes after " + after,
        () -> {
          supervise(serving);
          for (var node : serving) {
            if (customers.send(node, "GET", "/ready").isEmpty()) {
              return false;
            }
          }
          return true;
        });
    var before = customers.values();
    await(
        "working counters and a singleton after " + after,
        () -> {
          supervise(serving);
          return customers.areBeyond(before)
              && runs().of("reporter").stream().anyMatch(run -> run.to().equals(Instant.MAX));
        });
    System.out.printf(
        "%3d s: all serve after %s%n", (System.nanoTime() - begun) / 1_000_000_000, after);
  }

  /// After a fault on a busy machine, the resolver may down more nodes than it must. Before the
  /// first fault, no node may end unasked.
  private void supervise(List<ShopNode> serving) throws IOException {
    var ended = serving.stream().filter(node -> !node.isRunning()).toList();
    if (!ended.isEmpty() && !hasFaults) {
      throw new IllegalStateException("a node has ended: " + ended.getFirst().lives.getLast().log);
    }
    start(ended);
  }

  /// Asks the store, through the ask pattern, until it names the node on which the singleton runs.
  private ShopNode reporterAmong(List<ShopNode> some) {
    var found = new ArrayList<ShopNode>();
    await(
        "the report of the singleton",
        () -> {
          var said = customers.send(some.getFirst(), "GET", "/reporter").orElse("");
          var running =
              runs().of("reporter").stream()
                  .filter(run -> run.to().equals(Instant.MAX))
                  .map(Runs.Run::process)
                  .toList();
          some.stream()
              .filter(node -> said.contains("@" + node.host() + ":"))
              .filter(node -> running.contains(node.lives.getLast().log.toString()))
              .forEach(found::add);
          return !found.isEmpty();
        });
    return found.getFirst();
  }

  private static void await(String what, Callable<Boolean> condition) {
    Awaitility.await(what)
        .pollInterval(Duration.ofMillis(500))
        .pollInSameThread()
        .atMost(STEP)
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
