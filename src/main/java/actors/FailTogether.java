package actors;

import java.util.function.Supplier;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.BehaviorInterceptor;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/// The Raft actor and its children stop together: when one of them fails, all fail.
final class FailTogether {

  private FailTogether() {}

  /// Fails with the same cause as the watched actor, so that the cause reaches the [Guardian].
  ///
  /// A failure without a name is one of [JournalStore]: Pekko Persistence lets nobody intercept its
  /// actors.
  static <T> Behavior<T> onSignal(Signal signal) {
    if (signal instanceof ChildFailed failed) {
      throw failed.getCause() instanceof PartFailure named
          ? named
          : new PartFailure(JournalFailure.JOURNAL, failed.getCause());
    }
    return Behaviors.unhandled();
  }

  /// The same behavior, but any failure names this part, and an [Error], such as a stack overflow,
  /// makes the actor fail too.
  ///
  /// Without this, Pekko ends the thread after an error and lets the actor continue with its next
  /// message, until the process has ended. The actor would have handled half of a message then, and
  /// an applier would leave out entries of the log.
  ///
  /// @param name the part, for operators
  /// @param messages the type of all messages
  static <T> Behavior<T> part(String name, Class<T> messages, Behavior<T> behavior) {
    return Behaviors.intercept(() -> new NamedFailures<>(name, messages), behavior);
  }

  /// The failure of one of the actors.
  static final class PartFailure extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String part;

    PartFailure(String part, Throwable cause) {
      super(part + " failed", cause);
      this.part = part;
    }

    String part() {
      return part;
    }
  }

  private static final class NamedFailures<T> extends BehaviorInterceptor<T, T> {
    private final String part;

    NamedFailures(String part, Class<T> messages) {
      super(messages);
      this.part = part;
    }

    @Override
    public Behavior<T> aroundReceive(
        TypedActorContext<T> context, T message, ReceiveTarget<T> target) {
      return guard(() -> target.apply(context, message));
    }

    @Override
    public Behavior<T> aroundSignal(
        TypedActorContext<T> context, Signal signal, SignalTarget<T> target) {
      return guard(() -> target.apply(context, signal));
    }

    /// A failure of a child keeps the name of the child.
    private Behavior<T> guard(Supplier<Behavior<T>> turn) {
      try {
        return turn.get();
      } catch (PartFailure ofChild) {
        throw ofChild;
      } catch (RuntimeException | Error failure) {
        throw new PartFailure(part, failure);
      }
    }
  }
}
