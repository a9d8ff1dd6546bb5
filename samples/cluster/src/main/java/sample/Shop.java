package sample;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.ClusterSingleton;
import org.apache.pekko.cluster.typed.SingletonActor;
import sampo.cluster.SampoCluster;
import sampo.pekko.SampoHealthCheck;
import sampo.pekko.ask.SampoStore;

/// A node of a Pekko cluster that needs no other service. Three nodes each run a member of Sampo,
/// and further ones are only clients: `application.conf` or `kubernetes.conf` says which.
///
/// - `POST /accounts/ID/AMOUNT` deposits into a sharded, event-sourced account.
/// - `POST /counters/ID` increments a sharded, durable counter.
/// - `GET /reporter` asks the singleton where it runs.
/// - `GET /ready` succeeds when the next node can be restarted.
public final class Shop {

  private static final Duration TIMEOUT = Duration.ofSeconds(15);
  private static final Pattern DEPOSIT = Pattern.compile("/accounts/([^/|]+)/(\\d{1,9})");

  private final ActorSystem<?> node;
  private final ActorRef<Reporter.Message> reporter;

  Shop(ActorSystem<?> node) {
    this.node = node;
    var accounts = Entity.of(Account.TYPE, one -> new Account(one.getEntityId()));
    ClusterSharding.get(node).init(accounts.withStopMessage(new Account.Stop()));
    var counters = Entity.of(Counter.TYPE, one -> new Counter(one.getEntityId()));
    ClusterSharding.get(node).init(counters.withStopMessage(new Counter.Stop()));
    var singleton = SingletonActor.of(Reporter.create(SampoStore.get(node).ref()), "reporter");
    this.reporter = ClusterSingleton.get(node).init(singleton);
  }

  public static void main(String[] none) throws IOException {
    ActorSystem<Void> node = ActorSystem.create(Behaviors.empty(), "shop");
    // A node without its member must end, or the next failure costs the quorum.
    SampoCluster.get(node)
        .member()
        .ifPresent(own -> own.whenStopped().whenComplete((_, _) -> node.terminate()));
    new Shop(node).serve();
  }

  CompletionStage<Long> deposit(String id, long amount) {
    return ClusterSharding.get(node)
        .entityRefFor(Account.TYPE, id)
        .ask(replyTo -> new Account.Deposit(amount, replyTo), TIMEOUT);
  }

  CompletionStage<Long> increment(String id) {
    return ClusterSharding.get(node)
        .entityRefFor(Counter.TYPE, id)
        .ask(Counter.Increment::new, TIMEOUT);
  }

  CompletionStage<String> locateReporter() {
    return AskPattern.ask(reporter, Reporter.Locate::new, TIMEOUT, node.scheduler());
  }

  private void serve() throws IOException {
    var host = node.address().getHost().orElseThrow();
    int port = node.settings().config().getInt("shop.http-port");
    var store = new SampoHealthCheck(node.classicSystem());
    var http = HttpServer.create(new InetSocketAddress(host, port), 0);
    http.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
    http.createContext("/accounts/", call -> respond(call, deposit(call)));
    http.createContext("/counters/", call -> respond(call, increment(idOf(call))));
    http.createContext("/reporter", call -> respond(call, locateReporter()));
    http.createContext("/ready", call -> respond(call, store.get().thenApply(this::requireReady)));
    http.start();
    // Open requests get their responses before the node gives up its shards.
    CoordinatedShutdown.get(node)
        .addTask(
            CoordinatedShutdown.PhaseServiceRequestsDone(),
            "stop-http",
            () -> CompletableFuture.runAsync(() -> http.stop(4)).thenApply(_ -> Done.done()));
  }

  private CompletionStage<Long> deposit(HttpExchange call) {
    var path = DEPOSIT.matcher(call.getRequestURI().getPath());
    return path.matches()
        ? deposit(path.group(1), Long.parseLong(path.group(2)))
        : CompletableFuture.failedFuture(new IllegalArgumentException("use /accounts/ID/AMOUNT"));
  }

  private static String idOf(HttpExchange call) {
    return call.getRequestURI().getPath().substring("/counters/".length());
  }

  private String requireReady(boolean storeServes) {
    var status = Cluster.get(node).selfMember().status();
    if (!status.equals(MemberStatus.up())) {
      throw new IllegalStateException("this node is not up in the Pekko cluster, but " + status);
    }
    if (!storeServes) {
      throw new IllegalStateException("Sampo does not serve this node");
    }
    return "ready";
  }

  private static void respond(HttpExchange call, CompletionStage<?> result) throws IOException {
    int status = 200;
    Object body;
    try {
      body = result.toCompletableFuture().join();
    } catch (CompletionException failed) {
      status = 503;
      body = failed.getCause();
    }
    try (call) {
      call.sendResponseHeaders(status, 0);
      call.getResponseBody().write((body + "\n").getBytes(UTF_8));
    }
  }
}
