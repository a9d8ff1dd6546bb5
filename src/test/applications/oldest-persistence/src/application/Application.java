package application;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.persistence.query.DeletedDurableState;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.state.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.state.javadsl.DurableStateBehavior;
import org.apache.pekko.stream.javadsl.Sink;
import sampo.pekko.state.SampoStateStore;

/// An entity with durable state, and each kind of call of the store; then [EventSourced] and
/// [LeasedShards].
///
/// The arguments are a name, the address of a member, and its URL for clients.
public final class Application {

  private static final String ID = UUID.randomUUID().toString();

  private Application() {}

  private static final class Counter extends DurableStateBehavior<ActorRef<Long>, Long> {
    Counter() {
      super(PersistenceId.ofUniqueId(ID));
    }

    @Override
    public Long emptyState() {
      return 0L;
    }

    @Override
    public String tag() {
      return ID;
    }

    @Override
    public CommandHandler<ActorRef<Long>, Long> commandHandler() {
      return (count, replyTo) -> Effect().persist(count + 1).thenReply(replyTo, next -> next);
    }
  }

  public static void main(String[] arguments) {
    var settings =
        ConfigFactory.parseMap(
                Map.of(
                    "pekko.persistence.state.plugin",
                    SampoStateStore.IDENTIFIER,
                    "pekko.remote.artery.canonical.hostname",
                    "127.0.0.1",
                    "sampo.client.contact-points",
                    List.of(arguments[1])))
            .withFallback(ConfigFactory.load());
    var system = ActorSystem.create(new Counter(), "shop", settings);
    try {
      use(system);
      EventSourced.run(system);
      LeasedShards.run(settings);
      System.out.println("ok: " + arguments[0] + " Java " + Runtime.version().feature());
    } finally {
      system.terminate();
    }
  }

  private static void use(ActorSystem<ActorRef<Long>> system) {
    var timeout = Duration.ofSeconds(60);
    Long count =
        get(AskPattern.ask(system, (ActorRef<Long> to) -> to, timeout, system.scheduler()));
    var store =
        DurableStateStoreRegistry.get(system).getDurableStateStoreFor(SampoStateStore.class, "");
    check(get(store.getObject(ID)).value().equals(Optional.of(count)), "the stored state");
    var stale = get(store.deleteObject(ID, 1).handle((done, failure) -> failure));
    check(stale instanceof IllegalStateException, "the failure of a stale deletion");
    get(store.deleteObject(ID, 2));
    var change = get(store.changes(ID, Offset.noOffset()).runWith(Sink.head(), system));
    check(change instanceof DeletedDurableState, "the deletion in the query");
    var ids = store.currentPersistenceIds(Optional.empty(), Long.MAX_VALUE);
    check(get(ids.runWith(Sink.seq(), system)).contains(ID), "the persistence ids");
  }

  private static <T> T get(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private static void check(boolean isRight, String what) {
    if (!isRight) {
      throw new IllegalStateException("wrong: " + what);
    }
  }
}
