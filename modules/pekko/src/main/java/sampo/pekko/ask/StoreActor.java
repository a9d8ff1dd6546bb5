package sampo.pekko.ask;

import com.google.protobuf.ByteString;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import sampo.client.ClientException;
import sampo.client.RenewingSession;
import sampo.client.SampoClient;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.util.threads.Failures;

/// The actor of [SampoStore]. Replies go from the client to their receivers without passing it.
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

  private final ActorContext<Object> context;
  private final SampoClient client;
  private final Supplier<RenewingSession> session;
  private final Map<ActorRef<?>, Children> users = new HashMap<>();

  private StoreActor(
      ActorContext<Object> context, SampoClient client, Supplier<RenewingSession> session) {
    this.context = context;
    this.client = client;
    this.session = session;
  }

  /// @param session that of all locks; the first lock opens it
  static Behavior<Store.Command> create(SampoClient client, Supplier<RenewingSession> session) {
    return Behaviors.<Object>setup(context -> new StoreActor(context, client, session).serving())
        .narrow();
  }

  private Behavior<Object> serving() {
    return Behaviors.receive(Object.class)
        .onMessage(Store.Get.class, this::get)
        .onMessage(Store.Put.class, this::put)
        .onMessage(Store.Delete.class, this::delete)
        .onMessage(Store.Txn.class, this::txn)
        .onMessage(Store.Subscribe.class, this::subscribe)
        .onMessage(Store.Unsubscribe.class, this::unsubscribe)
        .onMessage(Store.Acquire.class, this::acquire)
        .onMessage(Store.Release.class, this::release)
        .onMessage(Ended.class, this::ended)
        .build();
  }

  private Behavior<Object> get(Store.Get get) {
    return reply(
        () -> client.get(get.key()).thenApply(StoreActor::found),
        cause -> new Store.Rejected(get, cause),
        get.replyTo());
  }

  private static Store.GetReply found(RangeResponse read) {
    return read.getKvsCount() == 0
        ? new Store.NotFound()
        : new Store.Found(read.getKvs(0).getValue(), read.getKvs(0).getModRevision());
  }

  private Behavior<Object> put(Store.Put put) {
    return reply(
        () ->
            client
                .put(put.key(), put.value())
                .thenApply(done -> new Store.Written(done.getHeader().getRevision())),
        cause -> failedWrite(put, cause),
        put.replyTo());
  }

  private Behavior<Object> delete(Store.Delete delete) {
    return reply(
        () ->
            client
                .delete(delete.key())
                .thenApply(done -> new Store.Written(done.getHeader().getRevision())),
        cause -> failedWrite(delete, cause),
        delete.replyTo());
  }

  private static Store.WriteReply failedWrite(Store.Command write, Throwable cause) {
    return hadNoEffect(cause)
        ? new Store.Rejected(write, cause)
        : new Store.OutcomeUnknown(write, cause);
  }

  private Behavior<Object> txn(Store.Txn txn) {
    return reply(
        () -> client.txn(txn.request()).thenApply(Store.Committed::new),
        cause ->
            hadNoEffect(cause)
                ? new Store.Rejected(txn, cause)
                : new Store.OutcomeUnknown(txn, cause),
        txn.replyTo());
  }

  /// A failure that the client does not name leaves the outcome open too.
  static boolean hadNoEffect(Throwable failure) {
    return failure instanceof EtcdException rejected
        ? rejected.error() != EtcdError.RESPONSE_LOST
        : failure instanceof ClientException
            && !(failure instanceof ClientException.OutcomeUnknown);
  }

  /// One request that throws must not end the subscriptions and locks of all others.
  private static <R> Behavior<Object> reply(
      Supplier<CompletionStage<R>> request, Function<Throwable, R> failed, ActorRef<R> replyTo) {
    CompletableFuture.completedStage(request)
        .thenCompose(Supplier::get)
        .exceptionally(failure -> failed.apply(Failures.cause(failure)))
        .thenAccept(replyTo::tell);
    return Behaviors.same();
  }

  private Behavior<Object> subscribe(Store.Subscribe subscribe) {
    childrenOf(subscribe.subscriber())
        .subscriptions
        .computeIfAbsent(
            subscribe.prefix(),
            prefix -> context.spawnAnonymous(Subscription.create(client, subscribe)))
        .tell(new Subscription.Begin());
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

  private Behavior<Object> release(Store.Release release) {
    var child = childrenOf(release.owner()).candidacies.remove(release.name());
    if (child != null) {
      context.stop(child);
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
