package simulation;

import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.apache.pekko.actor.testkit.typed.Effect;
import org.apache.pekko.actor.testkit.typed.javadsl.BehaviorTestKit;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ExtensibleBehavior;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.jspecify.annotations.Nullable;

/// A [BehaviorTestKit] that runs one behavior after another. The creation of a kit takes
/// milliseconds, because it checks a whole configuration; the handling of a message takes a
/// microsecond.
///
/// @param <M> the type of the messages
public final class PooledBehavior<M> {

  /// Delegates to the behavior that was started last.
  private static final class Delegate<M> extends ExtensibleBehavior<M> {
    private @Nullable Behavior<M> unstarted;
    private @Nullable Behavior<M> current;

    @Override
    public Behavior<M> receive(TypedActorContext<M> context, M message) {
      var next = unstarted;
      if (next != null) {
        unstarted = null;
        current = Behavior.start(next, context);
      } else {
        var now = Objects.requireNonNull(current);
        var result = Behavior.interpretMessage(now, context, message);
        current = Behavior.canonicalize(result, now, context);
      }
      return this;
    }

    @Override
    public Behavior<M> receiveSignal(TypedActorContext<M> context, Signal signal) {
      return this;
    }
  }

  private final Delegate<M> delegate = new Delegate<>();
  private final BehaviorTestKit<M> kit = BehaviorTestKit.create(delegate);
  private final M startMessage;

  /// @param startMessage any message; the behaviors do not receive it
  PooledBehavior(M startMessage) {
    this.startMessage = startMessage;
  }

  /// Starts a behavior in place of the last one. Messages that the last one has sent to itself are
  /// dropped.
  List<Effect> start(Behavior<M> behavior) {
    drainSelf(_ -> {});
    delegate.unstarted = behavior;
    return run(startMessage);
  }

  List<Effect> run(M message) {
    kit.run(message);
    return kit.hasEffects() ? kit.getAllEffects() : List.of();
  }

  /// Passes on the messages that the behavior has sent to itself.
  void drainSelf(Consumer<M> receiver) {
    var own = kit.selfInbox();
    while (own.hasMessages()) {
      receiver.accept(own.receiveMessage());
    }
  }
}
