package actors;

import static actors.TestMember.B;
import static actors.TestMember.ELECTION_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import actors.Raft.ElectionTimer;
import actors.Raft.FollowerTimer;
import actors.Raft.LeaderTimer;
import java.util.List;
import org.junit.jupiter.api.Test;
import sampo.components.NodeConfig;
import sampo.config.flags.Flags;
import sampo.fixture.LongTimeouts;
import sampo.raft.EntryId;
import sampo.raft.HardState;

/// `sampo.raft.min-leader-timeout` delays the replacement of a known leader, and no other election.
final class LeaderTimeoutTest {

  private static final NodeConfig CONFIG = withLongTimeouts();

  private final TestMember member = TestMember.recovering(3, CONFIG.raft());

  LeaderTimeoutTest() {
    member.tell(
        new Raft.Recovered(
            HardState.INITIAL, EntryId.ZERO, EntryId.ZERO, List.of(), List.of(), List.of(), 0));
  }

  private static NodeConfig withLongTimeouts() {
    try (var _ = LongTimeouts.set()) {
      return new NodeConfig(Flags.parse());
    }
  }

  @Test
  void theDefaultIsTheElectionTimeout() {
    var config = new NodeConfig(Flags.parse("--election-timeout=700"));
    assertThat(config.raft().leaderTimeout()).hasMillis(700);
    assertThat(config.limits().requestTimeout()).hasMillis(6400);
  }

  @Test
  void theFirstElectionIsNotDelayed() {
    assertThat(member.timers().get(ElectionTimer.ELECTION_TIMEOUT)).isLessThan(ELECTION_TIMEOUT);
  }

  @Test
  void aFollowerKeepsASilentLeader() {
    member.tell(new Raft.Heartbeat(B, 1, 0, 1));
    assertThat(member.timers())
        .hasSize(1)
        .containsEntry(FollowerTimer.LEADER_SILENT, LongTimeouts.TIMEOUT);
  }

  @Test
  void aLeaderKeepsASilentQuorum() {
    member.lead(1);
    assertThat(member.timers()).containsEntry(LeaderTimer.QUORUM_TIMEOUT, LongTimeouts.TIMEOUT);
  }

  @Test
  void requestsOutlastAFailover() {
    assertThat(CONFIG.limits().requestTimeout()).isGreaterThan(LongTimeouts.TIMEOUT);
    assertThat(CONFIG.leases().requestTimeout()).isGreaterThan(LongTimeouts.TIMEOUT);
  }

  @Test
  void leasesKeepTheirTimes() {
    assertThat(CONFIG.limits().electionTimeout()).isEqualTo(ELECTION_TIMEOUT);
    assertThat(CONFIG.leases().leases().electionTimeout()).isEqualTo(ELECTION_TIMEOUT);
  }
}
