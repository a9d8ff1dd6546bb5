package sampo.client;

import actors.RaftStatus;
import actors.RoleName;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import sampo.api.MemberServices;
import sampo.api.ask.AskProtocol;
import sampo.api.pekko.AskServer;
import sampo.config.ApplicationConf;
import sampo.etcd.etcdserverpb.Member;
import sampo.metrics.Metrics;
import sampo.metrics.PromotionMetrics;
import sampo.raft.MemberId;
import sampo.raft.proposal.PendingReplies;
import sampo.raft.proposal.RequestIds;
import sampo.raft.proposal.TimeoutCause;
import sampo.service.LeaderTransfers;
import sampo.service.Leases;
import sampo.service.Maintenance;
import sampo.service.Members;
import sampo.service.Watches;
import sampo.service.request.BulkReads;
import sampo.service.request.MemberContext;
import sampo.service.request.Permissions;
import sampo.service.request.RaftRequests;
import sampo.service.request.RequestLimits;
import sampo.state.auth.Passwords;
import sampo.state.backup.EtcdBackup;

/// A member without Raft, in an actor system of its own. Its [AskServer] and its services are the
/// real ones.
public final class TinyMember implements AutoCloseable {

  static final int FRAME = 1 << 20;

  final long id;
  final ActorSystem<Void> system;

  /// The received requests, in order.
  final List<AskProtocol.Kind> asked = new CopyOnWriteArrayList<>();

  /// Decides whether a request reaches the services. If it returns false, it can answer the request
  /// itself or leave it without an answer.
  volatile Predicate<AskProtocol.Ask> guard = _ -> true;

  private final TinyCluster cluster;
  private volatile @Nullable ActorRef<AskProtocol.Ask> server;

  TinyMember(TinyCluster cluster, long id, Config config) {
    this.cluster = cluster;
    this.id = id;
    this.system = ActorSystem.create(Behaviors.empty(), "sampo", config);
    var _ = system.systemActorOf(guarded(keeper()), AskProtocol.NAME, Props.empty());
  }

  static Config config(String provider, int port) {
    return ConfigFactory.parseMap(
            Map.of(
                "pekko.actor.provider", provider,
                "pekko.remote.artery.canonical.hostname", "127.0.0.1",
                "pekko.remote.artery.canonical.port", port,
                "pekko.remote.artery.advanced.maximum-frame-size", FRAME,
                "pekko.remote.artery.advanced.buffer-pool-size", 8))
        .withFallback(ApplicationConf.load());
  }

  private Behavior<AskProtocol.Ask> guarded(Behavior<AskProtocol.Ask> keeper) {
    return Behaviors.setup(
        context -> {
          var inside = context.spawn(keeper, "keeper");
          server = inside;
          return Behaviors.receiveMessage(
              ask -> {
                asked.add(ask.kind());
                if (guard.test(ask)) {
                  inside.tell(ask);
                }
                return Behaviors.same();
              });
        });
  }

  /// The actor behind the guard.
  ActorRef<AskProtocol.Ask> server() {
    return Objects.requireNonNull(server);
  }

  /// Serves a request that the guard has held back.
  void serve(AskProtocol.Ask ask) {
    server().tell(ask);
  }

  /// Serves a request, and loses the answer.
  void serveWithoutAnswer(AskProtocol.Ask ask) {
    ActorRef<AskProtocol.Answer> nobody = system.deadLetters();
    serve(new AskProtocol.Ask(ask.kind(), ask.request(), nobody, ask.token(), ask.write()));
  }

  private Behavior<AskProtocol.Ask> keeper() {
    return AskServer.create(services(), cluster.memory.calls(), FRAME - (4 << 10));
  }

  public MemberServices services() {
    var context =
        new MemberContext(
            cluster.id,
            id,
            this::status,
            cluster.store::view,
            new BulkReads(Runnable::run, 100),
            RequestLimits.defaults(),
            new Permissions(cluster.authStore, cluster.authStore.tokens()),
            cluster.memory);
    var replies =
        new PendingReplies(
            new RequestIds(id, 1),
            1000,
            Duration.ofMinutes(5),
            TimeoutCause.UNKNOWN,
            System::nanoTime);
    var raftRequests =
        new RaftRequests(context, replies, message -> cluster.hear(message, replies));
    var maintenanceContext =
        new Maintenance.Context(
            new Maintenance.StoreSize(() -> 0, () -> 0, 0),
            List::of,
            List::of,
            List::of,
            new LeaderTransfers(context, _ -> {}, System::nanoTime),
            () -> new EtcdBackup(cluster.store),
            Duration.ofSeconds(60),
            (_, _) -> {},
            () -> {});
    return MemberServices.of(
        new MemberServices.Context(
            context,
            raftRequests,
            () -> CompletableFuture.completedFuture(null),
            _ -> {},
            cluster.hub,
            Watches.MIN_PROGRESS_INTERVAL,
            new Leases.Context(cluster.leases, cluster::hear, replies::newPositiveId, 1),
            cluster::list,
            new Members.Rules(
                false, 1, _ -> true, _ -> true, () -> 0, new PromotionMetrics(new Metrics())),
            maintenanceContext,
            new Passwords(new Passwords.Limits(4, 1, 100, 100)),
            ""));
  }

  private RaftStatus status() {
    long leader = cluster.leader;
    return new RaftStatus(
        new MemberId(id),
        leader == id ? RoleName.LEADER : RoleName.FOLLOWER,
        cluster.term,
        leader == 0 ? null : new MemberId(leader),
        0,
        0,
        0,
        0,
        cluster.members.stream().map(member -> new MemberId(member.id)).toList(),
        true,
        false,
        false);
  }

  Member listed() {
    return Member.newBuilder()
        .setID(id)
        .setName("m" + id)
        .addPeerURLs("http://" + address())
        .build();
  }

  /// The address as `host:port`.
  public String address() {
    return "127.0.0.1:" + port();
  }

  int port() {
    return addressOf(system).getPort().orElseThrow();
  }

  static Address addressOf(ActorSystem<?> system) {
    return ((ExtendedActorSystem) Adapter.toClassic(system)).provider().getDefaultAddress();
  }

  long count(AskProtocol.Kind kind) {
    return asked.stream().filter(kind::equals).count();
  }

  @Override
  public void close() {
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().join();
  }
}
