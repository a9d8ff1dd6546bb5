package sampo.pekko.ask;

import java.util.concurrent.CompletableFuture;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;
import sampo.client.RunningWatch;
import sampo.client.SampoClient;
import sampo.client.WatchUpdate;
import sampo.util.threads.Failures;

/// Passes the updates of one watch to one subscriber, each after the confirmation of the last. The
/// watch waits meanwhile, without a thread, and asks no member for more.
final class Subscription {

  sealed interface Message {}

  /// Begins the watch, or begins it again.
  record Begin() implements Message {}

  /// @param run the number of the [Begin] whose watch has the update
  /// @param taken lets that watch go on
  private record Arrived(int run, WatchUpdate change, CompletableFuture<Done> taken)
      implements Message {}

  private record Failed(int run, Throwable cause) implements Message {}

  private record Confirmed() implements Message {}

  private final ActorContext<Message> context;
  private final SampoClient client;
  private final Store.Subscribe command;
  private final ActorRef<Done> confirmTo;
  private @Nullable RunningWatch watch;
  private @Nullable CompletableFuture<Done> unconfirmed;
  private int run;
  private boolean isInterrupted;

  private Subscription(ActorContext<Message> context, SampoClient client, Store.Subscribe command) {
    this.context = context;
    this.client = client;
    this.command = command;
    this.confirmTo = context.messageAdapter(Done.class, done -> new Confirmed());
  }

  static Behavior<Message> create(SampoClient client, Store.Subscribe command) {
    return Behaviors.setup(context -> new Subscription(context, client, command).serving());
  }

  private Behavior<Message> serving() {
    return Behaviors.receive(Message.class)
        .onMessage(Begin.class, begin -> begin())
        .onMessage(Arrived.class, this::arrived)
        .onMessage(Confirmed.class, confirmed -> confirmed())
        .onMessage(Failed.class, this::failed)
        .onSignal(PostStop.class, stop -> close())
        .build();
  }

  /// A subscriber that has restarted may have updates of the last run in its mailbox, so it is told
  /// to drop what it knows.
  private Behavior<Message> begin() {
    close();
    int own = ++run;
    var self = context.getSelf();
    var changes = client.listAndWatch(command.prefix());
    if (own > 1) {
      changes = changes.prependLazy(Source.single(new WatchUpdate.Compacted(1)));
    }
    var confirmed =
        changes.mapAsync(
            1,
            change -> {
              var taken = new CompletableFuture<Done>();
              self.tell(new Arrived(own, change, taken));
              return taken;
            });
    watch = client.subscribe(confirmed, done -> {});
    watch
        .ended()
        .exceptionally(failure -> {
          self.tell(new Failed(own, Failures.cause(failure)));
          return null;
        });
    return Behaviors.same();
  }

  private Behavior<Message> arrived(Arrived next) {
    if (next.run != run || (next.change instanceof WatchUpdate.Progress && !isInterrupted)) {
      next.taken.complete(Done.done());
    } else {
      isInterrupted = next.change instanceof WatchUpdate.Interrupted;
      unconfirmed = next.taken;
      command.subscriber().tell(new Store.Update(command.prefix(), next.change, confirmTo));
    }
    return Behaviors.same();
  }

  private Behavior<Message> confirmed() {
    if (unconfirmed != null) {
      unconfirmed.complete(Done.done());
      unconfirmed = null;
    }
    return Behaviors.same();
  }

  private Behavior<Message> failed(Failed failed) {
    if (failed.run == run) {
      Replies.tell(
          command.subscriber(),
          Store.SubscriptionEvent.class,
          new Store.Rejected(command, failed.cause));
    }
    return Behaviors.same();
  }

  private Behavior<Message> close() {
    if (watch != null) {
      watch.close();
    }
    return Behaviors.same();
  }
}
