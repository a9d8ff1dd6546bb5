package sampo.pekko;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.time.LocalDateTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.discovery.ServiceDiscovery.ResolvedTarget;
import org.apache.pekko.management.cluster.bootstrap.ClusterBootstrapSettings;
import org.apache.pekko.management.cluster.bootstrap.JoinSelf;
import org.apache.pekko.management.cluster.bootstrap.SeedNodesInformation;
import org.apache.pekko.management.cluster.bootstrap.SeedNodesObservation;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import sampo.api.ask.AskProtocol;
import sampo.client.Application;
import sampo.client.SampoClient;
import sampo.client.TinyCluster;
import sampo.client.TinyMember;
import sampo.etcd.EtcdError;
import scala.Option;
import scala.jdk.javaapi.CollectionConverters;
import scala.jdk.javaapi.FutureConverters;

/// When [SampoJoinDecider] forms a cluster, for given observations of Cluster Bootstrap at given
/// times. Pekko's defaults are 5 s for `stable-margin` and 3 s for `probing-failure-timeout`.
@Timeout(120)
final class JoinDecisionTest {

  private static final LocalDateTime STARTUP = LocalDateTime.of(2020, 1, 1, 0, 0);
  private static final String BOOTSTRAP = "pekko.management.cluster.bootstrap.";
  private static final String DISCOVERY = BOOTSTRAP + "contact-point-discovery.";
  private static final int LOWER = 1;
  private static final int SELF = 2;
  private static final int HIGHER = 3;

  private final TinyCluster sampo = new TinyCluster();
  private final TinyMember member = sampo.start();
  private final Applications applications = new Applications();
  private final AtomicLong nanos = new AtomicLong();
  private ActorSystem system;
  private SampoJoinDecider decider;
  private Set<Integer> discovered = Set.of(SELF);
  private int discoveredAt;

  @AfterEach
  void stop() {
    applications.close();
    sampo.close();
  }

  private void start(Map<String, ?> settings) {
    Map<String, Object> all = new HashMap<>(settings);
    all.putAll(Application.LONG_TIMEOUTS);
    all.put("sampo.pekko.time-to-live", "1 h");
    all.put("sampo.client.contact-points", List.of(member.address()));
    system = applications.start(all).classicSystem();
    decider =
        new SampoJoinDecider(
            system,
            new ClusterBootstrapSettings(system.settings().config(), system.log()),
            nanos::get);
  }

  private SampoClient client() {
    return ClientSystem.get(system).client();
  }

  private static ResolvedTarget target(int port) {
    return new ResolvedTarget("127.0.0.1", Option.apply(port), Option.empty());
  }

  /// @param responding the contact points that have said that they know no cluster
  private boolean formsAt(int second, Integer... responding) {
    var now = STARTUP.plusSeconds(second);
    var self = Cluster.get(system).selfAddress();
    var responses =
        Set.of(responding).stream()
            .map(port ->
                new SeedNodesObservation(
                    now,
                    target(port),
                    port == SELF ? self : new Address("pekko", "shop", "127.0.0.1", port),
                    CollectionConverters.asScala(Set.<Address>of()).toSet()))
            .collect(Collectors.toSet());
    var targets = discovered.stream().map(JoinDecisionTest::target).toList();
    var found =
        new SeedNodesInformation(
            now,
            STARTUP.plusSeconds(discoveredAt),
            CollectionConverters.asScala(targets).toSet(),
            CollectionConverters.asScala(responses).toSet());
    var decision = FutureConverters.asJava(decider.decide(found)).toCompletableFuture().join();
    return decision.equals(JoinSelf.getInstance());
  }

  @Test
  void aSingleNodeFormsAClusterWhenTheDiscoveryHasBeenStable() {
    start(Map.of());
    assertThat(formsAt(0, SELF)).isFalse();
    discoveredAt = 3;
    assertThat(formsAt(7, SELF)).isFalse();
    assertThat(formsAt(8, SELF)).isTrue();
  }

  @Test
  void aSilentContactPointMayBeANodeWithoutAKey() {
    start(Map.of());
    discovered = Set.of(SELF, HIGHER, HIGHER + 1);
    assertThat(formsAt(0, SELF, HIGHER)).isFalse();
    assertThat(formsAt(100, SELF, HIGHER)).isFalse();
    assertThat(formsAt(101, SELF, HIGHER, HIGHER + 1)).isFalse();
    assertThat(formsAt(106, SELF, HIGHER, HIGHER + 1)).isTrue();
  }

