package sampo.peerport;

import static org.assertj.core.api.Assertions.assertThat;

import actors.Raft;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import sampo.raft.MemberId;

/// Which heartbeats count as failed.
final class UnansweredHeartbeatsTest {

  private static final MemberId SELF = new MemberId(1);
  private static final MemberId DEAD = new MemberId(2);
  private static final MemberId ALIVE = new MemberId(3);

  private final AtomicLong time = new AtomicLong(Long.MAX_VALUE - 1000);
  private final UnansweredHeartbeats heartbeats =
      new UnansweredHeartbeats(time::get, Duration.ofSeconds(1));

  /// Sends ten heartbeats a second to both peers, of which one answers.
  private void lead(long millis) {
    for (long passed = 0; passed < millis; passed += 100) {
      beat(DEAD);
      beat(ALIVE);
      heartbeats.answered(ALIVE);
      pass(100);
    }
  }

  private void beat(MemberId to) {
    heartbeats.sent(to, new Raft.Heartbeat(SELF, 1, 0, 0));
  }

  private void pass(long millis) {
    time.addAndGet(TimeUnit.MILLISECONDS.toNanos(millis));
  }

  private long failures(MemberId to) {
    return heartbeats.counts().get(to);
  }

  @Test
  void countsHeartbeatsToAPeerWithoutAnswersAfterTheTimeout() {
    lead(1000);
    assertThat(failures(DEAD)).isZero();
    lead(2000);
    assertThat(failures(DEAD)).isEqualTo(20);
    assertThat(failures(ALIVE)).isZero();
  }

  @Test
  void anAnswerRestartsTheTimeout() {
    lead(900);
    heartbeats.answered(DEAD);
    lead(1000);
    assertThat(failures(DEAD)).isZero();
  }

  /// While this member was not the leader, or its process was paused, no peer could answer.
  @Test
  void aPauseOfThisMemberRestartsTheTimeout() {
    lead(900);
    pass(60_000);
    lead(1000);
    assertThat(failures(DEAD)).isZero();
  }

  /// Linearizable reads send heartbeats too, so there may be many in a short time.
  @Test
  void theNumberOfHeartbeatsDoesNotShortenTheTimeout() {
    for (int i = 0; i < 1000; i++) {
      beat(DEAD);
    }
    assertThat(failures(DEAD)).isZero();
  }

  @Test
  void ignoresOtherMessages() {
    for (int i = 0; i < 30; i++) {
      heartbeats.sent(DEAD, new Raft.TimeoutNow(SELF, 1));
      pass(100);
    }
    assertThat(heartbeats.counts()).isEmpty();
  }
}
