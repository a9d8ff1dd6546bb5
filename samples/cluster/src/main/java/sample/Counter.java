package sample;

import java.time.Duration;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.state.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.state.javadsl.DurableStateBehavior;
import org.apache.pekko.persistence.typed.state.javadsl.SignalHandler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A sharded entity with a durable state. Nothing here names Sampo.
final class Counter extends DurableStateBehavior<Counter.Command, Long> {

  static final EntityTypeKey<Command> TYPE = EntityTypeKey.create(Command.class, "Counter");

  private static final Logger LOG = LoggerFactory.getLogger(Counter.class);

  sealed interface Command {}

  record Increment(ActorRef<Long> replyTo) implements Command {}

  /// Sharding sends it before it moves the counter. Unlike Pekko's own stop message, it outlasts a
  /// restart after a failed write.
  record Stop() implements Command {}

  private final String id;

  /// After a failed write, the counter restarts and reads what is stored.
  Counter(String id) {
    super(
        PersistenceId.of(TYPE.name(), id),
        SupervisorStrategy.restartWithBackoff(Duration.ofMillis(200), Duration.ofSeconds(2), 0.1));
    this.id = id;
    LOG.info("counter-{} starts", id);
  }

  @Override
  public Long emptyState() {
    return 0L;
  }

  /// The reply is sent once a quorum of the members has the new state on disk.
  @Override
  public CommandHandler<Command, Long> commandHandler() {
    return (count, command) ->
        switch (command) {
          case Increment(var replyTo) ->
              Effect().persist(count + 1).thenReply(replyTo, stored -> stored);
          case Stop() -> Effect().stop();
        };
  }

  @Override
  public SignalHandler<Long> signalHandler() {
    return newSignalHandlerBuilder()
        .onSignal(PostStop.instance(), _ -> LOG.info("counter-{} stops", id))
        .build();
  }
}
