package sampo.service.locks;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.google.protobuf.ByteString;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.LockRecipe;
import sampo.etcd.LockRecipe.Ticket;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.ResponseHeader;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.service.request.Caller;
import sampo.util.threads.Failures;

/// Steps 2 to 4 of [LockQueue] for one call of Lock or Campaign.
///
/// @param value the value of a candidate; null for a lock, which leaves the value of its key alone
/// @param answer the response to the client, which is done early if the client abandons the call
record QueueCall(
    LockQueue.Context context,
    OpenCalls open,
    ByteString name,
    long lease,
    @Nullable ByteString value,
    CompletableFuture<?> answer,
    Caller caller) {

  /// The first place of a queue.
  ///
  /// @param header the header of the response that has shown that the key is the first
  record Turn(Ticket ticket, ResponseHeader header) {}

  /// Completes when the key of the lease is the first of the queue.
  CompletableFuture<Turn> run() {
    if (answer.isDone()) {
      return failedFuture(gone().exception());
    }
    var enter = LockRecipe.enter(name, lease, value == null ? ByteString.EMPTY : value);
    return context
        .kv()
        .txn(enter, caller)
        .thenCompose(entered -> {
          var ticket = Ticket.of(name, lease, entered);
          if (ticket.before() == null) {
            open.created(ticket.key(), ticket.revision());
          }
          return open.protects(ticket.key(), ticket.revision())
              ? withProtectedKey(ticket)
              : withForeignKey(ticket);
        });
  }

  private CompletableFuture<Turn> withProtectedKey(Ticket ticket) {
    var update = update(ticket);
    if (update == null) {
      return awaitTurn(ticket, false);
    }
    return write(update)
        .thenCompose(_ -> {
          open.updated(ticket.key(), ticket.revision());
          return awaitTurn(ticket, false);
        });
  }

  /// The call that has created the key may be abandoned at another member at any time. This call
  /// writes nothing while it waits, so that the key does not stay if both are abandoned.
  private CompletableFuture<Turn> withForeignKey(Ticket ticket) {
    var update = update(ticket);
    var claim = update == null ? LockRecipe.claim(ticket.key(), ticket.revision()) : update;
    return awaitTurn(ticket, true)
        .thenCompose(_ -> write(claim))
        .thenApply(header -> new Turn(ticket, header))
        .exceptionallyCompose(
            failure -> is(gone(), failure) ? enterAgain() : failedFuture(failure));
  }

  private CompletableFuture<Turn> enterAgain() {
    return run()
        .exceptionallyCompose(failure ->
            failedFuture(is(EtcdError.LEASE_NOT_FOUND, failure) ? gone().exception() : failure));
  }

  /// The transaction that gives an existing key the value of this call; null if none is needed.
  private @Nullable TxnRequest update(Ticket ticket) {
    return value == null || ticket.before() == null || ticket.before().getValue().equals(value)
        ? null
        : LockRecipe.update(ticket.key(), ticket.revision(), value, lease);
  }

  /// Writes the key, unless it is deleted or the call is abandoned.
  private CompletableFuture<ResponseHeader> write(TxnRequest ifKeyExists) {
    if (answer.isDone()) {
      return failedFuture(gone().exception());
    }
    return context
        .kv()
        .txn(ifKeyExists, caller)
        .thenApply(written -> {
          if (!written.getSucceeded()) {
            throw gone().exception();
          }
          return written.getHeader();
        });
  }

  /// @param watchesKey whether the deletion of the own key ends the wait
  private CompletableFuture<Turn> awaitTurn(Ticket ticket, boolean watchesKey) {
    if (ticket.isFirst()) {
      return completedFuture(new Turn(ticket, ticket.header()));
    }
    var wait = PredecessorWait.await(context, name, ticket.revision(), caller);
    if (watchesKey) {
      wait.orDeletionOf(ticket.key(), ticket.header().getRevision() + 1);
    }
    var _ = answer.whenComplete((_, _) -> wait.cancel(false));
    var key = RangeRequest.newBuilder().setKey(ticket.key()).build();
    return wait.thenCompose(_ -> context.kv().range(key, caller))
        .thenApply(own -> {
          if (own.getKvsCount() == 0 || own.getKvs(0).getCreateRevision() != ticket.revision()) {
            throw gone().exception();
          }
          return new Turn(ticket, own.getHeader());
        });
  }

  /// The error of a call whose key is deleted.
  private EtcdError gone() {
    return value == null ? EtcdError.SESSION_EXPIRED : EtcdError.ELECTION_NOT_LEADER;
  }

  private static boolean is(EtcdError error, Throwable failure) {
    return Failures.cause(failure) instanceof EtcdException rejected && rejected.error() == error;
  }
}
