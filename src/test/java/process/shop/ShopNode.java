package process.shop;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import torture.Namespaces;

/// One node of the sample, on a host of its own. Only its addresses, its secret and the time after
/// which it warns of a stalled disk differ from the sample's `application.conf`.
final class ShopNode {

  static final int MEMBERS = 3;

  /// One process of the node, with a log of its own.
  static final class Life {
    final Process process;
    final Path log;

    /// The time of a kill, which the log cannot show.
    @Nullable Instant killed;

    private boolean mayEnd;

    private Life(Process process, Path log) {
      this.process = process;
      this.log = log;
    }

    List<String> lines() {
      try {
        return Files.readAllLines(log);
      } catch (IOException unreadable) {
        throw new UncheckedIOException(unreadable);
      }
    }
  }

  final int index;
  final List<Life> lives = new ArrayList<>();
  private final Namespaces network;
  private final Path directory;
  private final String classPath;

  ShopNode(int index, Namespaces network, Path directory, String classPath) {
    this.index = index;
    this.network = network;
    this.directory = directory;
    this.classPath = classPath;
  }

  String host() {
    return network.host(index);
  }

  String url(String path) {
    return "http://%s:808%d%s".formatted(host(), index + 1, path);
  }

  Path data() {
    return directory.resolve("data/shop-" + (index + 1));
  }

  void start() throws IOException {
    var command = new ArrayList<String>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    // The first process that stops leaves its classes, so that the later startups cost less.
    boolean isFirst = index == 0 && lives.isEmpty();
    Stream.of(
            (isFirst ? "-XX:ArchiveClassesAtExit=" : "-XX:SharedArchiveFile=") + "classes.jsa",
            "-Xmx384m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:-UsePerfData",
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow",
            "-Djava.io.tmpdir=" + directory,
            "-Dsampo.journal.stall-after=3m",
            "-Dsampo.cluster.peer-secret-file=" + directory.resolve("secret"),
            "-Dpekko.remote.artery.canonical.hostname=" + host())
        .forEach(command::add);
    for (int i = 0; i < MEMBERS; i++) {
      command.add("-Dsampo.cluster.members.shop-%d=%s:2380".formatted(i + 1, network.host(i)));
      command.add(
          "-Dpekko.cluster.seed-nodes.%d=pekko://shop@%s:1735%d"
              .formatted(i, network.host(i), i + 1));
    }
    command.addAll(List.of("-cp", classPath, "sample.Shop"));
    var log = directory.resolve("shop-%d-life-%d.log".formatted(index + 1, lives.size() + 1));
    var builder = new ProcessBuilder(network.on(index, command)).directory(directory.toFile());
    builder.environment().put("NODE", Integer.toString(index + 1));
    lives.add(
        new Life(builder.redirectErrorStream(true).redirectOutput(log.toFile()).start(), log));
  }

  boolean isRunning() {
    return !lives.isEmpty() && lives.getLast().process.isAlive();
  }

  /// Says that the current process has a reason to end.
  void allowEnd() {
    lives.getLast().mayEnd = true;
  }

  /// A node of the sample exits when it is downed, and when its member fails.
  void requireNoNeedlessEnd() {
    if (!lives.isEmpty() && !isRunning() && !lives.getLast().mayEnd) {
      throw new AssertionError("a healthy node has ended: " + lives.getLast().log);
    }
  }

  /// Sends SIGTERM.
  void beginStop() {
    allowEnd();
    lives.getLast().process.destroy();
  }

  void kill() throws InterruptedException {
    requireNoNeedlessEnd();
    allowEnd();
    lives.getLast().process.destroyForcibly().waitFor();
    lives.getLast().killed = Instant.now();
  }
}
