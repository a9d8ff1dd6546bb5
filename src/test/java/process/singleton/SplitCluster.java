package process.singleton;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import process.fixture.Member;
import process.fixture.Processes;
import sampo.SampoNode;
import sampo.config.flags.Flags;
import torture.Namespaces;
import torture.Sandbox;

/// Pauses the holder of the lease, and cuts it off from the other nodes. Runs in a [Sandbox], whose
/// end is the end of all nodes.
///
/// 1. A member of Sampo and three nodes start. The singleton works on one of them.
/// 2. Its process is paused for longer than the lease lasts, until the singleton works on another
///    node, and then goes on.
/// 3. The next holder is cut off from the other two nodes, but not from Sampo.
/// 4. The next holder is cut off from the other two nodes and from Sampo.
/// 5. After each step one side ends by itself: the one that does not get the lease of the
///    split-brain resolver. Its nodes are started again.
/// 6. No two nodes may have held the lease at the same time.
public final class SplitCluster {

  private static final int NODES = 3;

  private final Path folder;
  private final Namespaces network;
  private final List<String> hosts;
  private final String member;
  private final List<Process> processes = new ArrayList<>();

  private SplitCluster(Path folder, Namespaces network, String member) {
    this.folder = folder;
    this.network = network;
    this.member = member;
    this.hosts = IntStream.range(0, NODES).mapToObj(network::host).toList();
  }

  /// @param folder an empty folder for data and logs
  public static void main(String[] folder) throws Exception {
    var network = new Namespaces(NODES);
    var data = Path.of(folder[0]);
    var host = Namespaces.OWN_HOST;
    var flags =
        Flags.parse(
            "--name=m1",
            "--data-dir=" + data.resolve("m1"),
            "--listen-client-urls=http://%s:2379".formatted(host),
            "--advertise-client-urls=http://%s:2379".formatted(host),
            "--listen-peer-urls=http://%s:2380".formatted(host),
            "--initial-advertise-peer-urls=http://%s:2380".formatted(host));
    var _ = SampoNode.start(flags);
    boolean isKept = false;
    try {
      isKept = new SplitCluster(data, network, host + ":2380").run();
    } catch (IOException | RuntimeException failure) {
      failure.printStackTrace();
    }
    Runtime.getRuntime().halt(isKept ? 0 : 1);
  }

  /// @return whether no two nodes have held the lease at the same time
  private boolean run() throws IOException {
    for (int node = 0; node < NODES; node++) {
      processes.add(start(node));
    }
    int first = awaitHolder(SplitCluster::isWhole);
    signal(first, "STOP");
    var _ = awaitHolder(claim -> !claim.holder().startsWith(network.host(first)));
    signal(first, "CONT");
    int second = replaceLosers(first);

    for (int node = 0; node < NODES; node++) {
      if (node != second) {
        network.cut(second, node);
        network.cut(node, second);
      }
    }
    int third = replaceLosers(second);

    network.isolate(third);
    int fourth = replaceLosers(third);
    var claims = claims();
    System.out.printf(
        "the singleton worked %d times, on nodes %d, %d, %d and %d%n",
        claims.size(), first, second, third, fourth);
    var violations = Claim.violations(claims);
    violations.forEach(pair -> System.out.println("two holders at a time: " + pair));
    return violations.isEmpty();
  }

  private Process start(int node) throws IOException {
    var arguments =
        Stream.concat(
                Stream.of(network.host(node), member, folder.resolve("claims-" + node).toString()),
                hosts.stream())
            .toList();
    return new ProcessBuilder(network.on(node, Sandbox.program(Node.class, arguments)))
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(log(node).toFile()))
        .start();
  }

  private Path log(int node) {
    return folder.resolve("node-" + node + ".log");
  }

  private void signal(int node, String signal) {
    var pid = Long.toString(processes.get(node).pid());
    var _ = Processes.run(Map.of(), "", List.of("kill", "-" + signal, pid));
  }

  private static boolean isWhole(Claim claim) {
    return claim.nodes() == NODES;
  }

  /// Waits until a node that was apart from the others has ended, or until these have. Then brings
  /// all together again.
  ///
  /// @return the node on which the singleton works when all are together again
  private int replaceLosers(int apart) throws IOException {
    var others = IntStream.range(0, NODES).filter(node -> node != apart).toArray();
    Awaitility.await("the end of one side")
        .atMost(Member.TIMEOUT)
        .until(() -> hasEnded(apart) || Arrays.stream(others).allMatch(this::hasEnded));
    network.heal();
    return awaitHolder(SplitCluster::isWhole);
  }

  /// Both sides may end, one a little later than the other. A node that has ended may also be the
  /// only one that the others can join.
  private void restartEnded() throws IOException {
    for (int node = 0; node < NODES; node++) {
      if (hasEnded(node)) {
        processes.set(node, start(node));
      }
    }
  }

  private boolean hasEnded(int node) {
    return !processes.get(node).isAlive();
  }

  /// Waits until a node does work of the singleton that meets a condition. Nodes that end are
  /// started again.
  private int awaitHolder(Predicate<Claim> condition) {
    long now = System.nanoTime();
    return Awaitility.await("the singleton works")
        .atMost(Member.TIMEOUT)
        .until(
            () -> {
              restartEnded();
              return IntStream.range(0, NODES)
                  .filter(node ->
                      claims(node).stream()
                          .anyMatch(claim -> claim.before() > now && condition.test(claim)))
                  .findFirst()
                  .orElse(-1);
            },
            node -> node >= 0);
  }

  private List<Claim> claims() {
    return IntStream.range(0, NODES).boxed().flatMap(node -> claims(node).stream()).toList();
  }

  /// The last line may still be incomplete.
  private List<Claim> claims(int node) {
    var file = folder.resolve("claims-" + node);
    try {
      var text = Files.exists(file) ? Files.readString(file) : "";
      return text.substring(0, text.lastIndexOf('\n') + 1).lines().map(Claim::parse).toList();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
