package sampo.client.recipes;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import sampo.util.time.Time;

/// The linearizable read of the cluster's revision that all caches of a client share, so that their
/// number does not multiply the reads. Thread-safe.
public final class NewestRevision {

  /// The cluster had no higher revision at a moment, in [Time#nanoTime] units.
  public record Read(long sentNanos, long revision) {}

  private final Time time;

  /// The lock of this object guards these two.
  private @Nullable CompletableFuture<Read> last;

  private long lastSentNanos;

  public NewestRevision(Time time) {
    this.time = time;
  }

  /// The last read if it is recent enough, or else a new one.
  ///
  /// @param own sends a read. It also replaces a shared one that fails, because the user may not
  ///   read the keys of every cache.
  public CompletionStage<Read> read(Duration oldest, Supplier<CompletionStage<Long>> own) {
    var next = new CompletableFuture<Read>();
    CompletableFuture<Read> shared;
    synchronized (this) {
      long now = time.nanoTime();
      if (last == null
          || last.isCompletedExceptionally()
          || now - lastSentNanos > oldest.toNanos()) {
        last = next;
        lastSentNanos = now;
      }
      shared = last;
    }
    if (shared != next) {
      return shared.exceptionallyCompose(failure -> read(oldest, own));
    }
    long sent = time.nanoTime();
    own.get()
        .whenComplete((revision, failure) -> {
          if (failure == null) {
            next.complete(new Read(sent, revision));
          } else {
            next.completeExceptionally(failure);
          }
        });
    return next;
  }
}
