package sampo.pekko;

import com.google.protobuf.ByteString;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.dispatch.Futures;
import org.apache.pekko.management.cluster.bootstrap.ClusterBootstrapSettings;
import org.apache.pekko.management.cluster.bootstrap.JoinDecider;
import org.apache.pekko.management.cluster.bootstrap.JoinDecision;
import org.apache.pekko.management.cluster.bootstrap.JoinOtherSeedNodes;
import org.apache.pekko.management.cluster.bootstrap.JoinSelf;
import org.apache.pekko.management.cluster.bootstrap.KeepProbing;
import org.apache.pekko.management.cluster.bootstrap.SeedNodesInformation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.client.Session;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.Compare;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import scala.concurrent.Future;

/// Decides for Pekko Cluster Bootstrap which node forms the cluster, such that there is one only,
/// however many nodes start at the same time.
///
/// 1. Each node of a cluster has a key `prefix/SERVICE/ADDRESS`, as long as it runs.
/// 2. A node that finds no cluster puts its key if there is none of another node. The transaction
///    succeeds for one node only, which forms the cluster by joining itself.
/// 3. The others go on probing until they find the cluster, and join it. A node that is up puts its
///    key. So there is a key even when the first node has left.
/// 4. If the first node fails before it has formed the cluster, its key is deleted after
///    `sampo.pekko.time-to-live`, and another node does it.
public final class SampoJoinDecider implements JoinDecider {

  private static final Logger LOGGER = LoggerFactory.getLogger(SampoJoinDecider.class);

  private final ClientSystem shared;
  private final boolean mayForm;
  private final ByteString nodes;
  private final String address;

  /// The session of this node's key while it forms the cluster.
  private volatile @Nullable Session forming;

  /// Called by Pekko through reflection.
  public SampoJoinDecider(ActorSystem application, ClusterBootstrapSettings settings) {
    var service = settings.contactPointDiscovery().effectiveName(application);
    var prefix = application.settings().config().getString("sampo.pekko.clusters") + service + "/";
    var cluster = Cluster.get(application);
    this.shared = ClientSystem.get(application);
    this.mayForm = settings.newClusterEnabled();
    this.nodes = ByteString.copyFromUtf8(prefix);
    this.address = cluster.selfAddress().toString();
    cluster.registerOnMemberUp(() -> keepKey(application));
  }

  /// Puts the key of this node for the time that it runs. It leaves the cluster before its actor
  /// system ends.
  private void keepKey(ActorSystem application) {
    var keys = KeptKeys.of(shared, Map.of(nodes.toStringUtf8() + address, address));
    CoordinatedShutdown.get(application)
        .addTask(
            CoordinatedShutdown.PhaseBeforeActorSystemTerminate(),
            "remove-node-from-sampo",
            keys::remove);
    keys.present().thenRun(() -> close(forming));
  }

  private static void close(@Nullable Session session) {
    if (session != null) {
      session.close();
    }
  }

  @Override
  public Future<JoinDecision> decide(SeedNodesInformation found) {
    if (found.hasSeedNodes()) {
      return Futures.successful(new JoinOtherSeedNodes(found.getAllSeedNodes()));
    }
    var decision = Futures.<JoinDecision>promise();
    (mayForm ? isFirst() : CompletableFuture.completedStage(false))
        .whenComplete(
            (first, failure) -> {
              if (failure != null) {
                LOGGER.warn("cannot find out whether there is a cluster: {}", failure.toString());
              }
              decision.success(
                  failure == null && first ? JoinSelf.getInstance() : KeepProbing.getInstance());
            });
    return decision.future();
  }

  /// Whether there is no key of a node, and this node has put the first one.
  private CompletionStage<Boolean> isFirst() {
    var any =
        RangeRequest.newBuilder()
            .setKey(nodes)
            .setRangeEnd(KeyRange.endOfPrefix(nodes))
            .setLimit(1)
            .build();
    return shared
        .client()
        .get(any)
        .thenCompose(
            found ->
                found.getKvsCount() > 0
                    ? CompletableFuture.completedStage(false)
                    : shared.client().openSession(shared.timeToLive()).thenCompose(this::putFirst));
  }

  /// After a failure the key may be there. It ends with its session.
  private CompletionStage<Boolean> putFirst(Session session) {
    return shared
        .client()
        .txn(first(session.lease()))
        .handle(
            (put, failure) -> {
              boolean isFirst = failure == null && put.getSucceeded() && session.isAlive();
              if (isFirst) {
                forming = session;
              } else {
                session.close();
              }
              return isFirst;
            });
  }

  private TxnRequest first(long lease) {
    var none =
        Compare.newBuilder()
            .setKey(nodes)
            .setRangeEnd(KeyRange.endOfPrefix(nodes))
            .setTarget(Compare.CompareTarget.CREATE)
            .setResult(Compare.CompareResult.EQUAL)
            .setCreateRevision(0);
    var put =
        PutRequest.newBuilder()
            .setKey(nodes.concat(ByteString.copyFromUtf8(address)))
            .setValue(ByteString.copyFromUtf8(address))
            .setLease(lease);
    return TxnRequest.newBuilder()
        .addCompare(none)
        .addSuccess(RequestOp.newBuilder().setRequestPut(put))
        .build();
  }
}
