package sampo.remoting;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.Scheduler;
import org.apache.pekko.actor.setup.Setup;
import sampo.util.time.Time;
import scala.concurrent.ExecutionContext;

/// The time of code that lives as long as an actor system: the clocks of the operating system, and
/// Pekko's scheduler. Its timers are cheap enough for each request, and need no further thread.
public final class SchedulerTime implements Time {

  /// Gives the clients of an actor system another time. Pekko itself keeps its scheduler.
  public static final class Replacement extends Setup {
    private final Time time;

    public Replacement(Time time) {
      this.time = time;
    }
  }

  private final Scheduler scheduler;

  private SchedulerTime(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /// The time of an actor system, or the [Replacement] with which it was created.
  public static Time of(ClassicActorSystemProvider provider) {
    var system = provider.classicSystem();
    var replacement = system.settings().setup().get(Replacement.class);
    return replacement.isPresent() ? replacement.get().time : new SchedulerTime(system.scheduler());
  }

  @Override
  public long nanoTime() {
    return SYSTEM.nanoTime();
  }

  @Override
  public long millis() {
    return SYSTEM.millis();
  }

  @Override
  public Instant instant() {
    return SYSTEM.instant();
  }

  @Override
  public void sleep(Duration duration) throws InterruptedException {
    SYSTEM.sleep(duration);
  }

  /// @throws IllegalStateException if the actor system has ended
  /// @throws IllegalArgumentException if the delay is above 2^31 ticks of the scheduler
  @Override
  public Timer schedule(Duration delay, Executor executor, Runnable task) {
    var context =
        executor instanceof ExecutionContext dispatcher
            ? dispatcher
            : ExecutionContext.fromExecutor(executor);
    return scheduler.scheduleOnce(delay, task, context)::cancel;
  }
}
