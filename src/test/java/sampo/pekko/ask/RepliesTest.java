package sampo.pekko.ask;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import sampo.api.ask.AskProtocol;
import sampo.client.HeldRequest;
import sampo.etcd.EtcdError;

/// A failure passes the message adapter for the reply type of its command, whatever other adapters
/// the actor has.
@Timeout(120)
final class RepliesTest {

  private record Adapted(Class<?> adapter, Class<?> reply) {}

  /// A command, and the type of its replies.
  private record Asked(Class<?> type, Function<ActorRef<Object>, Store.Command> command) {}

  private static final Asked GET =
      new Asked(Store.GetReply.class, to -> new Store.Get("a", to.narrow()));
  private static final Asked PUT =
      new Asked(Store.WriteReply.class, to -> new Store.Put("a", "1", to.narrow()));
  private static final Asked DELETE =
      new Asked(Store.WriteReply.class, to -> new Store.Delete("a", to.narrow()));
  private static final Asked TXN =
      new Asked(Store.TxnReply.class, to -> new Store.Txn(txn -> txn.put("a", "1"), to.narrow()));
  private static final Asked SUBSCRIBE =
      new Asked(Store.SubscriptionEvent.class, to -> new Store.Subscribe("a", to.narrow()));
  private static final Asked ACQUIRE =
      new Asked(Store.OwnerEvent.class, to -> new Store.Acquire("a", to.narrow()));

  @AutoClose private final TinyStore store = new TinyStore();
  private final TestProbe<Adapted> seen = TestProbe.create(store.system);
  private int actors;

  /// Starts an actor that registers adapters in this order, and ends after its first message.
  private ActorRef<Adapted> spawn(
      String name, List<Class<?>> adapters, Consumer<ActorRef<Object>> withAdapter) {
    return store.system.systemActorOf(
        Behaviors.<Adapted>setup(context -> {
          ActorRef<?> adapter = null;
          for (Class<?> type : adapters) {
            adapter = context.messageAdapter(type, got -> new Adapted(type, got.getClass()));
          }
          withAdapter.accept(adapter.unsafeUpcast());
          return Behaviors.receiveMessage(adapted -> {
            seen.ref().tell(adapted);
            return Behaviors.stopped();
          });
        }),
        name,
        Props.empty());
  }

  private void ask(Asked asked, List<Class<?>> adapters) {
    spawn("asker-" + ++actors, adapters, to -> store.ref.tell(asked.command.apply(to)));
  }

  private void expectOwnAdapter(Asked asked, Class<?> reply, Runnable before, Runnable after) {
    for (Class<?> other : reply.getInterfaces()) {
      for (var order :
          List.of(List.<Class<?>>of(asked.type, other), List.<Class<?>>of(other, asked.type))) {
        before.run();
        ask(asked, order);
        after.run();
        assertThat(seen.receiveMessage()).as("%s", order).isEqualTo(new Adapted(asked.type, reply));
      }
    }
  }

  @Test
  void aRejectionPassesTheAdapterOfItsCommand() {
    store.client.close();

    for (var asked : List.of(GET, PUT, DELETE, TXN, SUBSCRIBE, ACQUIRE)) {
      expectOwnAdapter(asked, Store.Rejected.class, () -> {}, () -> {});
    }
  }

  @Test
  void anUnknownOutcomePassesTheAdapterOfItsCommand() {
    store.time.get(store.client.put("a", "0"));
    var held = new HeldRequest[1];

    Map.of(PUT, AskProtocol.Kind.PUT, TXN, AskProtocol.Kind.TXN)
        .forEach((asked, kind) ->
            expectOwnAdapter(
                asked,
                Store.OutcomeUnknown.class,
                () -> held[0] = new HeldRequest(store.member, kind),
                () -> held[0].respond(EtcdError.RESPONSE_LOST)));
  }

  @Test
  void aLaterAdapterForTheRejectionItselfOrForAllMessagesComesFirst() {
    store.client.close();

    for (Class<?> later : List.of(Store.Rejected.class, Object.class)) {
      ask(GET, List.of(Store.GetReply.class, later, Store.OwnerEvent.class));
      seen.expectMessage(new Adapted(later, Store.Rejected.class));
    }
  }

  @Test
  void aLaterActorWithTheSameNameGetsNoReplyOfTheFirst() {
    var old = new CompletableFuture<ActorRef<Object>>();
    var first = spawn("asker", List.of(Store.GetReply.class), old::complete);
    first.tell(new Adapted(Void.class, Void.class));
    seen.receiveMessage();
    seen.expectTerminated(first);
    var second = new CompletableFuture<ActorRef<Object>>();
    await()
        .ignoreExceptions()
        .until(() -> spawn("asker", List.of(Store.GetReply.class), second::complete) != null);
    var current = second.join();

    var get = new Store.Get("a", old.join().narrow());
    Replies.tell(get.replyTo(), Store.GetReply.class, new Store.Rejected(get, new Exception()));
    current.tell(new Store.NotFound());

    seen.expectMessage(new Adapted(Store.GetReply.class, Store.NotFound.class));
  }

  /// Any further one would need [Replies] too.
  @Test
  void onlyTheFailuresHaveSeveralReplyTypes() {
    assertThat(
            Arrays.stream(Store.class.getClasses()).filter(one -> one.getInterfaces().length > 1))
        .containsExactlyInAnyOrder(Store.Rejected.class, Store.OutcomeUnknown.class);
  }
}
