package sampo.service.locks;

import java.util.concurrent.CompletableFuture;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.v3lockpb.LockRequest;
import sampo.etcd.v3lockpb.LockResponse;
import sampo.etcd.v3lockpb.UnlockRequest;
import sampo.etcd.v3lockpb.UnlockResponse;
import sampo.service.request.Caller;

/// etcd's Lock service (https://etcd.io/docs/latest/dev-guide/api_concurrency_reference_v3/)
/// without a transport. [LockQueue] describes the steps.
///
/// The lock is released when its lease expires, and the owner may notice this too late. If this is
/// not acceptable, use the create revision of the lock's key as a fencing token.
public final class Locks {

  private final LockQueue.Context context;
  private final LockQueue queue;

  public Locks(LockQueue.Context context) {
    this.context = context;
    this.queue = new LockQueue(context);
  }

  /// Completes when the caller owns the lock. To lock again with the same lease has no effect. If
  /// the caller cancels, it leaves the queue, unless another call of the lease holds or waits.
  ///
  /// Fails with SESSION_EXPIRED, and as writes do. All errors have the code UNKNOWN.
  public CompletableFuture<LockResponse> lock(LockRequest request, Caller caller) {
    return queue.acquire(
        request.getName(),
        request.getLease(),
        null,
        caller,
        turn ->
            LockResponse.newBuilder().setHeader(turn.header()).setKey(turn.ticket().key()).build());
  }

  /// Releases a lock by deleting its key. Succeeds if the key does not exist.
  ///
  /// Fails as writes do, with the code UNKNOWN.
  public CompletableFuture<UnlockResponse> unlock(UnlockRequest request, Caller caller) {
    var delete = DeleteRangeRequest.newBuilder().setKey(request.getKey()).build();
    return LockQueue.answer(
        context
            .kv()
            .deleteRange(delete, caller)
            .thenApply(
                deleted -> UnlockResponse.newBuilder().setHeader(deleted.getHeader()).build()));
  }
}
