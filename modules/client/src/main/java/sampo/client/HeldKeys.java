package sampo.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import sampo.client.recipes.LockQueue;
import sampo.client.requests.ClientRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;

/// Tells the owners of a session's locks when somebody has deleted their keys. Thread-safe.
///
/// 1. A lock that is released within a moment costs no request. Its release shows whether its key
///    was still there.
/// 2. After that moment, a watch waits for the deletion of the key. It starts at the revision at
///    which the key was last seen, and so misses nothing.
/// 3. An idle watch sends requests too. So a session has only some, and reads its other keys
///    periodically, many with one request. It also does so for a key whose watch has failed.
final class HeldKeys {

  static final Duration MOMENT = Duration.ofMillis(100);
  static final int WATCHES = 16;

  /// Below etcd's default limit of 128 operations.
  private static final int KEYS_PER_READ = 100;

  private final InnerClient client;
  private final Semaphore watches = new Semaphore(WATCHES);
  private final Set<LockWaiter> unwatched = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean isReading = new AtomicBoolean();

  HeldKeys(InnerClient client) {
    this.client = client;
  }

  /// Observes the key of an owner until it is [LockWaiter#gone].
  ///
  /// @param seen a revision at which the key existed
  void add(LockWaiter owner, long seen) {
    var moment = client.countDown(MOMENT);
    owner.gone().thenRun(() -> moment.cancel(false));
    moment.thenRun(() -> {
      if (watches.tryAcquire()) {
        owner.gone().thenRun(watches::release);
        watch(owner, seen);
      } else {
        readPeriodically(owner);
      }
    });
  }

  private void watch(LockWaiter owner, long seen) {
    if (!owner.isHeld()) {
      return;
    }
    var change = client.awaitChange(LockQueue.deletionOf(owner.key(), seen));
    owner.gone().thenRun(() -> change.cancel(false));
    change
        .thenCompose(update -> changed(owner, update))
        .whenComplete((done, failure) -> {
          if (failure != null) {
            readPeriodically(owner);
          }
        });
  }

  /// After a compaction, only a read tells whether the key is there.
  private CompletionStage<Void> changed(LockWaiter owner, WatchUpdate update) {
    if (update instanceof WatchUpdate.Events) {
      owner.keyDeleted();
      return CompletableFuture.completedStage(null);
    }
    return client
        .sendNow(ClientRequest.of(read(owner)))
        .thenAccept(found -> {
          examine(owner, found);
          watch(owner, found.getHeader().getRevision());
        });
  }

  private static RangeRequest read(LockWaiter owner) {
    return RangeRequest.newBuilder().setKey(owner.key()).setKeysOnly(true).build();
  }

  private static void examine(LockWaiter owner, RangeResponse found) {
    if (found.getKvsCount() == 0 || found.getKvs(0).getCreateRevision() != owner.revision()) {
      owner.keyDeleted();
    }
  }

  private void readPeriodically(LockWaiter owner) {
    unwatched.add(owner);
    owner.gone().thenRun(() -> unwatched.remove(owner));
    schedule();
  }

  private void schedule() {
    if (!unwatched.isEmpty() && isReading.compareAndSet(false, true)) {
      client.after(client.settings().attemptTimeout().dividedBy(2), this::readAll);
    }
  }

  /// The next period retries whatever fails in this one.
  private void readAll() {
    var owners = List.copyOf(unwatched);
    var reads = new ArrayList<CompletableFuture<Void>>();
    for (int from = 0; from < owners.size(); from += KEYS_PER_READ) {
      reads.add(readTogether(owners.subList(from, Math.min(from + KEYS_PER_READ, owners.size()))));
    }
    CompletableFuture.allOf(reads.toArray(CompletableFuture<?>[]::new))
        .whenComplete((done, failure) -> {
          isReading.set(false);
          schedule();
        });
  }

  /// A member may reject the whole request for one key that the user may no longer read, or for its
  /// size. Its halves are then read apart.
  private CompletableFuture<Void> readTogether(List<LockWaiter> owners) {
    var reads = TxnRequest.newBuilder();
    owners.forEach(owner -> reads.addSuccess(RequestOp.newBuilder().setRequestRange(read(owner))));
    return client
        .sendNow(ClientRequest.of(reads.build()))
        .thenAccept(found -> {
          for (int i = 0; i < owners.size(); i++) {
            examine(owners.get(i), found.getResponses(i).getResponseRange());
          }
        })
        .exceptionallyCompose(failure ->
            owners.size() > 1 && InnerClient.isRejection(failure)
                ? CompletableFuture.allOf(
                    readTogether(owners.subList(0, owners.size() / 2)),
                    readTogether(owners.subList(owners.size() / 2, owners.size())))
                : CompletableFuture.failedFuture(failure))
        .toCompletableFuture();
  }
}
