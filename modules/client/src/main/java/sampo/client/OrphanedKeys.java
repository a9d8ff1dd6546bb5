package sampo.client;

import com.google.protobuf.ByteString;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import sampo.client.recipes.LeaseKeeper;
import sampo.client.recipes.LockQueue;
import sampo.client.recipes.SessionQueues;
import sampo.etcd.LockRecipe;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.util.threads.Failures;

/// Deletes the keys of a session's recipes that no call owns. Thread-safe.
///
/// A write that creates such a key, and whose outcome is unknown, can take effect after its retry
/// and after the release, for example when a paused member continues. The key would block its queue
/// as long as the session lives. etcd's API cannot revoke a write, and no time bounds its delay.
///
/// 1. A key with such a write is suspected until the session ends.
/// 2. From the first suspicion on, the client periodically lists the keys of the lease.
/// 3. It reads each suspected key among them. If no call has a place with that key *after* the
///    read, it deletes the key, provided that it still has the create revision that was read.
///
/// No later call adopts a key that step 3 may delete ([LockWaiter]), so a late copy of the deletion
/// is harmless too.
final class OrphanedKeys {

  private final InnerClient client;
  private final LeaseKeeper lease;
  private final SessionQueues<LockWaiter> queues;
  private final Map<ByteString, LockQueue> suspected = new ConcurrentHashMap<>();
  private final AtomicBoolean isStarted = new AtomicBoolean();

  OrphanedKeys(InnerClient client, LeaseKeeper lease, SessionQueues<LockWaiter> queues) {
    this.client = client;
    this.lease = lease;
    this.queues = queues;
  }

  /// Notes that a write may create the session's key in this queue at any later time.
  void suspect(LockQueue queue) {
    suspected.put(keyIn(queue), queue);
    if (isStarted.compareAndSet(false, true)) {
      schedule();
    }
  }

  boolean isSuspected(LockQueue queue) {
    return suspected.containsKey(keyIn(queue));
  }

  private ByteString keyIn(LockQueue queue) {
    return LockRecipe.keyOf(queue.directory(), lease.lease());
  }

  private void schedule() {
    client.after(client.settings().attemptTimeout().dividedBy(2), this::sweep);
  }

  /// The next sweep retries whatever fails in this one.
  private void sweep() {
    if (!lease.ended().isDone()) {
      candidates().thenCompose(this::deleteOrphans).whenComplete((done, failure) -> schedule());
    }
  }

  /// A user who may not read every key of the lease gets no list, and reads all suspected keys.
  private CompletionStage<Collection<ByteString>> candidates() {
    return client
        .timeToLive(lease.lease(), true)
        .<Collection<ByteString>>thenApply(found -> found.getKeysList())
        .exceptionallyCompose(failure ->
            ClientException.isRetryable(Failures.cause(failure))
                ? CompletableFuture.failedStage(failure)
                : CompletableFuture.completedStage(suspected.keySet()));
  }

  private CompletionStage<Void> deleteOrphans(Collection<ByteString> keys) {
    return CompletableFuture.allOf(
        keys.stream()
            .filter(this::isUnowned)
            .map(key -> client.get(RangeRequest.newBuilder().setKey(key).build()))
            .map(read -> read.thenCompose(this::delete).toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new));
  }

  private CompletionStage<Void> delete(RangeResponse found) {
    if (found.getKvsCount() == 0 || !isUnowned(found.getKvs(0).getKey())) {
      return CompletableFuture.completedStage(null);
    }
    var orphan = found.getKvs(0);
    return client
        .txn(LockRecipe.leave(orphan.getKey(), orphan.getCreateRevision()))
        .thenAccept(deleted -> {});
  }

  private boolean isUnowned(ByteString key) {
    var queue = suspected.get(key);
    return queue != null && !queues.hasKeyOf(queue);
  }
}
