package simulation;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.testkit.typed.Effect;
import org.apache.pekko.actor.testkit.typed.Effect$TimerScheduled$FixedDelayModeWithInitialDelay;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.jspecify.annotations.Nullable;

/// An actor of a member: it runs the shipped behavior, with a mailbox and timers in virtual time.
///
/// 1. A message arrives in the mailbox, either from another actor or from a timer.
/// 2. Some time later ([Pace#nextTurn]) the behavior handles it. As in Pekko, the message of a
///    timer that was cancelled or restarted in the meantime is dropped.
/// 3. `afterStep` collects the messages that the behavior has sent.
public final class SimulatedActor<M> {

  /// A message in the mailbox.
  ///
  /// @param timer the timer that sent it; null if an actor did
  private record Envelope<M>(M message, @Nullable Timer timer) {}

  /// @param period the time between two messages, in nanoseconds of the member's clock; 0 if the
  ///   timer fires once
  private record Timer(Object key, long period) {}

  private static final Object ONCE = Effect.TimerScheduled$.MODULE$.singleMode();

  private final Pace pace;
  private final Runnable afterStep;
  private final TestInbox<M> inbox = TestInbox.create();
  private final ArrayDeque<Envelope<M>> mailbox = new ArrayDeque<>();
  private final Map<Object, Timer> timers = new HashMap<>();
  private Consumer<M> onArrival = _ -> {};
  private Consumer<M> onHandle = _ -> {};
  private final PooledBehavior<M> behavior;
  private boolean scheduled;

  /// @param behavior runs the behavior of this actor, and of no other one at the same time
  /// @param afterStep runs after each message
  public SimulatedActor(PooledBehavior<M> behavior, Pace pace, Runnable afterStep) {
    this.behavior = behavior;
    this.pace = pace;
    this.afterStep = afterStep;
  }

  public ActorRef<M> ref() {
    return inbox.getRef();
  }

  /// Sets the listener for messages that arrive in the mailbox.
  void onArrival(Consumer<M> listener) {
    this.onArrival = listener;
  }

  /// Sets the listener for messages that the behavior is about to handle.
  void onHandle(Consumer<M> listener) {
    this.onHandle = listener;
  }

  public void start(Function<ActorRef<M>, Behavior<M>> factory) {
    applyTimers(behavior.start(factory.apply(ref())));
    afterStep.run();
  }

  /// Moves the messages that were sent to [#ref], and those of the behavior to itself, into the
  /// mailbox.
  public void collect() {
    while (inbox.hasMessages()) {
      deliver(inbox.receiveMessage());
    }
    behavior.drainSelf(this::deliver);
  }

  public void deliver(M message) {
    onArrival.accept(message);
    put(new Envelope<>(message, null));
  }

  private void put(Envelope<M> envelope) {
    mailbox.add(envelope);
    if (!scheduled) {
      scheduled = true;
      pace.nextTurn(this::step);
    }
  }

  private void step() {
    scheduled = false;
    var envelope = mailbox.remove();
    var timer = envelope.timer();
    if (timer == null || isCurrent(timer)) {
      onHandle.accept(envelope.message());
      applyTimers(behavior.run(envelope.message()));
      afterStep.run();
    }
    if (!mailbox.isEmpty() && !scheduled) {
      scheduled = true;
      pace.nextTurn(this::step);
    }
  }

  private boolean isCurrent(Timer timer) {
    return timers.get(timer.key()) == timer;
  }

  private void applyTimers(List<Effect> effects) {
    for (var effect : effects) {
      if (effect instanceof Effect.TimerScheduled<?> scheduledTimer) {
        startTimer(scheduledTimer);
      } else if (effect instanceof Effect.TimerCancelled cancelled) {
        timers.remove(cancelled.key());
      }
    }
  }

  @SuppressWarnings("unchecked")
  private void startTimer(Effect.TimerScheduled<?> effect) {
    var delay = effect.duration().toNanos();
    var once = effect.mode().equals(ONCE);
    var timer = new Timer(effect.key(), once ? 0 : delay);
    timers.put(timer.key(), timer);
    if (effect.mode() instanceof Effect$TimerScheduled$FixedDelayModeWithInitialDelay mode) {
      delay = mode.initialDelay().toNanos();
    }
    fireAfter(delay, timer, (M) effect.msg());
  }

  private void fireAfter(long delay, Timer timer, M message) {
    pace.afterOwnTime(
        delay,
        () -> {
          if (isCurrent(timer)) {
            put(new Envelope<>(message, timer));
            if (timer.period() > 0) {
              fireAfter(timer.period(), timer, message);
            }
          }
        });
  }

  /// The speed of a member and of its clock.
  public interface Pace {

    /// Runs a task when the actor may handle its next message.
    void nextTurn(Runnable turn);

    /// Runs a task after a time by the member's clock, in nanoseconds.
    void afterOwnTime(long nanos, Runnable task);
  }
}
