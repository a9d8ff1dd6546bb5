package sampo.pekko.state;

import java.time.Duration;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.state.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.state.javadsl.DurableStateBehavior;
import org.apache.pekko.persistence.typed.state.javadsl.Effect;
import org.apache.pekko.persistence.typed.state.javadsl.EffectBuilder;
import org.apache.pekko.persistence.typed.state.scaladsl.Effect$;

/// An entity whose state is the list of its commands, each followed by a comma. It reports each new
/// state to a listener. Commands and reports are text, which needs no serializer.
final class Basket extends DurableStateBehavior<String, String> {

  static final String TAG = "baskets";

  /// The command that deletes the state.
  static final String DELETE = "delete";

  /// The command that only reports the state.
  static final String GET = "get";

  /// The command that stops the entity, without a report.
  static final String STOP = "stop";

  private final ActorRef<String> listener;

  private Basket(String id, ActorRef<String> listener) {
    super(
        PersistenceId.ofUniqueId(id),
        SupervisorStrategy.restartWithBackoff(Duration.ofMillis(10), Duration.ofSeconds(1), 0));
    this.listener = listener;
  }

  static Behavior<String> create(String id, ActorRef<String> listener) {
    return Behaviors.setup(_ -> new Basket(id, listener));
  }

  /// @param listener the serialized reference of an actor on any node
  static Behavior<String> create(String id, ActorSystem<?> system, String listener) {
    return create(id, ActorRefResolver.get(system).resolveActorRef(listener));
  }

  @Override
  public String emptyState() {
    return "";
  }

  @Override
  public String tag() {
    return TAG;
  }

  /// Only Pekko's Scala API has this effect. Its effects implement the types of both APIs.
  @SuppressWarnings("unchecked")
  private static EffectBuilder<String> delete() {
    return (EffectBuilder<String>) Effect$.MODULE$.<String>delete();
  }

  @Override
  public CommandHandler<String, String> commandHandler() {
    return (state, command) ->
        switch (command) {
          case STOP -> Effect().stop();
          case DELETE -> report(delete());
          case GET -> report(Effect().none());
          default -> report(Effect().persist(state + command + ","));
        };
  }

  private Effect<String> report(EffectBuilder<String> effect) {
    return effect.thenReply(listener, (String next) -> next);
  }
}
