package application;

import com.typesafe.config.ConfigFactory;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import sampo.pekko.ask.SampoStore;
import sampo.pekko.ask.Store;

/// An actor with two message adapters, whose read the cluster rejects.
public final class Application {

  private Application() {}

  private static Behavior<String> reading(CompletableFuture<String> adapter) {
    return Behaviors.setup(context -> {
      var reads = context.messageAdapter(Store.GetReply.class, reply -> "reads");
      context.messageAdapter(Store.SubscriptionEvent.class, event -> "subscriptions");
      SampoStore.get(context.getSystem()).ref().tell(new Store.Get("", reads));
      return Behaviors.receiveMessage(name -> {
        adapter.complete(name);
        return Behaviors.same();
      });
    });
  }

  public static void main(String[] arguments) throws Exception {
    var settings =
        ConfigFactory.parseMap(Map.of("sampo.client.endpoints", List.of(arguments[2])))
            .withFallback(ConfigFactory.load());
    var adapter = new CompletableFuture<String>();
    var system = ActorSystem.create(reading(adapter), "shop", settings);
    try {
      var used = adapter.get(60, TimeUnit.SECONDS);
      if (!used.equals("reads")) {
        throw new IllegalStateException("a rejected read has passed the adapter for " + used);
      }
      System.out.println("ok: " + arguments[0] + " Java " + Runtime.version().feature());
    } finally {
      system.terminate();
    }
  }
}
