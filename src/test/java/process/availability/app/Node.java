package process.availability.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedStage;
import static java.util.stream.Collectors.joining;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.cluster.typed.ClusterSingleton;
import org.apache.pekko.cluster.typed.SingletonActor;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.query.javadsl.CurrentEventsByPersistenceIdQuery;
import sampo.cluster.SampoCluster;

/// A node with sharded counters and ledgers, a singleton behind its proxy, and remembered entities.
/// Only its configuration says whether it carries a member.
///
/// - `/increment/ID` asks an entity, or the singleton for the id `singleton`.
/// - `/append/ID/EVENT` asks a ledger, and `/events/ID` reads its journal.
/// - `/remember/ID` starts an entity that gets no further message.
/// - `/form` begins a new Pekko cluster.
/// - `/view` has the lines of `process.availability.View`.
public final class Node {

  public static final int HTTP_PORT = 8080;
  public static final String SINGLETON = "singleton";

  private static final EntityTypeKey<Counter.Command> COUNTER =
      EntityTypeKey.create(Counter.Command.class, "Counter");
  private static final EntityTypeKey<Ledger.Command> LEDGER =
      EntityTypeKey.create(Ledger.Command.class, "Ledger");
  private static final EntityTypeKey<String> REMEMBERED =
      EntityTypeKey.create(String.class, "Remembered");

  private final ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "shop");
  private final Cluster cluster = Cluster.get(system);
  private final ClusterSharding sharding = ClusterSharding.get(system);
  private final Set<String> remembered = ConcurrentHashMap.newKeySet();
  private final ActorRef<Counter.Command> singleton;
  private final CompletionStage<?> member;

  private Node() {
    var stop = new Counter.Stop();
    sharding.init(
        Entity.of(COUNTER, entity -> new Counter(entity.getEntityId())).withStopMessage(stop));
    var ledgers = Entity.of(LEDGER, entity -> new Ledger(entity.getEntityId()));
    sharding.init(ledgers.withStopMessage(new Ledger.Stop()));
    sharding.init(Entity.of(REMEMBERED, entity -> remembered(entity.getEntityId())));
    var one = SingletonActor.of(new Counter(SINGLETON), SINGLETON).withStopMessage(stop);
    singleton = ClusterSingleton.get(system).init(one);
    boolean carries = !system.settings().config().getObject("sampo.cluster.members").isEmpty();
    member =
        carries && SampoCluster.get(system).member().isPresent()
            ? SampoCluster.get(system).member().orElseThrow().whenReady()
            : completedStage(null);
  }

  /// @param rehearsal any argument makes the node load its classes, and exit
  public static void main(String[] rehearsal) throws IOException {
    if (rehearsal.length > 0) {
      // The actor system would keep a failed rehearsal alive, and the test waiting for it.
      Thread.currentThread()
          .setUncaughtExceptionHandler((_, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
          });
    }
    var node = new Node();
    var host = node.system.address().getHost().orElseThrow();
    var http = HttpServer.create(new InetSocketAddress(host, HTTP_PORT), 0);
    http.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
    http.createContext("/", node::respond);
    http.start();
    if (rehearsal.length > 0) {
      node.handle("form", "", "");
      node.member.toCompletableFuture().join();
      node.increment("0", Duration.ofMinutes(2)).toCompletableFuture().join();
      node.increment(SINGLETON, Duration.ofMinutes(2)).toCompletableFuture().join();
      System.exit(0);
    }
  }

  private Behavior<String> remembered(String id) {
    return Behaviors.setup(_ -> {
      remembered.add(id);
      return Behaviors.receive(String.class)
          .onSignal(
              PostStop.class,
              _ -> {
                remembered.remove(id);
                return Behaviors.same();
              })
          .onAnyMessage(_ -> Behaviors.same())
          .build();
    });
  }

  private CompletionStage<Long> increment(String id, Duration timeout) {
    return AskPattern.ask(
        id.equals(SINGLETON) ? singleton : sharding.entityRefFor(COUNTER, id),
        Counter.Increment::new,
        timeout,
        system.scheduler());
  }

  private CompletionStage<String> events(String id) {
    return PersistenceQuery.get(system)
        .getReadJournalFor(
            CurrentEventsByPersistenceIdQuery.class, "pekko.persistence.query.journal.sampo")
        .currentEventsByPersistenceId(id, 0, Long.MAX_VALUE)
        .runFold("", (lines, one) -> lines + one.sequenceNr() + " " + one.event() + "\n", system);
  }

  private Object handle(String command, String id, String event) {
    switch (command) {
      case "append" -> {
        return sharding
            .entityRefFor(LEDGER, id)
            .<String>ask(replyTo -> new Ledger.Append(event, replyTo), Duration.ofSeconds(5))
            .toCompletableFuture()
            .join();
      }
      case "events" -> {
        return events(id).toCompletableFuture().join();
      }
      case "increment" -> {
        return increment(id, Duration.ofSeconds(5)).toCompletableFuture().join();
      }
      case "remember" -> sharding.entityRefFor(REMEMBERED, id).tell("start");
      case "form" -> cluster.join(cluster.selfAddress());
      default -> {}
    }
    return view();
  }

  private String view() {
    var state = cluster.state();
    var up =
        StreamSupport.stream(state.getMembers().spliterator(), false)
            .filter(node -> node.status().equals(MemberStatus.up()))
            .filter(node -> !state.getUnreachable().contains(node))
            .sorted(Comparator.comparingInt(Member::upNumber))
            .map(node -> node.address().getHost().orElseThrow());
    return "%d\n%s\n%s\n%b"
        .formatted(
            state.members().size(),
            up.collect(joining(" ")),
            String.join(" ", remembered),
            member
                .thenApply(_ -> true)
                .exceptionally(_ -> false)
                .toCompletableFuture()
                .getNow(false));
  }

  private void respond(HttpExchange call) throws IOException {
    var words = (call.getRequestURI().getPath() + "//").split("/", -1);
    int status = 200;
    Object body;
    try {
      body = handle(words[1], words[2], words[3]);
    } catch (CompletionException failed) {
      status = 503;
      body = failed.getCause();
    }
    try (call) {
      byte[] bytes = body.toString().getBytes(UTF_8);
      call.sendResponseHeaders(status, bytes.length);
      call.getResponseBody().write(bytes);
    }
  }
}
