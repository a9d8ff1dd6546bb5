package sampo.pekko.journal;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import sampo.client.ClientException;
import sampo.client.SampoClient;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.TxnResponse;
import sampo.util.threads.Failures;

/// Sends the transactions of many entities in one request, as nested transactions. Each keeps its
/// own comparisons and outcome. Thread-safe.
///
/// A transaction waits only while other requests are in flight, and only until its request is full.
/// So a lone one is sent at once, and none waits longer than the timeout of the client.
final class CombinedTxns {

  /// etcd allows 128 operations, summed over the levels of a transaction.
  static final int MAX_OPERATIONS = 40;

  private static final int MAX_TXNS = 128 - MAX_OPERATIONS;

  /// Larger requests would save little, and have to wait behind small ones.
  private static final int MAX_BYTES = 48 << 10;

  private static final int IN_FLIGHT = 2;

  private record Waiting(TxnRequest txn, CompletableFuture<Boolean> succeeded) {}

  private final SampoClient client;

  // Guarded by this.
  private List<Waiting> waiting = new ArrayList<>();
  private int waitingBytes;
  private int inFlight;

  CombinedTxns(SampoClient client) {
    this.client = client;
  }

  /// Sends a transaction once.
  ///
  /// @param txn writes no key of another one that is in progress. If it has nested ones, it goes
  ///   alone; otherwise it has at most [#MAX_OPERATIONS].
  /// @return whether its comparisons have held
  CompletionStage<Boolean> send(TxnRequest txn) {
    if (txn.getSerializedSize() > MAX_BYTES || txn.getSuccess(0).hasRequestTxn()) {
      return alone(txn);
    }
    var own = new Waiting(txn, new CompletableFuture<>());
    List<Waiting> due;
    synchronized (this) {
      waiting.add(own);
      waitingBytes += txn.getSerializedSize();
      boolean isFull = waiting.size() == MAX_TXNS || waitingBytes >= MAX_BYTES;
      due = isFull || inFlight < IN_FLIGHT ? take() : List.of();
    }
    start(due);
    return own.succeeded;
  }

  private CompletionStage<Boolean> alone(TxnRequest txn) {
    return client.txn(txn).thenApply(TxnResponse::getSucceeded);
  }

  private synchronized List<Waiting> take() {
    var due = waiting;
    waiting = new ArrayList<>();
    waitingBytes = 0;
    inFlight += due.isEmpty() ? 0 : 1;
    return due;
  }

  private synchronized List<Waiting> ended() {
    inFlight--;
    return inFlight < IN_FLIGHT ? take() : List.of();
  }

  private void start(List<Waiting> due) {
    if (due.isEmpty()) {
      return;
    }
    client
        .txn(Operations.all(due.stream().map(one -> Operations.nested(one.txn)).toList()))
        .whenComplete((response, failure) -> {
          start(ended());
          for (int i = 0; i < due.size(); i++) {
            if (failure == null) {
              var own = response.getResponses(i).getResponseTxn();
              due.get(i).succeeded.complete(own.getSucceeded());
            } else {
              failed(due.get(i), Failures.cause(failure));
            }
          }
        });
  }

  /// A rejection may be due to another entity, such as one whose prefix is full, or to a lower
  /// limit of operations.
  private void failed(Waiting one, Throwable failure) {
    if (ClientException.isRetryable(failure)) {
      one.succeeded.completeExceptionally(failure);
      return;
    }
    alone(one.txn)
        .whenComplete((succeeded, own) -> {
          if (own == null) {
            one.succeeded.complete(succeeded);
          } else {
            one.succeeded.completeExceptionally(own);
          }
        });
  }
}
