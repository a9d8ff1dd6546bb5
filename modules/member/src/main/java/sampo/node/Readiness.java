package sampo.node;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Finds out when a member that has started can serve any request: the cluster's member list has
/// its client URLs, it has a vote unless it is to be a learner, and it has answered a linearizable
/// read. For all of that it needs a leader and a quorum.
final class Readiness {

  private final BooleanSupplier published;
  private final Supplier<CompletableFuture<Boolean>> read;
  private final AtomicBoolean reading = new AtomicBoolean();
  private final CompletableFuture<Void> ready = new CompletableFuture<>();

  /// @param published whether the member list has this member as it is to be
  /// @param read a linearizable read, which fails while there is no quorum
  Readiness(BooleanSupplier published, Supplier<CompletableFuture<Boolean>> read) {
    this.published = published;
    this.read = read;
  }

  /// Reads again if the last read has failed. Must be called a few times a second.
  void tick() {
    if (!ready.isDone() && published.getAsBoolean() && reading.compareAndSet(false, true)) {
      var _ =
          read.get()
              .whenComplete((_, failure) -> {
                reading.set(false);
                if (failure == null) {
                  ready.complete(null);
                }
              });
    }
  }

  /// Completes when the member is ready. Never completes if it stops before.
  CompletableFuture<Void> whenReady() {
    return ready;
  }
}