  @Test
  void theRequiredNumberSufficesIfNotAllContactPointsHaveToRespond() {
    start(Map.of(DISCOVERY + "contact-with-all-contact-points", "off"));
    discovered = Set.of(SELF, HIGHER, HIGHER + 1);
    assertThat(formsAt(0, SELF)).isFalse();
    assertThat(formsAt(100, SELF)).isFalse();
    assertThat(formsAt(101, SELF, HIGHER)).isFalse();
    assertThat(formsAt(106, SELF, HIGHER)).isTrue();
  }

  @Test
  void aRequiredNumberThatTheApplicationHasSetHolds() {
    start(Map.of(DISCOVERY + "required-contact-point-nr", 2));
    assertThat(formsAt(0, SELF)).isFalse();
    assertThat(formsAt(100, SELF)).isFalse();
  }

  @Test
  void theNodeWithTheLowestAddressHasTimeToFormTheClusterFirst() {
    start(Map.of());
    discovered = Set.of(LOWER, SELF);
    assertThat(formsAt(0, LOWER, SELF)).isFalse();
    assertThat(formsAt(12, LOWER, SELF)).isFalse();
    assertThat(formsAt(13, LOWER, SELF)).isTrue();
  }

  @Test
  void aNodeHasTimeToPutItsDeletedKeyAgain() {
    start(Map.of());
    assertThat(formsAt(0, SELF)).isFalse();
    client().put("pekko/clusters/shop/other", "other").toCompletableFuture().join();
    assertThat(formsAt(100, SELF)).isFalse();
    client().delete("pekko/clusters/shop/other").toCompletableFuture().join();
    assertThat(formsAt(101, SELF)).isFalse();
    assertThat(formsAt(106, SELF)).isTrue();
  }

  @ParameterizedTest
  @EnumSource(names = {"LEASE_GRANT", "TXN"})
  void timeInWhichNoNodeCouldPutItsKeyDoesNotCount(AskProtocol.Kind write) {
    start(Map.of());
    assertThat(formsAt(0, SELF)).isFalse();
    member.reject(write, EtcdError.NO_SPACE);
    assertThat(formsAt(4, SELF)).isFalse();
    member.serveAll();
    assertThat(formsAt(5, SELF)).isFalse();
    assertThat(formsAt(10, SELF)).isTrue();
  }

  @Test
  void timeInWhichSampoDidNotRespondDoesNotCount() {
    start(Map.of());
    client()
        .observe(_ -> {
          nanos.set(6_000_000_000L);
          return _ -> {};
        });
    assertThat(formsAt(0, SELF)).isFalse();
    assertThat(formsAt(10, SELF)).isFalse();
    assertThat(formsAt(11, SELF)).isTrue();
  }

  /// Its key would keep the others from forming a cluster, and they would never find its own.
  @Test
  void aNodeThatDiscoversOnlyOthersLeavesItToThem() {
    start(Map.of());
    discovered = Set.of(HIGHER);
    assertThat(formsAt(0, HIGHER)).isFalse();
    assertThat(formsAt(100, HIGHER)).isFalse();
  }

  /// Other methods may list a node only once it is ready.
  @ParameterizedTest
  @CsvSource({
    "pekko.discovery.method, config, true",
    "pekko.discovery.method, sampo, false",
    DISCOVERY + "discovery-method, sampo, false"
  })
  void aNodeThatDiscoversNobodyFormsNoClusterIfItShouldHaveRegistered(
      String setting, String method, boolean forms) {
    start(Map.of(setting, method));
    discovered = Set.of();
    assertThat(formsAt(0)).isFalse();
    assertThat(formsAt(100)).isEqualTo(forms);
  }

  @Test
  void aNodeKeepsItsKeyWhileItWaitsForMoreMembersToBeUp() {
    start(Map.of("pekko.cluster.min-nr-of-members", 2));
    var node = Cluster.get(system);

    node.join(node.selfAddress());

    var key = "pekko/clusters/shop/" + node.selfAddress();
    await()
        .atMost(Duration.ofSeconds(30))
        .until(() -> client().get(key).toCompletableFuture().join().getCount() == 1);
    assertThat(node.selfMember().status()).isEqualTo(MemberStatus.joining());
  }

  @Test
  void noClusterIsFormedIfNewOnesAreDisabled() {
    start(Map.of(BOOTSTRAP + "new-cluster-enabled", "off"));
    assertThat(formsAt(0, SELF)).isFalse();
    assertThat(formsAt(100, SELF)).isFalse();
  }
}
