package sampo.pekko;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.ActorSystemImpl;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.coordination.lease.LeaseSettings;
import org.apache.pekko.coordination.lease.javadsl.Lease;
import org.apache.pekko.coordination.lease.javadsl.LeaseProvider;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.transport.ThrottlerTransportAdapter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.api.ask.AskProtocol;
import sampo.client.Application;
import sampo.client.ClientSettings;
import sampo.client.HeldRequest;
import sampo.client.SampoClient;
import sampo.client.TinyCluster;
import sampo.client.TinyMember;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.TxnRequest;

/// The lease of the strategy `lease-majority`, asked for as the resolver does. A refusal downs the
/// side that asks, so this class finds a lease that refuses the only side, or serves both.
@Tag("slow")
@Timeout(120)
final class ResolverLeaseTest {

  private static final String NAME = "shop-pekko-sbr";
  private static final String RESOLVER = "pekko.cluster.split-brain-resolver.";

  private final TinyCluster cluster = new TinyCluster();
  private final TinyMember member = cluster.start();
  private final Applications applications = new Applications();
  private final Map<String, Object> settings = new HashMap<>(Application.LONG_TIMEOUTS);

  ResolverLeaseTest() {
    settings.put("sampo.client.contact-points", List.of(member.address()));
    settings.put("pekko.coordination.lease.sampo.heartbeat-timeout", "1 h");
    settings.put("pekko.coordination.lease.sampo.lease-operation-timeout", "60 s");
    settings.put("pekko.coordinated-shutdown.run-by-actor-system-terminate", "off");
    settings.put(RESOLVER + "stable-after", "1 h");
    settings.put("pekko.remote.artery.advanced.test-mode", "on");
  }

  @AfterEach
  void stop() {
    applications.close();
    cluster.close();
  }

