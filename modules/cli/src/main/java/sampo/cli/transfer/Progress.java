package sampo.cli.transfer;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import sampo.cli.process.ProgressBar;
import sampo.util.threads.Worker;
import sampo.util.time.Time;

/// The progress of long work: a bar on a terminal, and in a log a line every ten seconds.
final class Progress implements AutoCloseable {

  private static final Duration INTERVAL = Duration.ofSeconds(10);

  private final Optional<ProgressBar> bar = ProgressBar.onTerminal();
  private final PrintWriter log;
  private final Duration interval;
  private final long started = System.nanoTime();
  private long lastLine = started;

  /// The thread of [#follow].
  private @Nullable Worker follower;

  Progress(PrintWriter log) {
    this(log, INTERVAL);
  }

  /// @param interval the time between two lines in a log
  Progress(PrintWriter log, Duration interval) {
    this.log = log;
    this.interval = interval;
  }

  /// @param done from 0 to 1
  synchronized void show(String work, double done) {
    stopFollowing();
    bar.ifPresentOrElse(
        terminal -> terminal.show(work, done),
        () -> line(work + ": " + Math.round(done * 100) + " %"));
  }

  synchronized void say(String work) {
    bar.ifPresentOrElse(terminal -> terminal.say(work), () -> line(work));
  }

  /// Reports on work that does not report itself, until the next call of [#show] or [#clear].
  ///
  /// @param bytes the amount that is done, or 0; another thread calls it
  synchronized void follow(String work, LongSupplier bytes) {
    clear();
    say(work);
    var thread = Worker.start("progress", Time.SYSTEM);
    follower = thread;
    var _ = thread.every(work, interval.dividedBy(10), () -> report(thread, work, bytes));
  }

  private synchronized void report(Worker thread, String work, LongSupplier bytes) {
    if (thread.equals(follower)) {
      long done = bytes.getAsLong();
      long seconds = Duration.ofNanos(System.nanoTime() - started).toSeconds();
      say(
          "%s: %s%d s "
              .formatted(work, done > 0 ? SnapshotStatus.readable(done) + ", " : "", seconds));
    }
  }

  private void stopFollowing() {
    if (follower != null) {
      follower.close();
      follower = null;
    }
  }

  private void line(String text) {
    if (System.nanoTime() - lastLine >= interval.toNanos()) {
      lastLine = System.nanoTime();
      log.println(text.strip());
    }
  }

  /// Removes the bar, so that other output can follow.
  synchronized void clear() {
    stopFollowing();
    bar.ifPresent(ProgressBar::clear);
  }

  @Override
  public void close() {
    clear();
  }
}
