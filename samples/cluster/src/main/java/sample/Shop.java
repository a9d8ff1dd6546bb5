package sample;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedStage;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.ClusterSingleton;
import org.apache.pekko.cluster.typed.SingletonActor;
import sampo.cluster.LocalMember;
import sampo.cluster.SampoCluster;
import sampo.pekko.ask.SampoStore;
import sampo.pekko.ask.Store;

/// A node of a Pekko cluster that needs no other service. Nodes 1 to 3 each run a member of Sampo,
/// and further ones are only clients: `application.conf` says so.
///
/// - `POST /counters/ID` increments a sharded, durable counter.
/// - `GET /reporter` tells where the singleton runs.
/// - `GET /ready` succeeds when the next node can be restarted.
public final class Shop {

  private static final Duration TIMEOUT = Duration.ofSeconds(15);

  private Shop() {}

  public static void main(String[] none) throws IOException {
    ActorSystem<Void> node = ActorSystem.create(Behaviors.empty(), "shop");
    var store = SampoStore.get(node).ref();
    ClusterSharding.get(node).init(Entity.of(Counter.TYPE, one -> new Counter(one.getEntityId())));
    ClusterSingleton.get(node).init(SingletonActor.of(Reporter.create(store), "reporter"));

    var member = SampoCluster.get(node).member();
    // A node without its member would look healthy, while the next failure costs the quorum.
    member.ifPresent(own -> own.whenStopped().whenComplete((_, _) -> node.terminate()));

    var host = node.address().getHost().orElseThrow();
    int port = node.settings().config().getInt("shop.http-port");
    var http = HttpServer.create(new InetSocketAddress(host, port), 0);
    http.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
    http.createContext("/counters/", call -> respond(call, increment(node, call)));
    http.createContext("/reporter", call -> respond(call, reporter(node)));
    CompletionStage<?> serving =
        member.<CompletionStage<?>>map(LocalMember::whenReady).orElse(completedStage(null));
    http.createContext("/ready", call -> respond(call, serving.thenApply(_ -> requireUp(node))));
    http.start();
  }

  private static CompletionStage<Long> increment(ActorSystem<?> node, HttpExchange call) {
    var id = call.getRequestURI().getPath().substring("/counters/".length());
    return ClusterSharding.get(node)
        .entityRefFor(Counter.TYPE, id)
        .ask(Counter.Increment::new, TIMEOUT);
  }

  private static CompletionStage<String> reporter(ActorSystem<?> node) {
    CompletionStage<Store.GetReply> reply =
        AskPattern.ask(
            SampoStore.get(node).ref(),
            replyTo -> new Store.Get("shop/reporter", replyTo),
            TIMEOUT,
            node.scheduler());
    return reply.thenApply(
        read ->
            switch (read) {
              case Store.Found found -> found.text();
              case Store.NotFound() -> "nowhere yet";
              case Store.Rejected(_, var cause) -> throw new CompletionException(cause);
            });
  }

  private static String requireUp(ActorSystem<?> node) {
    var status = Cluster.get(node).selfMember().status();
    if (!status.equals(MemberStatus.up())) {
      throw new IllegalStateException("this node is not up in the Pekko cluster, but " + status);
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
