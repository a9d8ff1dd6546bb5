package application;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;

/// A node that runs twice. The second time, its entity starts without a message.
public final class Application {

  private static final EntityTypeKey<String> CART = EntityTypeKey.create(String.class, "Cart");

  private Application() {}

  public static void main(String[] arguments) throws Exception {
    var directory = Files.createTempDirectory(Path.of("target"), "ddata");
    run(directory, true);
    run(directory, false);
    System.out.println("ok: " + arguments[0] + " Java " + Runtime.version().feature());
  }

  private static void run(Path directory, boolean sends) throws Exception {
    var settings =
        Map.of(
            "pekko.actor.provider", "cluster",
            "pekko.remote.artery.canonical.hostname", "127.0.0.1",
            "pekko.remote.artery.canonical.port", "0",
            "pekko.remote.artery.bind.bind-timeout", "30 s",
            "pekko.cluster.sharding.remember-entities", "on",
            "pekko.cluster.sharding.remember-entities-store", "ddata",
            "pekko.cluster.sharding.number-of-shards", "1",
            "pekko.cluster.sharding.distributed-data.durable.lmdb.dir", directory + "/lmdb");
    var system =
        ActorSystem.create(
            Behaviors.empty(),
            "shop",
            ConfigFactory.parseMap(settings).withFallback(ConfigFactory.load()));
    try {
      Cluster.get(system).join(Cluster.get(system).selfAddress());
      var started = new CompletableFuture<Void>();
      var sharding = ClusterSharding.get(system);
      sharding.init(
          Entity.of(
              CART,
              entity -> {
                started.complete(null);
                return Behaviors.ignore();
              }));
      if (sends) {
        sharding.entityRefFor(CART, "1").tell("start");
      }
      started.get(60, TimeUnit.SECONDS);
    } finally {
      system.terminate();
      system.getWhenTerminated().toCompletableFuture().join();
    }
  }
}
