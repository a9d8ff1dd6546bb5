package sampo.service.locks;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import sampo.etcd.LockRecipe;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.mvccpb.Event;
import sampo.service.request.Caller;

/// Waits until a key is the first of its queue:
///
/// 1. Read the predecessor, which is the key with the highest create revision lower than that of
///    the own key. If there is none, the wait is over.
/// 2. Watch the predecessor until it is deleted, then continue with step 1.
///
/// Since each waiting caller watches a different key, a deletion wakes up one caller only.
/// Cancelling the future ends the wait. Everything runs on the thread of the caller.
final class PredecessorWait extends CompletableFuture<Void> {

  private final LockQueue.Context context;
  private final ByteString name;
  private final long revision;
  private final Caller caller;
  private @Nullable LocalWatch watch;
  private boolean reading;

  private PredecessorWait(
      LockQueue.Context context, ByteString name, long revision, Caller caller) {
    this.context = context;
    this.name = name;
    this.revision = revision;
    this.caller = caller;
  }

  /// Starts to wait.
  ///
  /// @param revision the create revision of the own key
  static PredecessorWait await(
      LockQueue.Context context, ByteString name, long revision, Caller caller) {
    var wait = new PredecessorWait(context, name, revision, caller);
    var _ = wait.whenComplete((_, _) -> caller.thread().execute(wait::stopWatching));
    wait.readPredecessor();
    return wait;
  }

  /// Also ends the wait when a key is deleted, at this revision or later.
  void orDeletionOf(ByteString key, long from) {
    caller
        .thread()
        .execute(() -> {
          // A watch that ends early only delays the caller until its predecessors are gone.
          var own = localWatch(() -> complete(null), () -> {});
          own.start(deletion(key, from));
          var _ = whenComplete((_, _) -> caller.thread().execute(own::close));
        });
  }

  private void readPredecessor() {
    var predecessor = LockRecipe.predecessor(name, revision);
    var _ =
        context.kv().range(predecessor, caller).whenCompleteAsync(this::handle, caller.thread());
  }

  private void readAgain() {
    if (!reading) {
      reading = true;
      readPredecessor();
    }
  }

  private void handle(@Nullable RangeResponse found, @Nullable Throwable failure) {
    reading = false;
    stopWatching();
    if (isDone()) {
      return;
    }
    if (found == null) {
      completeExceptionally(failure == null ? new IllegalStateException() : failure);
    } else if (found.getKvsCount() == 0) {
      complete(null);
    } else {
      watch(found.getKvs(0).getKey(), found.getHeader().getRevision() + 1);
    }
  }

  private void watch(ByteString key, long from) {
    watch = localWatch(this::readAgain, this::readAgain);
    watch.start(deletion(key, from));
  }

  private static WatchCreateRequest deletion(ByteString key, long from) {
    return WatchCreateRequest.newBuilder()
        .setKey(key)
        .setStartRevision(from)
        .addFilters(WatchCreateRequest.FilterType.NOPUT)
        .build();
  }

  private LocalWatch localWatch(Runnable changed, Runnable ended) {
    return new LocalWatch(
        context.watches(),
        new LocalWatch.Listener() {
          @Override
          public void changed(List<Event> events) {
            changed.run();
          }

          @Override
          public void ended() {
            ended.run();
          }
        },
        caller);
  }

  private void stopWatching() {
    if (watch != null) {
      watch.close();
      watch = null;
    }
  }
}
