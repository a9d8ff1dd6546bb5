package sampo.service.request;

import static org.assertj.core.api.Assertions.assertThat;

import actors.RaftStatus;
import actors.RoleName;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import sampo.etcd.EtcdError;
import sampo.raft.MemberId;

/// Tests the reasons of timeouts against the rules of etcd's `parseProposeCtxErr`.
final class LeaderHistoryTest {

  private static final MemberId SELF = new MemberId(1);
  private static final MemberId OTHER = new MemberId(2);
  private static final MemberId THIRD = new MemberId(3);

  private final AtomicLong now = new AtomicLong(seconds(100));
  private final Set<MemberId> lost = new HashSet<>();
  private RaftStatus status = led(null);
  private final LeaderHistory leaderHistory =
      new LeaderHistory(
          () -> status, (member, _) -> !lost.contains(member), Duration.ofSeconds(1), now::get);

  @Test
  void aRequestWithoutAnyLeaderExceedsItsDeadline() {
    now.addAndGet(seconds(7));
    assertThat(leaderHistory.of(seconds(100))).isEqualTo(EtcdError.CONTEXT_DEADLINE_EXCEEDED);
  }

  @Test
  void aLostLeaderIsATimeoutWithoutReason() {
    see(OTHER);
    now.addAndGet(seconds(2));
    see(null);
    now.addAndGet(seconds(5));
    assertThat(leaderHistory.of(seconds(101))).isEqualTo(EtcdError.TIMEOUT);
  }

  @Test
  void aRequestShortlyBeforeAnElectionIsDueToLeaderFailure() {
    see(OTHER);
    now.set(seconds(110));
    see(THIRD);
    now.set(seconds(116));
    assertThat(leaderHistory.of(seconds(109))).isEqualTo(EtcdError.TIMEOUT_DUE_TO_LEADER_FAIL);
    assertThat(leaderHistory.of(seconds(107))).isEqualTo(EtcdError.TIMEOUT);
    assertThat(leaderHistory.of(seconds(111))).isEqualTo(EtcdError.TIMEOUT);
  }

  @Test
  void aFollowerReportsThatItLostItsLeader() {
    see(OTHER);
    lost.add(OTHER);
    now.set(seconds(116));
    assertThat(leaderHistory.of(seconds(109))).isEqualTo(EtcdError.TIMEOUT_DUE_TO_CONNECTION_LOST);
  }

  @Test
  void aLeaderReportsThatItLostItsQuorum() {
    see(SELF);
    now.set(seconds(116));
    lost.add(OTHER);
    assertThat(leaderHistory.of(seconds(109))).isEqualTo(EtcdError.TIMEOUT);
    lost.add(THIRD);
    assertThat(leaderHistory.of(seconds(109))).isEqualTo(EtcdError.TIMEOUT_DUE_TO_CONNECTION_LOST);
  }

  @Test
  void aTimeWithoutALeaderIsAnOutageIfItIsLongerThanAnElection() {
    now.set(seconds(102));
    see(OTHER);
    now.set(seconds(110));
    see(null);
    now.set(seconds(130));
    var outage = Duration.ofSeconds(20);
    assertThat(leaderHistory.outages())
        .containsExactly(new LeaderHistory.Outage(seconds(110), outage, false));

    see(OTHER);
    now.set(seconds(140));
    see(THIRD);

    assertThat(leaderHistory.outages())
        .containsExactly(new LeaderHistory.Outage(seconds(110), outage, true));
  }

  private void see(@Nullable MemberId leader) {
    status = led(leader);
    leaderHistory.observe();
  }

  private static RaftStatus led(@Nullable MemberId leader) {
    return new RaftStatus(
        SELF,
        RoleName.FOLLOWER,
        1,
        leader,
        0,
        0,
        0,
        0,
        List.of(SELF, OTHER, THIRD),
        true,
        false,
        false);
  }

  private static long seconds(long count) {
    return TimeUnit.SECONDS.toNanos(count);
  }
}
