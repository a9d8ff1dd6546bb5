package sampo.util.time;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.fixture.AwaitTimeout;
import sampo.fixture.ManualTime;

/// [Time#SYSTEM], on executors with and without timers. Durations have only lower bounds.
final class TimeTest {

  private static final Duration SOON = Duration.ofMillis(50);

  /// More nanoseconds than a `long` holds.
  private static final Duration NEVER = Duration.ofSeconds(Long.MAX_VALUE);

  private final Time time = Time.SYSTEM;
  private final ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(1);
  private final AtomicInteger runs = new AtomicInteger();

  @AfterEach
  void close() {
    thread.shutdownNow();
  }

  private Executor executor(boolean hasTimers) {
    return hasTimers ? thread : thread::execute;
  }

  /// Awaits a task after [#SOON], and so all tasks that were due before it.
  private Thread awaitTask(Executor executor) {
    var ran = new CompletableFuture<Thread>();
    time.schedule(SOON, executor, () -> ran.complete(Thread.currentThread()));
    assertThat(ran).succeedsWithin(AwaitTimeout.TIMEOUT);
    return ran.join();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aTaskRunsOnItsExecutorAfterItsDelay(boolean hasTimers) throws Exception {
    time.schedule(NEVER, executor(hasTimers), runs::incrementAndGet);
    long begun = time.nanoTime();
    Thread ran = awaitTask(executor(hasTimers));
    assertThat(time.nanoTime() - begun).isGreaterThanOrEqualTo(SOON.toNanos());
    assertThat(ran).isSameAs(thread.submit(Thread::currentThread).get());
    assertThat(runs).hasValue(0);
  }

  @Test
  void anExecutorWithTimersKeepsItsTaskUntilItIsCanceled() {
    thread.setRemoveOnCancelPolicy(true);
    var timer = time.schedule(NEVER, thread, runs::incrementAndGet);
    assertThat(thread.getQueue()).hasSize(1);
    timer.cancel();
    assertThat(thread.getQueue()).isEmpty();
  }

  /// The scheduler's own thread cancels the task, so that it cannot fire the task before.
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aCanceledTaskDoesNotRun(boolean hasTimers) {
    Executor scheduler = hasTimers ? thread : Runnable::run;
    time.schedule(
        Duration.ZERO,
        scheduler,
        () -> time.schedule(Duration.ZERO, scheduler, runs::incrementAndGet).cancel());
    awaitTask(scheduler);
    awaitTask(scheduler);
    assertThat(runs).hasValue(0);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void cancelingDoesNotInterruptARunningTask(boolean hasTimers) {
    var timer = new CompletableFuture<Time.Timer>();
    var interrupted = new CompletableFuture<Boolean>();
    Runnable task =
        () -> {
          timer.join().cancel();
          interrupted.complete(Thread.interrupted());
        };
    timer.complete(time.schedule(Duration.ZERO, executor(hasTimers), task));
    assertThat(interrupted).succeedsWithin(AwaitTimeout.TIMEOUT).isEqualTo(false);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anExecutorThatIsShutDownDropsTheTask(boolean hasTimers) {
    thread.shutdown();
    var timer = time.schedule(Duration.ZERO, executor(hasTimers), runs::incrementAndGet);
    awaitTask(Runnable::run);
    timer.cancel();
    assertThat(runs).hasValue(0);
  }

  @Test
  void aFutureFailsAfterItsTimeout() {
    var future = new CompletableFuture<String>();
    assertThat(time.orTimeout(future, SOON)).isSameAs(future);
    await().until(future::isDone);
    assertThat(future.exceptionNow()).isInstanceOf(TimeoutException.class);
  }

  @Test
  void aFutureThatCompletesInTimeLeavesNoTimer() {
    var manual = new ManualTime();
    var future = manual.orTimeout(new CompletableFuture<String>(), SOON);
    manual.advance(SOON.minusNanos(1));
    assertThat(future.complete("in time")).isTrue();
    assertThat(manual.timers()).isZero();
  }

  @Test
  void aSleepLastsAtLeastItsDuration() throws InterruptedException {
    time.sleep(NEVER.negated());
    long begun = time.nanoTime();
    time.sleep(SOON);
    assertThat(time.nanoTime() - begun).isGreaterThanOrEqualTo(SOON.toNanos());
  }
}
