package actors;

import static actors.TestMember.B;
import static actors.TestMember.C;
import static actors.TestMember.D;
import static org.assertj.core.api.Assertions.assertThat;

import actors.Raft.LeaderTimer;
import java.util.List;
import org.junit.jupiter.api.Test;
import sampo.raft.MemberId;

/// Which followers a leader asks to confirm a read, if messages may be held back.
final class ReadQuorumTest {

  private TestMember member = leader(3);

  /// The number of the last round.
  private long round;

  private static TestMember leader(int voters) {
    var member = TestMember.freshAndThrifty(voters);
    member.lead(1);
    for (long peer = 2; peer <= voters; peer++) {
      member.tell(new Raft.AppendEntriesAccepted(new MemberId(peer), 1, member.lastIndex()));
    }
    member.flush();
    member.sent();
    member.applier();
    return member;
  }

  /// Begins a round, and returns the followers that are asked.
  private List<MemberId> read() {
    member.tell(TestReads.read("x"));
    round++;
    return asked();
  }

  private List<MemberId> asked() {
    return member.sent().stream()
        .filter(sent -> sent.message() instanceof Raft.Heartbeat beat && beat.round() == round)
        .map(TestMember.Sent::to)
        .toList();
  }

  private void answer(MemberId... followers) {
    for (MemberId follower : followers) {
      member.tell(new Raft.HeartbeatReply(follower, 1, round));
    }
  }

  private boolean isServed() {
    return member.applier().stream().anyMatch(Applier.ReadAt.class::isInstance);
  }

  @Test
  void asksAllAtFirstAndThenOnlyTheQuickest() {
    assertThat(read()).containsExactly(B, C);
    answer(C, B);
    assertThat(isServed()).isTrue();

    assertThat(read()).containsExactly(C);
    assertThat(isServed()).isFalse();
    answer(C);

    assertThat(isServed()).isTrue();
    assertThat(member.timers()).doesNotContainKey(LeaderTimer.READ_ROUND_TIMEOUT);
  }

  @Test
  void asksTheOthersIfTheQuickestIsLateAndThenPrefersThem() {
    read();
    answer(C, B);
    read();
    assertThat(member.timers())
        .containsEntry(LeaderTimer.READ_ROUND_TIMEOUT, TestMember.MAX_HOLD_BACK);
    member.applier();

    member.fire(LeaderTimer.READ_ROUND_TIMEOUT);
    assertThat(asked()).containsExactly(B);
    answer(B);

    assertThat(isServed()).isTrue();
    assertThat(read()).containsExactly(B);
  }

  /// Otherwise a follower that has become slower, but is never late, would delay all reads.
  @Test
  void eachHeartbeatChoosesAgain() {
    read();
    answer(C, B);

    member.fire(LeaderTimer.HEARTBEAT_TICK);
    assertThat(asked()).containsExactly(B, C);
    answer(B, C);

    assertThat(read()).containsExactly(B);
  }

  @Test
  void aLateAnswerToAnEarlierRoundIsNotQuick() {
    read();
    answer(B);
    read();
    member.fire(LeaderTimer.READ_ROUND_TIMEOUT);
    member.tell(new Raft.HeartbeatReply(B, 1, round - 1));
    answer(C);

    assertThat(read()).containsExactly(C);
  }

  @Test
  void asksAWholeQuorumOfFive() {
    member = leader(5);
    assertThat(read()).hasSize(4);
    answer(D, B, C);
    member.applier();

    assertThat(read()).containsExactly(B, D);
    answer(B);
    assertThat(isServed()).isFalse();
    answer(D);
    assertThat(isServed()).isTrue();
  }

  @Test
  void aFollowerThatWasInTimeStaysAmongTheQuickestIfAnotherIsLate() {
    member = leader(5);
    read();
    answer(D, B, C);
    read();
    answer(B);

    member.fire(LeaderTimer.READ_ROUND_TIMEOUT);
    answer(D, C);

    assertThat(read()).containsExactly(B, D);
  }

  @Test
  void asksAllIfNothingMayBeHeldBack() {
    member = TestMember.establishedLeader(3, 1);
    read();
    answer(C, B);

    assertThat(read()).containsExactly(B, C);
  }
}
