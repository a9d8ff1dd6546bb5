package process.availability;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import process.availability.app.Node;
import process.fixture.Processes;
import torture.Namespaces;

/// The processes of one node of the application, one after the other. Thread-safe.
final class Host {

  static final int COUNT = 5;

  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  final int index;
  final Path directory;
  private final Namespaces network;
  private final Build build;
  private final Series series;

  private Setup setup;
  private int lives;
  private @Nullable Process process;

  /// Whether the trial wants the process to run.
  private boolean shallRun;

  private volatile boolean takesCalls;

  Host(int index, Namespaces network, Path trial, Build build, Series series, Setup setup) {
    this.index = index;
    this.network = network;
    this.directory = trial.resolve("node-" + index);
    this.build = build;
    this.series = series;
    this.setup = setup;
  }

  String address() {
    return network.host(index);
  }

  /// No node is its own seed, so none forms a cluster unasked.
  private String settings() {
    String seeds =
        IntStream.range(0, COUNT)
            .filter(other -> other != index)
            .mapToObj(other -> "\"pekko://shop@%s:17355\"".formatted(network.host(other)))
            .collect(joining(", "));
    return setup.settings(IntStream.range(0, Setup.MEMBERS).mapToObj(network::host).toList())
        + series.settings()
        + Build.COMMON_SETTINGS
        + "pekko.remote.artery.canonical.hostname = \"%s\"\n".formatted(address())
        + "pekko.cluster.seed-nodes = [%s]\n".formatted(seeds);
  }

  synchronized void change(Setup next) {
    setup = next;
  }

  synchronized void start() {
    try {
      Files.writeString(Files.createDirectories(directory).resolve("node.conf"), settings());
      process =
          new ProcessBuilder(network.on(index, build.command(setup)))
              .directory(directory.toFile())
              .redirectErrorStream(true)
              .redirectOutput(directory.resolve("life-%d.log".formatted(++lives)).toFile())
              .start();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
    shallRun = true;
    takesCalls = false;
  }

  synchronized boolean shallRun() {
    return shallRun;
  }

  synchronized boolean isAlive() {
    return process != null && process.isAlive();
  }

  /// Does what systemd or Kubernetes would.
  ///
  /// @return whether the process had ended by itself
  synchronized boolean restartIfEnded() {
    boolean hasEnded = shallRun && !isAlive();
    if (hasEnded) {
      start();
    }
    return hasEnded;
  }

  /// Ends the process without waiting for that.
  synchronized void end(String signal) {
    shallRun = false;
    signal(signal);
  }

  /// Callers leave a node at once that gets a signal, until it says again that it is up.
  synchronized void signal(String name) {
    takesCalls = false;
    if (process != null) {
      var _ = Processes.run(Map.of(), "", List.of("kill", "-" + name, "" + process.pid()));
    }
  }

  boolean takesCalls() {
    return takesCalls;
  }

  /// Asks the node, as the probe of a load balancer does.
  Optional<View> probe() {
    var view = send("/view", Duration.ofSeconds(2)).map(View::parse);
    synchronized (this) {
      takesCalls = shallRun && view.filter(own -> own.up().contains(address())).isPresent();
    }
    return view;
  }

  /// @return the body; empty unless the request has succeeded
  Optional<String> send(String path, Duration timeout) {
    var request =
        HttpRequest.newBuilder(
                URI.create("http://%s:%d%s".formatted(address(), Node.HTTP_PORT, path)))
            .POST(HttpRequest.BodyPublishers.noBody())
            .timeout(timeout)
            .build();
    try {
      var response = HTTP.send(request, HttpResponse.BodyHandlers.ofString());
      return Optional.of(response.body()).filter(_ -> response.statusCode() == 200);
    } catch (IOException failed) {
      return Optional.empty();
    } catch (InterruptedException ended) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }
}
