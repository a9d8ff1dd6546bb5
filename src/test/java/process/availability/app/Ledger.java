package process.availability.app;

import java.io.Serializable;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;

/// An event-sourced entity whose state is all its events, each followed by a space. One whose id
/// begins with `bounded` deletes its events at each snapshot.
final class Ledger extends EventSourcedBehavior<Ledger.Command, String, String> {

  sealed interface Command extends Serializable {}

  /// The reply is the state, which ends with this event.
  record Append(String event, ActorRef<String> replyTo) implements Command {}

  record Stop() implements Command {}

  Ledger(String id) {
    super(
        PersistenceId.ofUniqueId(id),
        SupervisorStrategy.restartWithBackoff(Duration.ofMillis(200), Duration.ofSeconds(2), 0.1));
  }

  @Override
  public String emptyState() {
    return "";
  }

  @Override
  public CommandHandler<Command, String, String> commandHandler() {
    return (_, command) ->
        switch (command) {
          case Append(var event, var replyTo) ->
              Effect().persist(event).thenReply(replyTo, state -> state);
          case Stop() -> Effect().stop();
        };
  }

  @Override
  public EventHandler<String, String> eventHandler() {
    return (state, event) -> state + event + " ";
  }

  @Override
  public RetentionCriteria retentionCriteria() {
    var snapshots = RetentionCriteria.snapshotEvery(5, 1);
    return persistenceId().id().startsWith("bounded")
        ? snapshots.withDeleteEventsOnSnapshot()
        : snapshots;
  }
}
