package sampo.pekko.ask;

import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import sampo.client.Leadership;
import sampo.client.RenewingSession;
import sampo.util.threads.Failures;

/// One actor's claim to a lock or an election, which have the same keys.
///
/// 1. It waits in the queue of the name, through any number of sessions.
/// 2. It tells the owner when that has the name.
/// 3. When the session ends or the key is deleted, it tells the owner, and goes on with step 1.
/// 4. When it is stopped, it leaves the queue. The owner is told first, so that no later
///    [Store.Acquired] of the name reaches it before this [Store.Lost].
final class Candidacy {

  sealed interface Message {}

  /// The owner has sent a command. It counts only while no earlier one does.
  record Stand(Store.Acquire command) implements Message {}

  private record Won(Leadership leadership) implements Message {}

  private record Deposed(Leadership leadership) implements Message {}

  private record Failed(Throwable cause) implements Message {}

  private final ActorRef<Message> self;
  private final RenewingSession session;
  private Store.Acquire command;

  private Candidacy(ActorRef<Message> self, RenewingSession session, Store.Acquire command) {
    this.self = self;
    this.session = session;
    this.command = command;
  }

  static Behavior<Message> create(RenewingSession session, Store.Acquire command) {
    return Behaviors.setup(context -> new Candidacy(context.getSelf(), session, command).idle());
  }

  private Behavior<Message> idle() {
    return Behaviors.receive(Message.class)
        .onMessage(
            Stand.class,
            stand -> {
              command = stand.command;
              return waiting();
            })
        .onAnyMessage(outdated -> Behaviors.same())
        .build();
  }

  private Behavior<Message> waiting() {
    var campaign = session.campaign(command.name(), command.value()).toCompletableFuture();
    campaign.whenComplete((won, failure) -> {
      if (!campaign.isCancelled()) {
        self.tell(failure == null ? new Won(won) : new Failed(Failures.cause(failure)));
      }
    });
    return Behaviors.receive(Message.class)
        .onMessage(Won.class, won -> owning(won.leadership))
        .onMessage(Failed.class, this::rejected)
        .onAnyMessage(outdated -> Behaviors.same())
        .onSignal(PostStop.class, stop -> withdraw(campaign))
        .build();
  }

  private Behavior<Message> rejected(Failed failed) {
    Replies.tell(
        command.owner(), Store.OwnerEvent.class, new Store.Rejected(command, failed.cause));
    return idle();
  }

  /// The campaign may be won already, with its message still in the mailbox.
  private static Behavior<Message> withdraw(CompletableFuture<Leadership> campaign) {
    campaign.cancel(false);
    campaign.thenAccept(Leadership::resign);
    return Behaviors.same();
  }

  private Behavior<Message> owning(Leadership leadership) {
    leadership.lost().thenRun(() -> self.tell(new Deposed(leadership)));
    announce(leadership);
    return Behaviors.receive(Message.class)
        .onMessage(Stand.class, again -> announce(leadership))
        .onMessage(
            Deposed.class,
            deposed -> deposed.leadership == leadership,
            deposed -> {
              giveUp(leadership);
              return waiting();
            })
        .onAnyMessage(outdated -> Behaviors.same())
        .onSignal(PostStop.class, stop -> giveUp(leadership))
        .build();
  }

  private Behavior<Message> announce(Leadership leadership) {
    command
        .owner()
        .tell(new Store.Acquired(command.name(), leadership.key(), leadership.fencingToken()));
    return Behaviors.same();
  }

  /// The key of a lost session is left to expire, so that the owner has the time to stop.
  private Behavior<Message> giveUp(Leadership leadership) {
    command.owner().tell(new Store.Lost(command.name()));
    if (leadership.isHeld()) {
      var unused = leadership.resign();
    }
    return Behaviors.same();
  }
}
