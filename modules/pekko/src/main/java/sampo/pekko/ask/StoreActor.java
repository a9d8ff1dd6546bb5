package sampo.pekko.ask;

import com.google.protobuf.ByteString;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import sampo.client.RenewingSession;
import sampo.client.SampoClient;
import sampo.remoting.SchedulerTime;

/// The actor of [SampoStore]. A message does not name its sender, so the actor keeps the order of
/// all commands for a key ([KeyOrder]).
///
/// It watches subscribers and owners, and stops the children that serve them when they end. A child
/// never stops on its own, so a second command always finds the child of the first, or none.
final class StoreActor {

  /// The children of one actor, by prefix and by name.
  private static final class Children {
    private final Map<ByteString, ActorRef<Subscription.Message>> subscriptions = new HashMap<>();
    private final Map<String, ActorRef<Candidacy.Message>> candidacies = new HashMap<>();
  }

  /// A subscriber or an owner has stopped.
  private record Ended(ActorRef<?> user) {}

  /// The next step of a command, as after a response.
  private record Step(Runnable code) implements DeadLetterSuppression {}

  private final ActorContext<Object> context;
  private final Executor later;
  private final KeyOrder order = new KeyOrder();
  private final Requests requests;
  private final SampoClient client;
  private final Supplier<RenewingSession> session;
  private final Map<ActorRef<?>, Children> users = new HashMap<>();

  private StoreActor(
      ActorContext<Object> context, SampoClient client, Supplier<RenewingSession> session) {
    this.context = context;
    this.client = client;
    this.session = session;
    var self = context.getSelf();
    this.later = code -> self.tell(new Step(code));
    var system = context.getSystem();
    this.requests =
        new Requests(client, system.settings().config(), SchedulerTime.of(system), later, order);
  }

  /// @param session that of all locks; the first lock opens it
  static Behavior<Store.Command> create(SampoClient client, Supplier<RenewingSession> session) {
    return Behaviors.<Object>setup(context -> new StoreActor(context, client, session).serving())
        .narrow();
  }

  private Behavior<Object> serving() {
    return Behaviors.receive(Object.class)
        .onMessage(Step.class, step -> run(step.code))
        .onMessage(Store.Get.class, get -> run(() -> requests.add(get, get.key(), 0)))
        .onMessage(
            Store.Put.class, put -> run(() -> requests.add(put, put.key(), put.value().size())))
        .onMessage(Store.Delete.class, delete -> run(() -> requests.add(delete, delete.key(), 0)))
        .onMessage(Store.Txn.class, txn -> run(() -> requests.add(txn)))
        .onMessage(Store.Subscribe.class, this::subscribe)
        .onMessage(Store.Unsubscribe.class, this::unsubscribe)
        .onMessage(Store.Acquire.class, this::acquire)
        .onMessage(Store.Release.class, this::release)
        .onMessage(Ended.class, this::ended)
        .build();
  }

  private static Behavior<Object> run(Runnable step) {
    step.run();
    return Behaviors.same();
  }

  /// Runs a step when the earlier commands for these keys have their replies.
  private void inOrder(List<KeyOrder.Use> uses, Runnable step) {
    order.add(
        uses,
        end -> {
          step.run();
          later.execute(end);
        });
  }

  private Behavior<Object> subscribe(Store.Subscribe subscribe) {
    var child =
        childrenOf(subscribe.subscriber())
            .subscriptions
            .computeIfAbsent(
                subscribe.prefix(),
                prefix -> context.spawnAnonymous(Subscription.create(client, subscribe)));
    inOrder(
        KeyOrder.Use.ofPrefix(subscribe.prefix(), false),
        () -> child.tell(new Subscription.Begin()));
    return Behaviors.same();
  }

  private Behavior<Object> unsubscribe(Store.Unsubscribe unsubscribe) {
    var child = childrenOf(unsubscribe.subscriber()).subscriptions.remove(unsubscribe.prefix());
    if (child != null) {
      context.stop(child);
    }
    return forgetIfUnserved(unsubscribe.subscriber());
  }

  private Behavior<Object> acquire(Store.Acquire acquire) {
    childrenOf(acquire.owner())
        .candidacies
        .computeIfAbsent(
            acquire.name(),
            name -> context.spawnAnonymous(Candidacy.create(session.get(), acquire)))
        .tell(new Candidacy.Stand(acquire));
    return Behaviors.same();
  }

  /// The owner's earlier transactions that have its key as a condition still find that key.
  private Behavior<Object> release(Store.Release release) {
    var child = childrenOf(release.owner()).candidacies.remove(release.name());
    if (child != null) {
      var keys = ByteString.copyFromUtf8(release.name() + "/");
      inOrder(KeyOrder.Use.ofPrefix(keys, true), () -> context.stop(child));
    }
    return forgetIfUnserved(release.owner());
  }

  private Children childrenOf(ActorRef<?> user) {
    return users.computeIfAbsent(
        user,
        first -> {
          context.watchWith(user, new Ended(user));
          return new Children();
        });
  }

  private Behavior<Object> forgetIfUnserved(ActorRef<?> user) {
    var children = childrenOf(user);
    if (children.subscriptions.isEmpty() && children.candidacies.isEmpty()) {
      users.remove(user);
      context.unwatch(user);
    }
    return Behaviors.same();
  }

  private Behavior<Object> ended(Ended ended) {
    var children = users.remove(ended.user);
    if (children != null) {
      children.subscriptions.values().forEach(context::stop);
      children.candidacies.values().forEach(context::stop);
    }
    return Behaviors.same();
  }
}
