package application;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.ClusterSingleton;
import org.apache.pekko.cluster.typed.Join;
import org.apache.pekko.cluster.typed.SingletonActor;
import org.apache.pekko.stream.javadsl.Sink;
import sampo.client.Codec;
import sampo.client.KeySpace.Change;
import sampo.client.MalformedPair;
import sampo.client.SampoClient;
import sampo.pekko.ClientSystem;

/// An order service in a Pekko cluster of its own, as docs/guides/pekko.md describes one. It runs
/// over remoting and over gRPC, while the common pool of the JVM is blocked, and fails if the
/// client causes a warning or a dead letter.
///
/// The arguments are a name, the address of a member, and its URL for clients.
public final class Application {

  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private final String prefix;
  private final ActorSystem<Void> system;
  private final SampoClient client;

  private Application(String name, Config config) {
    prefix = "applications/" + name + "/";
    system = ActorSystem.create(Behaviors.empty(), name, config);
    client = ClientSystem.get(system).client();
  }

  public static void main(String[] arguments) throws Exception {
    var complaints = recordComplaints();
    var blocked = new Semaphore(0);
    int threads = ForkJoinPool.getCommonPoolParallelism();
    for (int i = 0; i < threads; i++) {
      ForkJoinPool.commonPool().execute(blocked::acquireUninterruptibly);
    }
    var overGrpc = ConfigFactory.parseMap(Map.of("sampo.client.endpoints", List.of(arguments[2])));
    try {
      new Application("asking", ConfigFactory.load()).run();
      new Application("calling", overGrpc.withFallback(ConfigFactory.load())).run();
    } finally {
      blocked.release(threads);
    }
    check(complaints.isEmpty(), "a quiet log, not " + complaints);
    System.out.println("ok: " + arguments[0] + " Java " + Runtime.version().feature());
  }

  private static List<String> recordComplaints() {
    var complaints = new CopyOnWriteArrayList<String>();
    Logger.getLogger("")
        .getHandlers()[0]
        .setFilter(line -> {
          if (isComplaint(line)) {
            complaints.add(line.getMessage() + " (" + line.getThrown() + ")");
          }
          return false;
        });
    return complaints;
  }

  /// Pekko Cluster has dead letters of its own when it stops, and warns of a busy machine.
  private static boolean isComplaint(LogRecord line) {
    String text = line.getLoggerName() + ": " + line.getMessage();
    boolean isOfCluster = text.contains("pekko.cluster.") || text.contains("/system/cluster");
    return !isOfCluster
        && (line.getLevel().intValue() >= Level.WARNING.intValue()
            || text.contains("dead letters"));
  }

  private void run() throws Exception {
    try {
      takeOrders();
      followConfiguration();
      runJobs();
      runSingleton();
    } finally {
      system.terminate();
      await(system.getWhenTerminated());
    }
  }

  private void takeOrders() throws Exception {
    var stock = client.keySpace(prefix + "stock/", Codec.UTF8, Codec.LONG);
    check(await(stock.create("bread", 10L)), "a new key");
    check(await(stock.update("bread", left -> left.orElse(0L) - 1)) == 9, "one bread less");
    String order = prefix + "orders/" + await(client.counter(prefix + "numbers").increment());
    var once = client.transaction().ifAbsent(order).put(order, "bread").otherwise().get(order);
    check(await(once.run()).getSucceeded(), "a new order");
    check(!await(once.run()).getSucceeded(), "no second order with its number");
  }

  private void followConfiguration() throws Exception {
    var limits = client.keySpace(prefix + "limits/", Codec.UTF8, Codec.LONG);
    await(client.put(prefix + "limits/a", "many"));
    var changes =
        limits
            .listAndWatch()
            .takeWhile(change -> !(change instanceof Change.Put))
            .runWith(Sink.seq(), system);
    await(limits.put("b", 3L));
    check(
        await(changes).stream()
            .anyMatch(change ->
                change instanceof Change.Interrupted<?, ?> interrupted
                    && interrupted.cause() instanceof MalformedPair),
        "a watch that goes on after a malformed value");
  }

  private void runJobs() throws Exception {
    var one = await(client.openSession(PATIENCE));
    var other = await(client.openSession(PATIENCE));
    for (var session : List.of(one, other)) {
      check(await(session.readLock(prefix + "prices", PATIENCE)).isHeld(), "two readers");
      check(await(session.semaphore(prefix + "printers", 2, PATIENCE)).isHeld(), "two places");
    }
    var first = await(one.lock(prefix + "job", PATIENCE));
    var second = other.lock(prefix + "job", PATIENCE);
    await(one.close());
    check(await(second).fencingToken() > first.fencingToken(), "a higher fencing token");
    var late = client.transaction().ifHeld(first).put(prefix + "report", "late");
    check(!await(late.run()).getSucceeded(), "no write of the former owner");
    await(other.close());
  }

  private void runSingleton() throws Exception {
    var cluster = Cluster.get(system);
    cluster.manager().tell(Join.create(cluster.selfMember().address()));
    var started = new CompletableFuture<Boolean>();
    Behavior<String> billing =
        Behaviors.setup(context -> {
          started.complete(true);
          return Behaviors.empty();
        });
    ClusterSingleton.get(system).init(SingletonActor.of(billing, "billing"));
    await(started);
    var leases = await(client.transaction().getAll("pekko/leases/" + system.name()).run());
    check(leases.getResponses(0).getResponseRange().getCount() == 1, "the singleton's lease");
  }

  private static <T> T await(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
  }

  private static void check(boolean holds, String expected) {
    if (!holds) {
      throw new AssertionError("expected " + expected);
    }
  }
}
