package sampo.util.threads;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import sampo.fixture.AwaitTimeout;
import sampo.fixture.ManualTime;

final class WorkerTest {

  private static final Duration SECOND = Duration.ofSeconds(1);

  private final ManualTime time = new ManualTime();
  private final Worker worker = Worker.start("test", time);

  /// The second of each run.
  private final List<Long> runs = new CopyOnWriteArrayList<>();

  @AfterEach
  void close() {
    worker.close();
  }

  private void run() {
    runs.add(Duration.between(ManualTime.START, time.instant()).toSeconds());
  }

  private void runAndFail() {
    run();
    throw new IllegalStateException("planted");
  }

  @Test
  void aTaskThatFailsRunsAgain() {
    worker.every("a task", SECOND, this::runAndFail);
    time.advance(Duration.ofSeconds(3));
    assertThat(runs).containsExactly(1L, 2L, 3L);
  }

  @Test
  void aTaskWhoseIntervalChangesRunsAgainToo() {
    worker.every("a task", () -> Duration.ofSeconds(runs.size() + 1), this::runAndFail);
    time.advance(Duration.ofSeconds(6));
    assertThat(runs).containsExactly(1L, 3L, 6L);
  }

  @Test
  void anErrorDoesNotEndATaskEither() {
    worker.every(
        "a task",
        SECOND,
        () -> {
          run();
          throw new StackOverflowError("planted");
        });
    time.advance(Duration.ofSeconds(3));
    assertThat(runs).hasSize(3);
  }

  @Test
  void aFailureOfOneTaskDoesNotConcernTheOthers() {
    worker.execute(this::runAndFail);
    worker.execute(this::run);
    worker.every("another task", SECOND, this::run);
    time.advance(SECOND);
    assertThat(runs).hasSize(3);
  }

  @Test
  void theIntervalBeginsAtTheEndOfARun() {
    worker.every(
        "a task",
        Duration.ZERO,
        SECOND,
        () -> {
          run();
          time.sleep(Duration.ofSeconds(2));
        });
    time.advance(Duration.ofSeconds(6));
    assertThat(runs).containsExactly(0L, 3L, 6L);
  }

  @Test
  void aTaskIsCanceledBetweenTwoRunsOrDuringOne() {
    var waiting = worker.every("a task", SECOND, this::run);
    var running =
        worker.every(
            "another task",
            SECOND,
            () -> {
              run();
              time.sleep(SECOND);
            });
    time.advance(SECOND);
    waiting.cancel();
    running.cancel();
    time.advance(Duration.ofMinutes(1));
    assertThat(runs).containsExactly(1L, 1L);
  }

  @Test
  void tasksAfterTheEndAreDropped() {
    worker.every("an earlier task", SECOND, this::run);
    worker.close();
    worker.execute(this::run);
    worker.every("a later task", SECOND, this::run);
    time.advance(SECOND);
    assertThat(runs).isEmpty();
    assertThat(time.timers()).isZero();
  }

  @Test
  void closingInterruptsATaskThatWaits() {
    var interrupted = new CompletableFuture<InterruptedException>();
    worker.every(
        "a task",
        SECOND,
        () -> {
          try {
            time.sleep(SECOND);
          } catch (InterruptedException closing) {
            interrupted.complete(closing);
            throw closing;
          }
        });
    time.advance(SECOND);
    worker.close();
    assertThat(interrupted).succeedsWithin(AwaitTimeout.TIMEOUT);
  }
}
