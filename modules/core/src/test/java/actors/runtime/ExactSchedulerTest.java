package actors.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Scheduler;
import org.apache.pekko.actor.SchedulerException;
import org.apache.pekko.event.NoLogging;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import sampo.fixture.AwaitTimeout;
import scala.concurrent.ExecutionContext;
import scala.runtime.BoxedUnit;

/// The rules that Pekko has for a scheduler.
final class ExactSchedulerTest {

  private static final Duration SOON = Duration.ofMillis(1);
  private static final Duration NEVER = Duration.ofDays(1);

  private final List<Thread> threads = new CopyOnWriteArrayList<>();
  private final ExactScheduler scheduler =
      new ExactScheduler(ConfigFactory.empty(), NoLogging.getInstance(), this::thread);
  private final BlockingQueue<String> runs = new LinkedBlockingQueue<>();
  private final ExecutionContext executor = ExecutionContext.fromExecutor(Runnable::run);

  private Thread thread(Runnable work) {
    threads.add(new Thread(work));
    return threads.getLast();
  }

  @AfterEach
  void close() {
    scheduler.close();
  }

  private String nextRun() throws InterruptedException {
    return String.valueOf(runs.poll(AwaitTimeout.TIMEOUT.toSeconds(), TimeUnit.SECONDS));
  }

  @Test
  void anActorSystemRunsItsTimersOnTheSchedulerAndClosesIt() throws InterruptedException {
    var settings = Map.of("pekko.scheduler.implementation", ExactScheduler.class.getName());
    var system =
        ActorSystem.create(
            "test",
            ConfigFactory.parseMap(settings).withFallback(ConfigFactory.defaultReference()));
    try {
      assertThat(system.scheduler()).isInstanceOf(ExactScheduler.class);
      system.scheduler().scheduleOnce(SOON, () -> runs.add("soon"), system.dispatcher());
      assertThat(nextRun()).isEqualTo("soon");
    } finally {
      system.terminate();
    }
    Awaitility.await()
        .untilAsserted(() ->
            assertThatThrownBy(() -> system.scheduler().scheduleOnce(NEVER, () -> {}, executor))
                .isInstanceOf(IllegalStateException.class));
  }

  @Test
  void tasksRunInTheOrderOfTheirTimes() throws InterruptedException {
    scheduler.scheduleOnce(NEVER, () -> runs.add("last"), executor);
    scheduler.scheduleOnce(Duration.ofMillis(20), () -> runs.add("sooner"), executor);
    scheduler.scheduleOnce(Duration.ofMillis(60), () -> runs.add("later"), executor);
    assertThat(nextRun()).isEqualTo("sooner");
    assertThat(nextRun()).isEqualTo("later");
  }

  @Test
  void aTaskIsCancelledOnceAndOnlyBeforeItRuns() throws InterruptedException {
    var waiting = scheduler.scheduleOnce(NEVER, () -> runs.add("cancelled"), executor);
    assertThat(waiting.cancel()).isTrue();
    assertThat(waiting.cancel()).isFalse();
    assertThat(waiting.isCancelled()).isTrue();

    var started = scheduler.scheduleOnce(SOON, () -> runs.add("started"), executor);
    assertThat(nextRun()).isEqualTo("started");
    assertThat(started.cancel()).isFalse();
    assertThat(started.isCancelled()).isFalse();
  }

  @Test
  void aRepeatedTaskRunsUntilItIsCancelled() throws InterruptedException {
    var repeated = scheduler.scheduleAtFixedRate(SOON, SOON, () -> runs.add("again"), executor);
    for (int i = 0; i < 3; i++) {
      assertThat(nextRun()).isEqualTo("again");
    }
    assertThat(repeated.cancel()).isTrue();
    scheduler.scheduleOnce(Duration.ofMillis(50), () -> runs.add("end"), executor);
    Awaitility.await().until(() -> runs.contains("end"));
    assertThat(runs).endsWith("end");
  }

  @Test
  void anEventLoopWaitsForItsOwnTimers() throws Exception {
    try (var loop = new EventLoopDispatcher(Thread.ofPlatform().name("loop").factory())) {
      Runnable named = () -> runs.add(Thread.currentThread().getName());
      loop.submit(
              () -> scheduler.scheduleOnce(SOON, () -> runs.add("cancelled"), executor).cancel())
          .get();
      loop.submit(() -> scheduler.scheduleOnce(SOON, named, executor)).get();
      assertThat(nextRun()).isEqualTo("loop");
      assertThat(threads).isEmpty();

      scheduler.close();
      assertThatThrownBy(loop.submit(() -> scheduler.scheduleOnce(SOON, named, executor))::get)
          .hasRootCauseInstanceOf(SchedulerException.class);
    }
  }

  /// Pekko ends the timers of stopped actors this way.
  @Test
  void aRepeatedTaskEndsWhenItsReceiverHasStopped() throws InterruptedException {
    var count = new AtomicInteger();
    Runnable task =
        () -> {
          count.incrementAndGet();
          throw new SchedulerException("stopped");
        };
    scheduler.scheduleAtFixedRate(SOON, SOON, task, executor);
    Awaitility.await().until(() -> count.get() == 1);
    scheduler.scheduleOnce(Duration.ofMillis(50), () -> runs.add("end"), executor);
    assertThat(nextRun()).isEqualTo("end");
    assertThat(count).hasValue(1);
  }

  /// Pekko ends the threads of its dispatchers by such tasks.
  @Test
  void theEndRunsOnlyTheTasksThatAreMarkedForIt() throws InterruptedException {
    Scheduler.TaskRunOnClose marked = () -> runs.add("marked");
    scheduler.scheduleOnce(NEVER, marked, executor);
    scheduler.scheduleOnce(NEVER, marked, executor).cancel();
    scheduler.scheduleOnce(NEVER, () -> runs.add("other"), executor);
    scheduler.close();
    assertThat(runs).containsExactly("marked");
    threads.getFirst().join(AwaitTimeout.TIMEOUT);
    assertThat(threads.getFirst().isAlive()).isFalse();
    assertThatThrownBy(() -> scheduler.scheduleOnce(SOON, marked, executor))
        .isInstanceOf(IllegalStateException.class)
        .hasCauseInstanceOf(SchedulerException.class);
  }

  @Test
  void aClosedExecutorDoesNotEndTheThread() throws InterruptedException {
    var closed =
        ExecutionContext.fromExecutor(
            _ -> {
              throw new IllegalStateException("closed");
            },
            failure -> {
              runs.add(failure.getMessage());
              return BoxedUnit.UNIT;
            });
    scheduler.scheduleOnce(SOON, () -> {}, closed);
    assertThat(nextRun()).isEqualTo("closed");
    scheduler.scheduleOnce(SOON, () -> runs.add("next"), executor);
    assertThat(nextRun()).isEqualTo("next");
  }
}
