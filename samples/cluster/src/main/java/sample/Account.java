package sample;

import java.time.Duration;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;

/// A sharded, event-sourced entity. An event is an amount, and the state their sum. Nothing here
/// names Sampo.
final class Account extends EventSourcedBehavior<Account.Command, Long, Long> {

  static final EntityTypeKey<Command> TYPE = EntityTypeKey.create(Command.class, "Account");

  sealed interface Command {}

  record Deposit(long amount, ActorRef<Long> replyTo) implements Command {}

  /// See [Counter.Stop].
  record Stop() implements Command {}

  Account(String id) {
    super(
        PersistenceId.of(TYPE.name(), id),
        SupervisorStrategy.restartWithBackoff(Duration.ofMillis(200), Duration.ofSeconds(2), 0.1));
  }

  @Override
  public Long emptyState() {
    return 0L;
  }

  /// The reply is sent once a quorum of the members has the event on disk.
  @Override
  public CommandHandler<Command, Long, Long> commandHandler() {
    return (balance, command) ->
        switch (command) {
          case Deposit(long amount, var replyTo) ->
              Effect().persist(amount).thenReply(replyTo, sum -> sum);
          case Stop() -> Effect().stop();
        };
  }

  @Override
  public EventHandler<Long, Long> eventHandler() {
    return Long::sum;
  }

  /// An account keeps at most 200 events, so it does not grow with its age.
  @Override
  public RetentionCriteria retentionCriteria() {
    return RetentionCriteria.snapshotEvery(100, 1).withDeleteEventsOnSnapshot();
  }
}
