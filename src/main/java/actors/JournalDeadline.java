package actors;

import java.time.Duration;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/// Stops [JournalStore] when a write takes longer than an operator has allowed.
///
/// A timer of [JournalStore] itself would not help: an event-sourced actor does not receive its
/// messages while it persists an event. The timeout of the plugin does not help either, because it
/// needs the thread that waits for the disk. So a child actor watches the time, and its failure
/// reaches [JournalStore] as a signal.
final class JournalDeadline {

  private static final int CHECKS_PER_TIMEOUT = 4;

  private enum Message {
    CHECK
  }

  private final long timeoutNanos;
  private volatile boolean writing;
  private volatile long startedNanos;

  JournalDeadline(Duration timeout) {
    this.timeoutNanos = timeout.toNanos();
  }

  void start() {
    startedNanos = System.nanoTime();
    writing = true;
  }

  void end() {
    writing = false;
  }

  /// The behavior of the child actor.
  Behavior<?> watch() {
    var interval = Duration.ofNanos(timeoutNanos / CHECKS_PER_TIMEOUT);
    return Behaviors.<Message>withTimers(timers -> {
      timers.startTimerWithFixedDelay(Message.CHECK, interval);
      return Behaviors.receive(Message.class).onMessageEquals(Message.CHECK, this::check).build();
    });
  }

  private Behavior<Message> check() {
    if (writing && System.nanoTime() - startedNanos > timeoutNanos) {
      throw new IllegalStateException(
          "a write took more than " + Duration.ofNanos(timeoutNanos).toMillis() + " ms");
    }
    return Behaviors.same();
  }
}
