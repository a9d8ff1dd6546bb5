package actors;

import static org.assertj.core.api.Assertions.assertThat;

import actors.RaftSettings.FirstElection;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RaftSettingsTest {

  /// A member that starts must not wait for its leader for long, and one lost heartbeat must not
  /// cause an election.
  @ParameterizedTest
  @CsvSource({"100,1000,2,4", "100,900,1,1", "100,200,1,1", "100,50000,2,4"})
  void anIdleLeaderLeavesOutAtMostEverySecondHeartbeat(
      long heartbeat, long election, int every, int whileBusy) {
    var settings =
        RaftSettings.of(
            ConfigFactory.parseString(
                """
                sampo.raft {
                  read-retry-interval = 1 s, max-hold-back = 0 s, min-leader-timeout = 0 s
                  max-append-bytes = 1, max-forward-bytes = 1, max-uncommitted-bytes = 1
                  max-unapplied-bytes = 1, log-memory = 1, store-sync-bytes = 1
                }
                """),
            Duration.ofMillis(heartbeat),
            Duration.ofMillis(election),
            FirstElection.EARLY,
            1);
    assertThat(settings.idleHeartbeatIntervals()).isEqualTo(every);
    assertThat(settings.busyHeartbeatIntervals()).isEqualTo(whileBusy);
  }
}
