package process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Cluster;
import process.fixture.Member;
import process.fixture.Scrape;

/// The metric behind etcd's alert `etcdMembersDown`: the leader counts failed sends to a member
/// that is down, and none to others. `src/test/go/alerts` has the alert.
@Tag("process")
@Tag("long")
final class PeerFailureMetricsTest {

  private static final String FAILURES = "etcd_network_peer_sent_failures_total";

  @RegisterExtension static final Cluster cluster = Cluster.of(3).withElections();

  @Test
  void onlySendsToAMemberThatIsDownAreCountedAsFailed() throws Exception {
    Member leader = cluster.awaitLeader();
    Member down = cluster.awaitFollower();
    // A member that has started late has missed some heartbeats.
    Map<String, Double> before = Scrape.of(leader).values(FAILURES);
    assertThat(before).hasSize(2);
    String to = FAILURES + Map.of("To", Long.toHexString(down.status().getHeader().getMemberId()));
    down.kill();
    try {
      Awaitility.await()
          .until(
              () -> Scrape.of(leader).values(FAILURES).get(to),
              failures -> failures > before.get(to) + 3);
    } finally {
      cluster.heal();
    }
    assertThat(Scrape.of(leader).values(FAILURES))
        .hasSize(2)
        .allSatisfy((peer, n) -> assertThat(n > before.get(peer)).isEqualTo(peer.equals(to)));
  }
}
