package sampo.health;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import sampo.storage.IoFailure;
import sampo.storage.OpenedDirectory;
import sampo.util.threads.Threads;
import sampo.util.time.Time;

/// Measures a disk by syncs of its own, because the log of an idle member tells nothing about it.
///
/// A probe runs only when somebody asks, and on a thread of its own, which a stalled disk may hold
/// for ever. There is one at a time, and its result serves all who ask in the next seconds.
/// Thread-safe.
final class DiskProbe {

  sealed interface Result {}

  /// @param time the shortest of some syncs, so that a single slow one is no finding
  record Synced(Duration time) implements Result {}

  record Failed(String reason) implements Result {}

  /// The probe has not ended in time.
  record Stalled() implements Result {}

  /// Less than the time that a member waits for the report of another one.
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final int SYNCS = 3;
  private static final int PAGE_BYTES = 4096;

  private final Path file;
  private final Time time;
  private final Executor thread;
  private @Nullable CompletableFuture<Result> last;
  private long began;

  DiskProbe(Path folder, Time time) {
    this(folder, time, task -> Threads.named("disk-probe").newThread(task).start());
  }

  DiskProbe(Path folder, Time time, Executor thread) {
    this.file = folder.resolve("disk-probe");
    this.time = time;
    this.thread = thread;
  }

  /// Blocks until the probe has ended or counts as stalled.
  synchronized Result result() {
    long now = time.nanoTime();
    if (last == null || (last.isDone() && now - began > PAUSE_NANOS)) {
      began = now;
      last = CompletableFuture.supplyAsync(this::sync, thread);
    }
    long left = began + TIMEOUT_NANOS - now;
    if (left <= 0) {
      return last.getNow(new Stalled());
    }
    var result = last.copy();
    var timer =
        time.schedule(Duration.ofNanos(left), Runnable::run, () -> result.complete(new Stalled()));
    return result.whenComplete((_, _) -> timer.cancel()).join();
  }

  private Result sync() {
    long shortest = Long.MAX_VALUE;
    long until = time.nanoTime() + TIMEOUT_NANOS / 4;
    try (var channel =
        FileChannel.open(OpenedDirectory.require(file), CREATE, WRITE, DELETE_ON_CLOSE)) {
      int done = 0;
      do {
        long before = time.nanoTime();
        channel.write(ByteBuffer.allocate(PAGE_BYTES));
        channel.force(false);
        shortest = Math.min(shortest, time.nanoTime() - before);
      } while (++done < SYNCS && time.nanoTime() - until < 0);
      return new Synced(Duration.ofNanos(shortest));
    } catch (IOException failed) {
      return new Failed(IoFailure.explain(file, failed));
    }
  }
}
