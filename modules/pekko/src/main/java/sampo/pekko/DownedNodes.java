package sampo.pekko;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.LoggerFactory;
import sampo.client.SampoClient;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.Compare;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.util.threads.Failures;

/// The nodes that the winners of the resolver's lease have downed lately. Each decision is a key
/// with one node in each line. It outlives the lease and its owner, so a losing side that decides
/// late is still refused. A node lists others only while it is not listed itself: of two nodes that
/// down each other, exactly one succeeds.
///
/// The keys are below `pekko/leases/SYSTEM-pekko-sbr/downed/` by default. Nodes of 0.6.0 ignore
/// them.
///
/// @param self this node, in a form that no later process has
/// @param timeToLive that of a decision
record DownedNodes(SampoClient client, ByteString prefix, String self, Duration timeToLive) {

  /// Whether no decision has downed this node.
  CompletionStage<Boolean> isNotListed() {
    return read().thenApply(this::lacksSelf).exceptionallyCompose(this::passIfDenied);
  }

  /// Adds a decision, unless this node is listed.
  ///
  /// @param isCarriedOut whether the resolver has got the lease in time. If not, it downs its own
  ///   side, so the decision is taken back, also if it is still in flight.
  /// @return false if this node is listed
  CompletionStage<Boolean> add(Set<String> nodes, CompletionStage<Boolean> isCarriedOut) {
    if (nodes.isEmpty()) {
      return CompletableFuture.completedStage(true);
    }
    var lease = client.grantLease(timeToLive).thenApply(granted -> granted.getID());
    isCarriedOut.whenComplete((won, failure) -> {
      if (failure != null || !won) {
        lease.thenCompose(client::revokeLease);
      }
    });
    return put(String.join("\n", nodes), lease).exceptionallyCompose(this::passIfDenied);
  }

  private CompletionStage<RangeResponse> read() {
    return client.get(
        RangeRequest.newBuilder().setKey(prefix).setRangeEnd(KeyRange.endOfPrefix(prefix)).build());
  }

  private boolean lacksSelf(RangeResponse decisions) {
    return decisions.getKvsList().stream()
        .flatMap(decision -> decision.getValue().toStringUtf8().lines())
        .noneMatch(self::equals);
  }

  private CompletionStage<Boolean> put(String nodes, CompletionStage<Long> lease) {
    return read()
        .thenCompose(decisions ->
            lacksSelf(decisions)
                ? lease
                    .thenCompose(id -> client.txn(putIfNoneIsNewer(decisions, nodes, id)))
                    .thenCompose(done ->
                        done.getSucceeded()
                            ? CompletableFuture.completedStage(true)
                            : put(nodes, lease))
                : CompletableFuture.completedStage(false));
  }

  private TxnRequest putIfNoneIsNewer(RangeResponse decisions, String nodes, long lease) {
    var noneIsNewer =
        Compare.newBuilder()
            .setKey(prefix)
            .setRangeEnd(KeyRange.endOfPrefix(prefix))
            .setTarget(Compare.CompareTarget.MOD)
            .setResult(Compare.CompareResult.LESS)
            .setModRevision(decisions.getHeader().getRevision() + 1);
    var put =
        PutRequest.newBuilder()
            .setKey(prefix.concat(ByteString.copyFromUtf8(Long.toHexString(lease))))
            .setValue(ByteString.copyFromUtf8(nodes))
            .setLease(lease);
    return TxnRequest.newBuilder()
        .addCompare(noneIsNewer)
        .addSuccess(RequestOp.newBuilder().setRequestPut(put))
        .build();
  }

  /// A user who has only the key of the lease must not lose all nodes for that.
  private CompletionStage<Boolean> passIfDenied(Throwable failure) {
    if (Failures.cause(failure) instanceof EtcdException rejected
        && rejected.error() == EtcdError.PERMISSION_DENIED) {
      LoggerFactory.getLogger(DownedNodes.class)
          .warn(
              "only the lease keeps both sides of a partition from surviving: let this user read"
                  + " and write the prefix {}",
              prefix.toStringUtf8());
      return CompletableFuture.completedStage(true);
    }
    return CompletableFuture.failedStage(failure);
  }
}
