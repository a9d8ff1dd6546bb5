package sampo.client;

import com.google.protobuf.ByteString;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.client.recipes.LockQueue;
import sampo.coordination.Fence;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.LockRecipe;
import sampo.etcd.LockRecipe.Ticket;
import sampo.etcd.etcdserverpb.TxnResponse;
import sampo.etcd.mvccpb.KeyValue;
import sampo.util.threads.Failures;

/// The transactions that create and delete the key of a [LockWaiter].
///
/// Each is retried until its outcome is known, also for a caller who has given up: a forgotten key
/// blocks the queue as long as the session lives. [OrphanedKeys] deletes a key that an earlier
/// attempt creates late, or whose deletion the members reject.
///
/// A call of etcd's Lock service with the session's lease can have the same key. So the client
/// keeps the rules of that service for a key that it has not created: it does not delete it when
/// the caller gives up, and writes it before the caller has its turn.
record QueueWrites(Session session, LockCall call, LockQueue queue) {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.client");

  /// The result of [#create].
  sealed interface Outcome {}

  /// The key exists.
  ///
  /// @param seen a revision at which it did
  /// @param isShared whether somebody else has created it
  /// @param predecessor the key before it, if the response has named that
  record Entry(
      Fence fence,
      long seen,
      boolean isFirst,
      boolean isShared,
      Optional<LockQueue.Obstacle> predecessor)
      implements Outcome {}

  /// The caller has no time to wait for an older key, so nothing was written.
  record Taken(ByteString key) implements Outcome {}

  /// The result of a deletion.
  enum Deletion {
    DONE,
    /// Somebody else had deleted the key.
    MISSING
  }

  /// Adds the key to the queue. The key of a caller who cannot wait would only refuse others, so
  /// that caller writes only if it gets the lock.
  CompletionStage<Outcome> create() {
    return create(new AtomicInteger(), session.orphans().isSuspected(queue), call.isTimeOver());
  }

  /// @param replaces whether a key that exists may be the orphan of an earlier call. That has the
  ///   earlier call's value, and its deletion may be on the way.
  private CompletionStage<Outcome> create(
      AtomicInteger attempts, boolean replaces, boolean onlyIfEmpty) {
    return call.retried(() -> attemptToCreate(attempts, onlyIfEmpty), session::isAlive)
        .thenCompose(response -> {
          var first = response.getResponses(1).getResponseRange().getKvs(0);
          call.waitsBehind(new Fence(first.getKey(), first.getCreateRevision()));
          if (!response.getSucceeded()
              && response.getResponses(0).getResponseRange().getKvsCount() == 0) {
            return notEmpty(first, () -> create(attempts, true, false));
          }
          var found = Ticket.of(queue.directory(), session.lease(), response);
          if (!replaces || found.before() == null) {
            // A key that a retry finds may be that of an earlier attempt.
            boolean isShared = found.before() != null && attempts.get() == 1;
            return CompletableFuture.completedStage(entry(found, isShared, response));
          }
          var deletion = LockRecipe.leave(found.key(), found.revision());
          return call.retried(() -> client().txn(deletion), session::isAlive)
              .thenCompose(done -> create(attempts, true, onlyIfEmpty));
        });
  }

  /// Readers and the owners of a semaphore need no empty queue.
  private CompletionStage<Outcome> notEmpty(
      KeyValue first, Supplier<CompletionStage<Outcome>> create) {
    if (queue.places() == 1) {
      return CompletableFuture.completedStage(new Taken(first.getKey()));
    }
    return queue
        .searchForNewKey(read -> call.retried(() -> client().get(read), call::isOpen))
        .thenCompose(found ->
            found instanceof LockQueue.Obstacle older
                ? CompletableFuture.completedStage(new Taken(older.key()))
                : create.get());
  }

  private Entry entry(Ticket found, boolean isShared, TxnResponse response) {
    client().calls().history().mayRead(found.key());
    return new Entry(
        new Fence(found.key(), found.revision()),
        found.header().getRevision(),
        found.isFirst(),
        isShared,
        queue.obstacleIn(response));
  }

  private CompletionStage<TxnResponse> attemptToCreate(
      AtomicInteger attempts, boolean onlyIfEmpty) {
    attempts.incrementAndGet();
    return client()
        .txn(
            onlyIfEmpty
                ? queue.enterIfEmpty(session.lease(), call.value())
                : queue.enter(session.lease(), call.value()))
        .whenComplete((response, failure) -> {
          if (failure != null
              && Failures.cause(failure) instanceof ClientException.OutcomeUnknown) {
            session.orphans().suspect(queue);
          }
        });
  }

  /// Keeps another call from withdrawing a key that it shares.
  ///
  /// @return false if the key is gone
  CompletionStage<Boolean> claim(Entry entry, BooleanSupplier goesOn) {
    if (!entry.isShared) {
      return CompletableFuture.completedStage(true);
    }
    var claim = LockRecipe.claim(entry.fence.key(), entry.fence.token());
    return call.retried(() -> client().txn(claim), goesOn).thenApply(TxnResponse::getSucceeded);
  }

  /// Deletes the key of a caller who has given up, unless another call has created or claimed it.
  CompletionStage<Deletion> withdraw(Entry entry) {
    if (entry.isShared) {
      return CompletableFuture.completedStage(Deletion.DONE);
    }
    var withdrawal = LockRecipe.withdraw(entry.fence.key(), entry.fence.token(), 1);
    return delete(() -> client().txn(withdrawal).thenApply(response -> Deletion.DONE));
  }

  /// Deletes the key of an owner. It is not missing if an earlier attempt may have deleted it.
  CompletionStage<Deletion> release(Entry entry) {
    var mayBeDeleted = new AtomicBoolean();
    return delete(() ->
        client()
            .txn(LockRecipe.leave(entry.fence.key(), entry.fence.token()))
            .whenComplete((response, failure) -> {
              if (failure != null && mayBeApplied(Failures.cause(failure))) {
                mayBeDeleted.set(true);
              }
            })
            .thenApply(response ->
                response.getSucceeded() || mayBeDeleted.get() ? Deletion.DONE : Deletion.MISSING));
  }

  private CompletionStage<Deletion> delete(Supplier<CompletionStage<Deletion>> attempt) {
    return call.retried(attempt, session::isAlive)
        .whenComplete((done, failure) -> {
          if (failure == null) {
            return;
          }
          session.replaced().thenCompose(opened -> attempt.get());
          if (session.isAlive()) {
            session.orphans().suspect(queue);
            LOGGER.warn(
                "the deletion of a key of \"{}\" is rejected, so it blocks others. The client keeps"
                    + " trying: {}",
                queue.name(),
                Failures.cause(failure).getMessage());
          }
        });
  }

  /// Whether a write may have taken effect in spite of its failure.
  private static boolean mayBeApplied(Throwable failure) {
    return failure instanceof ClientException.OutcomeUnknown
        || (failure instanceof EtcdException lost && lost.error() == EtcdError.RESPONSE_LOST);
  }

  private InnerClient client() {
    return session.inner();
  }
}
