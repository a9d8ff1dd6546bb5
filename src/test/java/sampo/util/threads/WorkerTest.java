package sampo.util.threads;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class WorkerTest {

  private static final Duration SOON = Duration.ofMillis(1);

  private static void await(CountDownLatch latch) throws InterruptedException {
    assertThat(latch.await(10, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void aTaskThatFailsRunsAgain() throws InterruptedException {
    var runs = new CountDownLatch(3);
    try (var worker = Worker.start("test")) {
      var _ =
          worker.every(
              "a task",
              SOON,
              () -> {
                runs.countDown();
                throw new IllegalStateException("planted");
              });
      await(runs);
    }
  }

  @Test
  void aTaskWhosePausesMayChangeRunsAgainToo() throws InterruptedException {
    var runs = new CountDownLatch(3);
    try (var worker = Worker.start("test")) {
      worker.every(
          "a task",
          () -> SOON,
          () -> {
            runs.countDown();
            throw new IllegalStateException("planted");
          });
      await(runs);
    }
  }

  @Test
  void anErrorDoesNotEndATaskEither() throws InterruptedException {
    var runs = new CountDownLatch(3);
    try (var worker = Worker.start("test")) {
      var _ =
          worker.every(
              "a task",
              SOON,
              () -> {
                runs.countDown();
                throw new StackOverflowError("planted");
              });
      await(runs);
    }
  }

  @Test
  void aFailureOfOneTaskDoesNotConcernTheOthers() throws InterruptedException {
    var others = new CountDownLatch(2);
    try (var worker = Worker.start("test")) {
      worker.execute(
          () -> {
            throw new IllegalStateException("planted");
          });
      worker.execute(others::countDown);
      var _ = worker.every("another task", SOON, others::countDown);
      await(others);
    }
  }

  @Test
  void tasksAfterTheEndAreDropped() {
    var runs = new AtomicInteger();
    var worker = Worker.start("test");
    worker.close();
    worker.execute(runs::incrementAndGet);
    assertThat(runs).hasValue(0);
  }

  @Test
  void closingInterruptsATaskThatWaits() throws InterruptedException {
    var waits = new CountDownLatch(1);
    var interrupted = new CountDownLatch(1);
    var worker = Worker.start("test");
    var _ =
        worker.every(
            "a task",
            SOON,
            () -> {
              waits.countDown();
              try {
                new CountDownLatch(1).await();
              } catch (InterruptedException closing) {
                interrupted.countDown();
                throw closing;
              }
            });
    await(waits);
    worker.close();
    await(interrupted);
  }
}
