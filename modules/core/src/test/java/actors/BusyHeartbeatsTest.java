package actors;

import static actors.TestMember.B;
import static actors.TestMember.C;
import static org.assertj.core.api.Assertions.assertThat;

import actors.Raft.LeaderTimer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import sampo.raft.MemberId;

/// A leader whose commit notices reach all peers leaves heartbeats out.
final class BusyHeartbeatsTest {

  private static final long TERM = 5;

  private final TestMember member = TestMember.establishedLeader(3, TERM, 1);

  @BeforeEach
  void beginAfterAHeartbeat() {
    IntStream.range(0, 10).filter(_ -> beats()).findFirst().orElseThrow();
  }

  private void commitWith(MemberId... peers) {
    member.tell(TestMember.propose(TestMember.data(1)));
    member.flush();
    for (MemberId peer : peers) {
      member.tell(new Raft.AppendEntriesAccepted(peer, TERM, member.lastIndex()));
    }
  }

  /// Ends a heartbeat interval.
  private boolean beats() {
    member.sent();
    member.fire(LeaderTimer.HEARTBEAT_TICK);
    return member.sentTo(C).stream().anyMatch(Raft.Heartbeat.class::isInstance);
  }

  private List<Boolean> intervals(int count, Runnable each) {
    return IntStream.range(0, count)
        .mapToObj(_ -> {
          each.run();
          return beats();
        })
        .toList();
  }

  @Test
  void sendsEveryFourthWhileAllPeersGetNotices() {
    assertThat(intervals(8, () -> commitWith(B, C)))
        .containsExactly(false, false, false, true, false, false, false, true);
  }

  @Test
  void sendsEachWhileOnePeerAcknowledgesNothing() {
    assertThat(intervals(4, () -> commitWith(B))).containsOnly(true);
  }

  /// So a follower is without a message for two intervals at most, as under an idle leader.
  @Test
  void sendsOneAfterTheFirstIntervalWithoutANotice() {
    assertThat(intervals(1, () -> commitWith(B, C))).containsOnly(false);

    assertThat(beats()).isTrue();
  }

  @Test
  void sendsEachWhileAReadWaits() {
    member.tell(TestReads.read("x"));

    assertThat(intervals(4, () -> commitWith(B, C))).containsOnly(true);
  }
}
