package sampo.pekko;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.LoggerFactory;
import sampo.client.SampoClient;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.util.threads.Failures;

/// The key that lists the nodes which the winners of the resolver's lease have downed lately, one
/// in each line. It outlives the lease and its owner, so a losing side that decides late is still
/// refused. A node adds others only while it is not listed itself: of two nodes that down each
/// other, exactly one succeeds.
///
/// @param self this node, in a form that no later process has
/// @param timeToLive how long the list lasts after its last change
record DownedNodes(SampoClient client, ByteString key, String self, Duration timeToLive) {

  /// Adds nodes to the list. Without any, it only reads.
  ///
  /// @return false if this node is listed; then nothing has changed
  CompletionStage<Boolean> addUnlessListed(Set<String> nodes) {
    return client
        .get(key)
        .thenCompose(found -> add(nodes, found))
        .exceptionallyCompose(this::passIfDenied);
  }

  private CompletionStage<Boolean> add(Set<String> nodes, RangeResponse found) {
    var listed = new TreeSet<String>();
    found.getKvsList().forEach(old -> old.getValue().toStringUtf8().lines().forEach(listed::add));
    if (listed.contains(self) || !listed.addAll(nodes)) {
      return CompletableFuture.completedStage(!listed.contains(self));
    }
    long revision = found.getKvsCount() == 0 ? 0 : found.getKvs(0).getModRevision();
    var list = ByteString.copyFromUtf8(String.join("\n", listed));
    var put = PutRequest.newBuilder().setKey(key).setValue(list);
    return client
        .grantLease(timeToLive)
        .thenCompose(lease ->
            client
                .transaction()
                .ifRevision(key, revision)
                .put(put.setLease(lease.getID()).build())
                .run())
        .thenCompose(done ->
            done.getSucceeded() ? CompletableFuture.completedStage(true) : addUnlessListed(nodes));
  }

  /// A user who has only the key of the lease must not lose all nodes for that.
  private CompletionStage<Boolean> passIfDenied(Throwable failure) {
    if (Failures.cause(failure) instanceof EtcdException rejected
        && rejected.error() == EtcdError.PERMISSION_DENIED) {
      LoggerFactory.getLogger(DownedNodes.class)
          .warn(
              "only the lease keeps both sides of a partition from surviving: let this user read"
                  + " and write {}",
              key.toStringUtf8());
      return CompletableFuture.completedStage(true);
    }
    return CompletableFuture.failedStage(failure);
  }
}
