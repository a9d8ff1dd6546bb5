package sampo.service.space;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.raft.proposal.wire.Proposal;
import sampo.service.request.RaftRequests;
import sampo.state.mvcc.View;

/// Compacts the older half of the revisions, again and again while that is needed. Thread-safe.
///
/// 1. It waits until the store has removed what earlier compactions have freed. Before that, the
///    sizes would ask for a compaction that is not needed.
/// 2. It decides again, and proposes an ordinary compaction. Members that do so at the same time
///    choose about the same revision, so their effects do not add up.
final class SpaceCompaction {

  /// Why history has to go.
  enum Need {
    NONE,
    /// It is about to fill the store. The archive gets it first.
    PROTECTION,
    /// Kubernetes would compact, whatever the archive has, if the alarm did not stop it.
    KUBERNETES
  }

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.quota");

  private final Supplier<View> views;
  private final Supplier<CompletionStage<Void>> swept;
  private final LongUnaryOperator archived;
  private final AtomicBoolean isRunning = new AtomicBoolean();

  SpaceCompaction(
      Supplier<View> views, Supplier<CompletionStage<Void>> swept, LongUnaryOperator archived) {
    this.views = views;
    this.swept = swept;
    this.archived = archived;
  }

  /// Begins a compaction if one is needed and none runs. The next call retries a failed one.
  ///
  /// @param freed runs when the store has become smaller
  void run(RaftRequests requests, Function<View, Need> need, Runnable freed) {
    View before = views.get();
    if (target(before, need.apply(before)) == 0 || !isRunning.compareAndSet(false, true)) {
      return;
    }
    var _ =
        swept
            .get()
            .thenCompose(
                _ -> {
                  View view = views.get();
                  boolean isSwept = view.compactRevision() == before.compactRevision();
                  return compact(requests, isSwept ? target(view, need.apply(view)) : 0);
                })
            .whenComplete(
                (_, failure) -> {
                  isRunning.set(false);
                  if (failure == null) {
                    freed.run();
                  }
                });
  }

  /// The revision to compact to; 0 for none.
  private long target(View view, Need need) {
    long oldest = Math.max(1, view.compactRevision());
    long half = oldest + (view.revision() - oldest + 1) / 2;
    long target =
        switch (need) {
          case NONE -> 0;
          case PROTECTION -> archived.applyAsLong(half);
          case KUBERNETES -> half;
        };
    return target > oldest ? target : 0;
  }

  private CompletionStage<Void> compact(RaftRequests requests, long revision) {
    if (revision == 0) {
      return CompletableFuture.completedFuture(null);
    }
    var request = CompactionRequest.newBuilder().setRevision(revision);
    return requests
        .propose(Proposal.newBuilder().setCompaction(request), _ -> true)
        .thenCompose(
            _ -> {
              LOGGER.info("compacted to revision {}, because history fills the store", revision);
              return swept.get();
            });
  }
}