  private static <T> T done(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private static Lease lease(ActorSystem<Void> node, String name) {
    return LeaseProvider.get(node)
        .getLease(name, "pekko.coordination.lease.sampo", node.address().hostPort());
  }

  private ActorSystem<Void> alone() {
    var node = applications.start(settings);
    Cluster.get(node).join(node.address());
    await().until(() -> Applications.membersUp(node) == 1);
    return node;
  }

  private ActorSystem<Void> beside(ActorSystem<Void> first) {
    var node = applications.start(settings);
    Cluster.get(node).join(first.address());
    await().until(() -> Applications.membersUp(node) == 2);
    return node;
  }

  @ParameterizedTest
  @CsvSource({
    "'', shop-pekko-sbr, 10 m, 300",
    "own, own, 10 m, 300",
    "own, shop-pekko-sbr, 10 m, 3600",
    "'', shop-pekko-sbr, 5 h, 3600"
  })
  void itExpiresWellWithinStableAfter(String named, String name, String stableAfter, long seconds) {
    settings.put(RESOLVER + "lease-majority.lease-name", named);
    settings.put(RESOLVER + "stable-after", stableAfter);
    var node = applications.start(settings);
    var client = ClientSystem.get(node).client();

    assertThat(done(lease(node, name).acquire())).isTrue();

    long session = done(client.get("pekko/leases/" + name)).getKvs(0).getLease();
    assertThat(done(client.leaseTimeToLive(session, false)).getGrantedTTL()).isEqualTo(seconds);
  }

  @Test
  void theNextLeaderOfTheSameSideTakesItOver() {
    var first = alone();
    var second = beside(first);
    var otherSide = alone();
    assertThat(done(lease(first, NAME).acquire())).isTrue();
    assertThat(done(lease(first, "job").acquire())).isTrue();

    assertThat(done(lease(otherSide, NAME).acquire())).isFalse();
    assertThat(done(lease(second, "job").acquire())).isFalse();
    assertThat(done(lease(second, NAME).acquire())).isTrue();

    await().until(() -> !lease(first, NAME).checkLease());
    assertThat(done(lease(first, NAME).release())).isTrue();
    assertThat(done(lease(otherSide, NAME).acquire())).isFalse();
  }

  @Test
  void aTakeoverSparesAnotherOwnerWhoseKeyHasTheSameRevision() throws IOException {
    var first = alone();
    var second = beside(first);
    assertThat(done(lease(first, NAME).acquire())).isTrue();
    var old = done(ClientSystem.get(first).client().get("pekko/leases/" + NAME)).getKvs(0);
    var held = new HeldRequest(member, AskProtocol.Kind.TXN);
    var _ = lease(second, NAME).acquire();
    var deletion = TxnRequest.parseFrom(held.request());

    try (var emptied = new TinyCluster()) {
      var toEmptied =
          ClientSettings.of(first.settings().config()).withContactPoints(emptied.start().address());
      var other = SampoClient.create(first, toEmptied);
      assertThat(done(SameRevision.survives(other, old, deletion))).isTrue();
    }
  }

  @Test
  void anUnreachableOwnerKeepsIt() {
    var first = alone();
    var second = beside(first);
    ((ActorSystemImpl) second.classicSystem()).abort();
    done(ClientSystem.get(first).client().put("pekko/leases/" + NAME, second.address().hostPort()));
    await().until(() -> !Cluster.get(first).state().getUnreachable().isEmpty());

    assertThat(done(lease(first, NAME).acquire())).isFalse();
  }

  /// Cuts the link between two nodes, or restores it, and waits until both know.
  @SuppressWarnings(
      "deprecation") // The test mode of Artery takes the commands of classic remoting.
  private static void link(ActorSystem<Void> one, ActorSystem<Void> other, boolean isUp) {
    var mode =
        isUp
            ? ThrottlerTransportAdapter.unthrottledThrottleMode()
            : ThrottlerTransportAdapter.blackholeThrottleMode();
    for (var ends : List.of(List.of(one, other), List.of(other, one))) {
      var provider = ((ActorSystemImpl) ends.getFirst().classicSystem()).provider();
      ((RemoteActorRefProvider) provider)
          .transport()
          .managementCommand(
              new ThrottlerTransportAdapter.SetThrottle(
                  ends.getLast().address(), ThrottlerTransportAdapter.bothDirection(), mode));
    }
    for (var node : List.of(one, other)) {
      await().until(() -> Cluster.get(node).state().getUnreachable().isEmpty() == isUp);
    }
  }

  private static long decisions(ActorSystem<Void> node) {
    var all =
        ClientSystem.get(node).client().transaction().getAll("pekko/leases/" + NAME + "/downed/");
    return done(all.run()).getResponses(0).getResponseRange().getCount();
  }

  /// The resolver checks the lease when it decides, and then asks for it.
  private static boolean wins(ActorSystem<Void> node) {
    return lease(node, NAME).checkLease() || done(lease(node, NAME).acquire());
  }

  @Test
  void aLoserThatReachesTheWinnerAgainDoesNotTakeItOver() {
    var winner = alone();
    var loser = beside(winner);
    link(winner, loser, false);
    assertThat(lease(loser, NAME).checkLease()).isFalse();
    assertThat(wins(winner)).isTrue();
    link(winner, loser, true);

    assertThat(done(lease(loser, NAME).acquire())).isFalse();
    assertThat(lease(winner, NAME).checkLease()).isTrue();
  }

  /// The side that asks late still downs the nodes of its earlier decision.
  @Test
  void ofTwoSidesThatHaveDecidedOnlyTheFirstToAskWins() {
    var first = alone();
    var second = beside(first);
    link(first, second, false);
    assertThat(List.of(first, second)).noneMatch(node -> lease(node, NAME).checkLease());
    link(first, second, true);

    assertThat(done(lease(first, NAME).acquire())).isTrue();
    assertThat(done(lease(second, NAME).acquire())).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLoserIsRefusedAlsoWhenTheWinnerHasEnded(boolean hadTheLeaseBefore) {
    var winner = alone();
    var loser = beside(winner);
    var client = ClientSystem.get(loser).client();
    assertThat(!hadTheLeaseBefore || wins(winner)).isTrue();
    link(winner, loser, false);
    assertThat(wins(winner)).isTrue();
    await().until(() -> decisions(loser) == 1);

    Applications.stop(winner);
    await().until(() -> done(client.get("pekko/leases/" + NAME)).getCount() == 0);

    assertThat(wins(loser)).isFalse();
    assertThat(wins(alone())).isTrue();
  }

  /// A side that has given up downs itself, so the other one must get the lease.
  @Test
  void aDecisionIsTakenBackIfItsSideHasGivenUp() {
    var slow = alone();
    var other = beside(slow);
    link(slow, other, false);
    var result = new CompletableFuture<CompletionStage<Boolean>>();
    var transactions = new AtomicInteger();
    ClientSystem.get(slow)
        .client()
        .observe(operation -> {
          // The first takes the lease, and the second adds the decision.
          boolean isDecision = operation.equals("TXN") && transactions.incrementAndGet() == 2;
          return _ -> {
            if (isDecision) {
              result.join().toCompletableFuture().completeExceptionally(new TimeoutException());
            }
          };
        });
    assertThat(lease(slow, NAME).checkLease()).isFalse();
    result.complete(lease(slow, NAME).acquire());

    assertThatThrownBy(() -> done(result.join())).hasCauseInstanceOf(TimeoutException.class);
    await().until(() -> wins(other));
  }

  /// The resolver does so if `release-after` of its last decision ends at the next one.
  @Test
  void aReleaseRightAfterTheRequestDoesNotRefuseIt() {
    var lease = lease(alone(), NAME);
    var read = new HeldRequest(member, AskProtocol.Kind.RANGE);
    var acquired = lease.acquire();
    read.awaitArrival();

    var released = lease.release();
    read.respond(EtcdError.TIMEOUT);

    assertThat(List.of(done(acquired), done(released))).containsExactly(true, false);
    assertThat(lease.checkLease()).isTrue();
  }

  /// Before there was a list, the key of the lease was all that the resolver's user needed.
  @ParameterizedTest
  @CsvSource({"PERMISSION_DENIED, true", "NO_SPACE, false"})
  void aUserWhoMayNotWriteTheListStillWins(EtcdError error, boolean wins) {
    var winner = alone();
    link(winner, beside(winner), false);
    var transactions = new AtomicInteger();
    ClientSystem.get(winner)
        .client()
        .observe(operation -> {
          boolean takesTheLease = operation.equals("TXN") && transactions.incrementAndGet() == 1;
          return _ -> {
            if (takesTheLease) {
              member.reject(AskProtocol.Kind.TXN, error);
            }
          };
        });
    assertThat(lease(winner, NAME).checkLease()).isFalse();

    var result = lease(winner, NAME).acquire().exceptionally(failure -> false);

    assertThat(done(result)).isEqualTo(wins);
    member.serveAll();
    assertThat(decisions(winner)).isZero();
  }

  @Test
  void theSectionOfTheResolverTakesNoLongHeartbeatIntervalFromTheOther() {
    var own = ConfigFactory.parseString("pekko.coordination.lease.sampo.heartbeat-interval = 12 s");
    var sections = ConfigFactory.load(own).getConfig("pekko.coordination.lease");

    var lease =
        LeaseSettings.apply(
            sections.getConfig("sampo-resolver").withFallback(sections), NAME, "owner");

    assertThat(lease.timeoutSettings().getHeartbeatTimeout()).hasSeconds(10);
  }

  /// Both sides of a partition of one data center can reach it.
  @Test
  void anOwnerInAnotherDataCenterKeepsIt() {
    var first = alone();
    settings.put("pekko.cluster.multi-data-center.self-data-center", "west");
    var second = beside(first);
    assertThat(done(lease(first, NAME).acquire())).isTrue();

    assertThat(done(lease(second, NAME).acquire())).isFalse();
  }
}
