package process.availability.app;

import java.io.Serializable;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.state.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.state.javadsl.DurableStateBehavior;

/// An entity or the singleton. It replies with each count that it has stored.
final class Counter extends DurableStateBehavior<Counter.Command, Long> {

  sealed interface Command extends Serializable {}

  record Increment(ActorRef<Long> replyTo) implements Command {}

  /// The stop message that docs/guides/persistence.md advises.
  record Stop() implements Command {}

  Counter(String id) {
    super(
        PersistenceId.ofUniqueId(id),
        SupervisorStrategy.restartWithBackoff(Duration.ofMillis(200), Duration.ofSeconds(2), 0.1));
  }

  @Override
  public Long emptyState() {
    return 0L;
  }

  @Override
  public CommandHandler<Command, Long> commandHandler() {
    return (count, command) ->
        switch (command) {
          case Increment(var replyTo) ->
              Effect().persist(count + 1).thenReply(replyTo, stored -> stored);
          case Stop() -> Effect().stop();
        };
  }
}
