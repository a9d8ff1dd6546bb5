package sampo.pekko;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import process.fixture.Ports;

/// The applications of a test, each an actor system with its own remoting on loopback.
final class Applications implements AutoCloseable {

  private final List<ActorSystem<Void>> started = new CopyOnWriteArrayList<>();

  /// Starts an application.
  ///
  /// @param settings as in `application.conf`
  ActorSystem<Void> start(Map<String, ?> settings) {
    return start(settings, ConfigFactory.empty());
  }

  /// @param documented settings that `settings` override
  ActorSystem<Void> start(Map<String, ?> settings, Config documented) {
    ActorSystem<Void> system = create(settings, documented);
    started.add(system);
    return system;
  }

  /// Starts nodes at the same time, which form or join a Pekko cluster with Cluster Bootstrap, as
  /// in the documentation.
  ///
  /// @param settings of all nodes
  List<ActorSystem<Void>> bootstrap(int count, Map<String, ?> settings) {
    var starts =
        IntStream.range(0, count)
            .mapToObj(_ -> CompletableFuture.supplyAsync(() -> bootstrap(settings)))
            .toList();
    return starts.stream().map(CompletableFuture::join).toList();
  }

  private ActorSystem<Void> bootstrap(Map<String, ?> settings) {
    int management = Ports.free();
    Map<String, Object> all = new HashMap<>(settings);
    all.put("sampo.pekko.services.shop", ":" + management);
    all.put("pekko.management.http.hostname", "127.0.0.1");
    all.put("pekko.management.http.port", management);
    // All nodes have the same host here.
    all.put("pekko.management.cluster.bootstrap.contact-point.filter-on-fallback-port", "off");
    return start(all, documented("The first start of a Pekko cluster"));
  }

  /// The number of nodes that are up, as a node knows them.
  static long membersUp(ActorSystem<Void> node) {
    Iterable<Member> members = Cluster.get(node).state().getMembers();
    return StreamSupport.stream(members.spliterator(), false)
        .filter(member -> member.status().equals(MemberStatus.up()))
        .count();
  }

  static ActorSystem<Void> create(Map<String, ?> settings, Config documented) {
    Map<String, Object> all = new HashMap<>();
    all.put("pekko.actor.provider", "cluster");
    all.put("pekko.remote.artery.canonical.hostname", "127.0.0.1");
    all.put("pekko.remote.artery.canonical.port", 0);
    all.put("pekko.cluster.jmx.enabled", "off");
    all.put("pekko.loggers", List.of("org.apache.pekko.event.slf4j.Slf4jLogger"));
    all.putAll(settings);
    return ActorSystem.create(
        Behaviors.empty(),
        "shop",
        ConfigFactory.parseMap(all)
            .withFallback(documented)
            .withFallback(ConfigFactory.defaultReference())
            .resolve());
  }

  /// The configuration below a heading of the documentation.
  static Config documented(String heading) {
    try {
      var page = Files.readString(Path.of("docs", "guides", "pekko.md"));
      int first = page.indexOf("```hocon", page.indexOf("## " + heading)) + "```hocon".length();
      return ConfigFactory.parseString(page.substring(first, page.indexOf("```", first)));
    } catch (IOException missing) {
      throw new UncheckedIOException(missing);
    }
  }

  /// Stops an application in the same way as SIGTERM, and waits for its end.
  static void stop(ActorSystem<Void> system) {
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().join();
  }

  @Override
  public void close() {
    started.forEach(ActorSystem::terminate);
    CompletableFuture.allOf(
            started.stream()
                .map(system -> system.getWhenTerminated().toCompletableFuture())
                .toArray(CompletableFuture[]::new))
        .join();
  }
}
