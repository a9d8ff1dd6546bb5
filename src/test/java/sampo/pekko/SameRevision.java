package sampo.pekko;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import sampo.client.SampoClient;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.mvccpb.KeyValue;

/// A store that was emptied, or restored from a backup, gives the same revisions again, and so may
/// give the revision of a key to another owner.
final class SameRevision {

  private SameRevision() {}

  /// Puts `old` into an empty store, at its revision but with another lease, and runs `deletion`.
  ///
  /// @return whether the key is still there
  static CompletionStage<Boolean> survives(SampoClient emptied, KeyValue old, TxnRequest deletion) {
    return emptied
        .grantLease(Duration.ofHours(2))
        .thenCompose(granted -> {
          assertThat(granted.getID()).isNotEqualTo(old.getLease());
          var put = PutRequest.newBuilder().setKey(old.getKey()).setLease(granted.getID());
          return putUntil(emptied, put.build(), old.getModRevision());
        })
        .thenCompose(_ -> emptied.txn(deletion))
        .thenCompose(_ -> emptied.get(old.getKey()))
        .thenApply(found -> found.getCount() == 1);
  }

  private static CompletionStage<Void> putUntil(SampoClient client, PutRequest put, long revision) {
    return client
        .put(put)
        .thenCompose(response -> {
          long reached = response.getHeader().getRevision();
          assertThat(reached).isLessThanOrEqualTo(revision);
          return reached < revision
              ? putUntil(client, put, revision)
              : CompletableFuture.completedStage(null);
        });
  }
}
