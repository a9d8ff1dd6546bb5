package sampo.health;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import org.slf4j.LoggerFactory;
import sampo.storage.OpenedDirectory;
import sampo.util.threads.Worker;
import sampo.util.time.Time;

/// The interval of a rare task, which a restart does not begin anew. The modification time of an
/// empty file is that of the last complete run. Only one thread at a time may use it.
final class DurableInterval {

  private final Path file;
  private final Duration interval;
  private final Time time;

  /// The time from [#sinceNanos] to the next run.
  private Duration remaining;

  private long sinceNanos;

  DurableInterval(Path file, Duration interval, Time time) {
    this.file = file;
    this.interval = interval;
    this.time = time;
    this.remaining = interval;
    this.sinceNanos = time.nanoTime();
    try {
      var age = Duration.between(Files.getLastModifiedTime(file).toInstant(), time.instant());
      // A time in the future shows that a clock was wrong.
      remaining = age.isNegative() ? Duration.ZERO : interval.minus(age);
    } catch (IOException neverRun) {
      record();
    }
  }

  /// Runs a task if it is due. One that fails or is interrupted stays due.
  void runIfDue(Worker.Task task) throws InterruptedException {
    if (Duration.ofNanos(time.nanoTime() - sinceNanos).compareTo(remaining) >= 0) {
      task.run();
      remaining = interval;
      sinceNanos = time.nanoTime();
      record();
    }
  }

  private void record() {
    try {
      Files.setLastModifiedTime(
          Files.write(OpenedDirectory.require(file), new byte[0]), FileTime.from(time.instant()));
    } catch (IOException failed) {
      LoggerFactory.getLogger("sampo.node").debug("{} is not written", file, failed);
    }
  }
}
