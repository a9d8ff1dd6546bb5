package sample;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import sampo.pekko.ask.SampoStore;
import sampo.pekko.ask.Store;

/// An actor that counts its runs in Sampo, under a lock that all processes share. The lock ends
/// with the actor.
///
/// The argument is the address of a member, such as `127.0.0.1:2380`.
public final class Ask extends AbstractBehavior<Ask.Message> {

  private static final String KEY = "samples/runs";
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  sealed interface Message {}

  private record Locked(Store.Acquired lock) implements Message {}

  private record Read(Store.Acquired lock, long runs) implements Message {}

  private record Done(String report) implements Message {}

  private final ActorRef<Store.Command> store;

  private Ask(ActorContext<Message> context, ActorRef<Store.Command> store) {
    super(context);
    this.store = store;
    var events =
        context.messageAdapter(
            Store.OwnerEvent.class,
            event -> event instanceof Store.Acquired lock ? new Locked(lock) : failed(event));
    store.tell(new Store.Acquire("runs", events));
  }

  public static void main(String[] contactPoints) {
    var config =
        ConfigFactory.parseMap(Map.of("sampo.client.contact-points", List.of(contactPoints)))
            .withFallback(ConfigFactory.load());
    Behavior<Message> counting =
        Behaviors.setup(context -> new Ask(context, SampoStore.get(context.getSystem()).ref()));
    ActorSystem.create(counting, "ask", config).getWhenTerminated().toCompletableFuture().join();
  }

  @Override
  public Receive<Message> createReceive() {
    return newReceiveBuilder()
        .onMessage(Locked.class, this::read)
        .onMessage(Read.class, this::write)
        .onMessage(Done.class, this::end)
        .build();
  }

  private Behavior<Message> read(Locked locked) {
    getContext()
        .ask(
            Store.GetReply.class,
            store,
            TIMEOUT,
            replyTo -> new Store.Get(KEY, replyTo),
            (reply, noReply) -> {
              if (reply instanceof Store.Found found) {
                return new Read(locked.lock(), Long.parseLong(found.text()));
              }
              return reply instanceof Store.NotFound ? new Read(locked.lock(), 0) : failed(reply);
            });
    return this;
  }

  /// The write has an effect only while the lock is held, whatever the clocks say.
  private Behavior<Message> write(Read read) {
    long run = read.runs() + 1;
    long token = read.lock().fencingToken();
    getContext()
        .ask(
            Store.TxnReply.class,
            store,
            TIMEOUT,
            replyTo ->
                new Store.Txn(
                    txn -> txn.ifCreated(read.lock().key(), token).put(KEY, Long.toString(run)),
                    replyTo),
            (reply, noReply) ->
                reply instanceof Store.Committed done && done.succeeded()
                    ? new Done("run " + run + " under lock " + token)
                    : failed(reply));
    return this;
  }

  private static Message failed(Object reply) {
    return new Done("failed: " + (reply == null ? "no reply" : reply));
  }

  private Behavior<Message> end(Done done) {
    System.out.println(done.report());
    return Behaviors.stopped();
  }
}
