package sampo.autobackup;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import sampo.state.mvcc.Store;

/// Waits until the member has all commits, and an epoch that its files can name; see
/// [sampo.raft.Lineage]. The member publishes itself once after startup, and after an election that
/// no proposal has followed. Thread-safe.
final class BackupEpoch implements Supplier<CompletableFuture<Boolean>> {

  private final Store store;
  private final Supplier<CompletableFuture<Boolean>> confirm;
  private final Supplier<CompletableFuture<Boolean>> publish;

  private CompletableFuture<Boolean> published =
      CompletableFuture.failedFuture(new IllegalStateException("not published yet"));

  /// @param confirm waits until the member has all that is committed; fails without a leader
  /// @param publish proposes the member's name and URLs, and waits until that is applied
  BackupEpoch(
      Store store,
      Supplier<CompletableFuture<Boolean>> confirm,
      Supplier<CompletableFuture<Boolean>> publish) {
    this.store = store;
    this.confirm = confirm;
    this.publish = publish;
  }

  @Override
  public CompletableFuture<Boolean> get() {
    return confirm.get().thenCompose(_ -> published());
  }

  /// Begins a new epoch.
  CompletableFuture<Boolean> next() {
    return confirm.get().thenCompose(_ -> publish.get());
  }

  private synchronized CompletableFuture<Boolean> published() {
    if (published.isCompletedExceptionally()
        || (published.isDone() && store.lineage().open() == null)) {
      published = publish.get();
    }
    return published;
  }
}
