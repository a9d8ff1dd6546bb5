package sampo.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import com.google.protobuf.ByteString;
import java.net.ConnectException;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import sampo.SampoNode;
import sampo.client.SampoClient;
import sampo.etcd.etcdserverpb.RangeRequest;

/// This class finds a fault of [TestCluster] that returns before its effect is complete, or that
/// reaches the next test.
@Tag("process")
@Tag("slow")
@Timeout(300)
final class TestClusterTest {

  private static final Duration LONG = Duration.ofMinutes(10);

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  /// The number of keys that one member has in its own store.
  private static long keysOf(String endpoint) {
    var all = ByteString.copyFrom(new byte[1]);
    try (var client = SampoClient.connect(endpoint)) {
      var request = RangeRequest.newBuilder().setKey(all).setRangeEnd(all).setSerializable(true);
      return join(client.get(request.build())).getCount();
    }
  }

  private static boolean leads(String endpoint) {
    try (var client = SampoClient.connect(endpoint)) {
      var status = join(client.status());
      return status.getLeader() == status.getHeader().getMemberId();
    }
  }

  private static void assertClosed(String endpoint) {
    var url = URI.create(endpoint);
    assertThatThrownBy(() -> new Socket(url.getHost(), url.getPort()).close())
        .isInstanceOf(ConnectException.class);
  }

  @Nested
  @Sampo(members = 3)
  final class ThreeMembers {

    /// Each test finds all members running, also in its constructor.
    ThreeMembers(TestCluster cluster) {
      assertThat(cluster.endpoints()).filteredOn(TestClusterTest::leads).hasSize(1);
    }

    /// The example of `docs/guides/testing.md`.
    @Test
    void aCartSurvivesTheLeader(SampoClient client, TestCluster cluster) {
      var carts = new Carts(client);
      carts.add("42", "bread");
      cluster.stopLeader();
      assertEquals(List.of("bread"), carts.of("42"));
    }

    @RepeatedTest(2)
    void theOthersHaveALeaderAndTheStoppedOneCatchesUp(SampoClient client, TestCluster cluster) {
      var endpoints = cluster.endpoints();
      assertThat(endpoints).hasSize(3).allMatch(endpoint -> keysOf(endpoint) == 0);
      var leader = endpoints.stream().filter(TestClusterTest::leads).toList();
      var stopped = cluster.stopLeader();
      assertThat(leader).containsExactly(stopped);
      assertClosed(stopped);
      assertThat(endpoints).filteredOn(other -> !other.equals(stopped) && leads(other)).hasSize(1);
      join(client.put("a", "1"));
      cluster.startAll();
      assertThat(cluster.endpoints()).isEqualTo(endpoints).allMatch(one -> keysOf(one) == 1);
    }

    @Test
    void aSecondStopTakesTheClusterDown(SampoClient client, TestCluster cluster) {
      join(client.put("a", "1"));
      assertThat(cluster.stopLeader()).isNotEqualTo(cluster.stopLeader());
      assertThatThrownBy(cluster::stopLeader).hasMessageContainingAll("1 of 3", "startAll()");
      assertThatThrownBy(() -> cluster.expire(1)).hasMessageContaining("startAll()");
      cluster.startAll();
      assertThat(cluster.endpoints()).allMatch(endpoint -> keysOf(endpoint) == 1);
    }

    @Test
    void anExpiredSessionHasLostItsLockOnAllMembers(SampoClient client, TestCluster cluster) {
      var session = join(client.openSession(LONG));
      var lock = join(session.lock("job"));
      cluster.expire(session);
      assertThat(cluster.endpoints()).allMatch(endpoint -> keysOf(endpoint) == 0);
      assertThat(join(client.transaction().ifHeld(lock).run()).getSucceeded()).isFalse();
      assertThatThrownBy(() -> cluster.expire(session)).hasMessageContaining("has ended already");
    }

    @Test
    void aRenewingSessionOpensAnotherOne(SampoClient client, TestCluster cluster) {
      try (var session = client.session(Duration.ofSeconds(10))) {
        long first = join(session.current()).lease();
        cluster.expire(session);
        assertThat(join(client.leaseTimeToLive(first, false)).getTTL()).isEqualTo(-1);
        await().until(() -> join(session.current()).lease() != first);
      }
    }
  }

  @Nested
  @Sampo
  final class OneMember {

    @RepeatedTest(2)
    void isDownUntilItStartsAgain(SampoClient client, TestCluster cluster, SampoNode node) {
      assertThat(node.whenStopped().toCompletableFuture()).isNotDone();
      assertThat(join(client.counter("a").increment())).isOne();
      assertClosed(cluster.stopLeader());
      cluster.startAll();
      assertThat(join(client.counter("a").increment())).isEqualTo(2);
      cluster.stopLeader();
    }
  }

  @Sampo(members = 0)
  static final class NoMembers {
    @Test
    void neverRuns() {}
  }

  @SharedSampo
  @Sampo(members = 3)
  static final class ThreeSharedMembers {
    @Test
    void neverRuns() {}
  }

  @Test
  void aNumberThatCannotBeGivenFailsTheClass() {
    assertThat(failureOf(NoMembers.class)).hasMessageContainingAll("NoMembers", "1 or more");
    assertThat(failureOf(ThreeSharedMembers.class)).hasMessageContaining("without @SharedSampo");
  }

  private static Throwable failureOf(Class<?> tests) {
    var results = new SummaryGeneratingListener();
    var request = LauncherDiscoveryRequestBuilder.request().selectors(selectClass(tests));
    LauncherFactory.create().execute(request.build(), results);
    assertThat(results.getSummary().getFailures()).hasSize(1);
    return results.getSummary().getFailures().getFirst().getException();
  }
}
