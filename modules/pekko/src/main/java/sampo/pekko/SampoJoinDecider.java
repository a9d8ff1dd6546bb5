package sampo.pekko;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.LocalDateTime;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.ClusterEvent.MemberEvent;
import org.apache.pekko.discovery.ServiceDiscovery;
import org.apache.pekko.dispatch.Futures;
import org.apache.pekko.management.cluster.bootstrap.ClusterBootstrapSettings;
import org.apache.pekko.management.cluster.bootstrap.JoinDecider;
import org.apache.pekko.management.cluster.bootstrap.JoinDecision;
import org.apache.pekko.management.cluster.bootstrap.JoinOtherSeedNodes;
import org.apache.pekko.management.cluster.bootstrap.JoinSelf;
import org.apache.pekko.management.cluster.bootstrap.KeepProbing;
import org.apache.pekko.management.cluster.bootstrap.SeedNodesInformation;
import org.apache.pekko.management.cluster.bootstrap.SeedNodesObservation;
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
import sampo.remoting.SchedulerTime;
import scala.concurrent.Future;

/// Decides for Pekko Cluster Bootstrap which node forms the cluster, such that there is one only,
/// however many nodes start at the same time.
///
/// 1. Each node of a cluster has a key `prefix/SERVICE/ADDRESS`, as long as it runs.
/// 2. A missing key is no proof that no cluster runs: its nodes may have another decider, or be
///    about to put their keys again. So a node that finds no cluster waits, as with Pekko's
///    decider, until the discovered contact points have responded, and until neither they have
///    changed nor a key has existed for `stable-margin`. Only time in which a key could be put
///    counts, so each look is the transaction of step 4, with a condition that fails.
/// 3. A node that does not have the lowest address waits longer, because the one that has may form
///    a cluster with Pekko's decider.
/// 4. The node puts its key if there is none of another node. The transaction succeeds for one node
///    only, which forms the cluster by joining itself.
/// 5. The others go on probing until they find the cluster, and join it. A node that has joined
///    puts its key. So there is a key even when the first node has left.
/// 6. If the first node fails before it has formed the cluster, its key is deleted after
///    `sampo.pekko.time-to-live`, and another node does it.
///
/// A node that the others cannot discover forms no cluster, because its key would block them. The
/// exception is one that finds nobody by another discovery than Sampo's.
///
/// Running nodes try to put a missing key each second, so `stable-margin` must be well above that.
/// `new-cluster-enabled`, `contact-with-all-contact-points` and `required-contact-point-nr` mean
/// what they do in Pekko. But unless the application sets that number, a node that discovers only
/// itself is enough. Setting it to 1 also keeps a node that finds nobody from forming a cluster.
public final class SampoJoinDecider implements JoinDecider {

  private static final Logger LOGGER = LoggerFactory.getLogger(SampoJoinDecider.class);

  private static final String REQUIRED =
      "pekko.management.cluster.bootstrap.contact-point-discovery.required-contact-point-nr";

  private final ClientSystem shared;
  private final ClusterBootstrapSettings settings;

  /// Whether the application has set the required number of contact points. Pekko's default must
  /// not keep a single node from forming a cluster.
  private final boolean hasOwnRequiredNumber;

  /// Whether the discovery lists a node from its startup on. Other methods may wait until it is
  /// ready, so that the first node discovers nobody.
  private final boolean discoversInSampo;

  private final LongSupplier nanoTime;
  private final ByteString nodes;
  private final String address;

  /// The session of this node's key while it forms the cluster.
  private volatile @Nullable Session forming;

  /// The time since which this node has found neither a cluster nor a key; null if it has just
  /// found a key, or could not have put one.
  private volatile @Nullable LocalDateTime noKeySince;

  /// Called by Pekko through reflection.
  public SampoJoinDecider(ActorSystem application, ClusterBootstrapSettings settings) {
    this(application, settings, SchedulerTime.of(ClientSystem.get(application).system())::nanoTime);
  }

  SampoJoinDecider(
      ActorSystem application, ClusterBootstrapSettings settings, LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    var service = settings.contactPointDiscovery().effectiveName(application);
    var prefix = application.settings().config().getString("sampo.pekko.clusters") + service + "/";
    var cluster = Cluster.get(application);
    this.shared = ClientSystem.get(application);
    this.settings = settings;
    this.hasOwnRequiredNumber =
        !"reference.conf"
            .equals(application.settings().config().getValue(REQUIRED).origin().resource());
    this.nodes = ByteString.copyFromUtf8(prefix);
    this.address = cluster.selfAddress().toString();
    var method = settings.contactPointDiscovery().discoveryMethod();
    this.discoversInSampo =
        "sampo"
            .equals(
                method.equals("pekko.discovery")
                    ? application.settings().config().getString("pekko.discovery.method")
                    : method);
    Adapter.toTyped(application)
        .systemActorOf(awaitJoin(application), "sampo-join-" + UUID.randomUUID(), Props.empty());
  }

