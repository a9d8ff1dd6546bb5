package sample;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.state.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.state.javadsl.DurableStateBehavior;

/// A shopping cart. Nothing here names Sampo: `application.conf` chooses the store.
final class Cart extends DurableStateBehavior<Cart.Add, Cart.State> {

  static final EntityTypeKey<Add> TYPE = EntityTypeKey.create(Add.class, "Cart");
  static final String TAG = "carts";

  /// Marks the types that Jackson serializes.
  public interface Json {}

  public record Add(String item, ActorRef<State> replyTo) implements Json {}

  public record State(List<String> items) implements Json {
    State with(String item) {
      return new State(Stream.concat(items.stream(), Stream.of(item)).toList());
    }
  }

  /// After a failed write, the cart restarts and reads what is stored.
  Cart(String id) {
    super(
        PersistenceId.of(TYPE.name(), id),
        SupervisorStrategy.restartWithBackoff(Duration.ofMillis(200), Duration.ofSeconds(5), 0.1));
  }

  @Override
  public State emptyState() {
    return new State(List.of());
  }

  @Override
  public String tag() {
    return TAG;
  }

  /// The reply is sent once a majority of Sampo's members has stored the new state.
  @Override
  public CommandHandler<Add, State> commandHandler() {
    return (state, add) ->
        Effect().persist(state.with(add.item())).thenReply(add.replyTo(), stored -> stored);
  }
}