  /// Does not wait until the node is up: with `min-nr-of-members`, it can stay joining for long.
  private Behavior<MemberEvent> awaitJoin(ActorSystem application) {
    var cluster = Cluster.get(application);
    return Behaviors.setup(context -> {
      cluster.subscribe(
          Adapter.toClassic(context.getSelf()),
          ClusterEvent.initialStateAsEvents(),
          MemberEvent.class);
      return Behaviors.receiveMessage(event -> {
        if (!event.member().uniqueAddress().equals(cluster.selfUniqueAddress())) {
          return Behaviors.same();
        }
        // A node that ends without having joined hears only of its removal.
        if (!(event instanceof ClusterEvent.MemberRemoved)) {
          keepKey(application);
        }
        return Behaviors.stopped();
      });
    });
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
    boolean mayForm = settings.newClusterEnabled() && haveResponded(found) && canBeFound(found);
    long begun = nanoTime.getAsLong();
    (mayForm ? isFirst(found) : CompletableFuture.completedStage(false))
        .whenComplete((first, failure) -> {
          // The client retries through an outage, so the time of a look is no evidence.
          var since = noKeySince;
          noKeySince =
              mayForm && failure == null && since != null
                  ? since.plusNanos(nanoTime.getAsLong() - begun)
                  : null;
          if (failure != null) {
            LOGGER.warn("cannot find out whether there is a cluster: {}", failure.toString());
          }
          decision.success(
              failure == null && first ? JoinSelf.getInstance() : KeepProbing.getInstance());
        });
    return decision.future();
  }

  /// Whether the contact points that Pekko's settings ask for have said that they know no cluster.
  private boolean haveResponded(SeedNodesInformation found) {
    var discovery = settings.contactPointDiscovery();
    var silent = new HashSet<>(found.getContactPoints());
    int required =
        hasOwnRequiredNumber
            ? discovery.requiredContactPointsNr()
            : Math.min(discovery.requiredContactPointsNr(), silent.size());
    var responses = found.getSeedNodesObservations();
    responses.forEach(response -> silent.remove(response.contactPoint()));
    if (responses.size() < required
        || (discovery.contactWithAllContactPoints() && !silent.isEmpty())) {
      LOGGER.info(
          "forms no cluster yet: {} of {} required contact points have responded, and these have"
              + " not: {}",
          responses.size(),
          required,
          silent);
      return false;
    }
    return true;
  }

  private boolean canBeFound(SeedNodesInformation found) {
    boolean canBeFound =
        found.getSeedNodesObservations().stream().anyMatch(this::isOwn)
            || (found.getContactPoints().isEmpty() && !discoversInSampo);
    if (!canBeFound) {
      LOGGER.info(
          "forms no cluster that others could not find: this node is not among the contact points"
              + " {}. If it should be, check its service, and the port of Pekko Management",
          found.getContactPoints());
    }
    return canBeFound;
  }

  private boolean isOwn(SeedNodesObservation response) {
    return response.sourceAddress().toString().equals(address);
  }

  /// Notes whether there is a key, and tells whether the waits of steps 2 and 3 are over.
  private boolean hasWaited(SeedNodesInformation found, boolean hasKey) {
    var since = hasKey ? null : Objects.requireNonNullElse(noKeySince, found.currentTime());
    noKeySince = since;
    if (since == null) {
      return false;
    }
    var wait = Duration.ofNanos(settings.contactPointDiscovery().stableMargin().toNanos());
    if (!isLowest(found)) {
      wait =
          wait.multipliedBy(2).plusNanos(settings.contactPoint().probingFailureTimeout().toNanos());
    }
    var latest = found.currentTime().minus(wait);
    return !since.isAfter(latest) && !found.contactPointsChangedAt().isAfter(latest);
  }

  /// Whether no other node has responded at a lower address than this one, in Pekko's order.
  private boolean isLowest(SeedNodesInformation found) {
    return found.getSeedNodesObservations().stream()
        .min(
            Comparator.comparing(
                SeedNodesObservation::contactPoint,
                ServiceDiscovery.ResolvedTarget$.MODULE$.addressOrdering()))
        .map(this::isOwn)
        .orElse(true);
  }

  /// Whether there has been no key of a node for long enough, and this node has put the first one.
  private CompletionStage<Boolean> isFirst(SeedNodesInformation found) {
    var any =
        RangeRequest.newBuilder()
            .setKey(nodes)
            .setRangeEnd(KeyRange.endOfPrefix(nodes))
            .setLimit(1)
            .build();
    return shared
        .client()
        .get(any)
        .thenCompose(keys -> {
          boolean hasKey = keys.getKvsCount() > 0;
          boolean isTime = hasWaited(found, hasKey);
          return hasKey
              ? CompletableFuture.completedStage(false)
              : shared
                  .client()
                  .openSession(shared.timeToLive())
                  .thenCompose(own -> putFirst(own, isTime));
        });
  }

  /// After a failure the key may be there. It ends with its session.
  private CompletionStage<Boolean> putFirst(Session session, boolean isTime) {
    return shared
        .client()
        .txn(first(session.lease(), isTime))
        .thenApply(put -> put.getSucceeded() && session.isAlive())
        .whenComplete((isFirst, failure) -> {
          if (failure == null && isFirst) {
            forming = session;
          } else {
            session.close();
          }
        });
  }

  private TxnRequest first(long lease, boolean isTime) {
    var none =
        Compare.newBuilder()
            .setKey(nodes)
            .setRangeEnd(KeyRange.endOfPrefix(nodes))
            .setTarget(Compare.CompareTarget.CREATE)
            .setResult(isTime ? Compare.CompareResult.EQUAL : Compare.CompareResult.LESS)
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
