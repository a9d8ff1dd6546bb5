package actors;

import static actors.TestMember.B;
import static actors.TestMember.C;
import static actors.TestMember.SELF;
import static org.assertj.core.api.Assertions.assertThat;

import actors.Raft.LeaderTimer;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import sampo.raft.MemberId;
import sampo.raft.Progress;

/// A leader holds entries back that do not fill a message while the peer owes an acknowledgement,
/// so that they go in one message.
final class LeaderHoldsBackTest {

  private static final long TERM = 1;

  private final TestMember member = TestMember.freshAndThrifty(3);

  /// A leader whose only entry is its no-op, which all members hold.
  @BeforeEach
  void lead() {
    member.lead(TERM);
    accept(B, 1);
    accept(C, 1);
    member.flush();
    member.sent();
  }

  private void accept(MemberId peer, long matchIndex) {
    member.tell(new Raft.AppendEntriesAccepted(peer, TERM, matchIndex));
  }

  private void propose(int count) {
    for (int i = 0; i < count; i++) {
      member.tell(TestMember.propose(TestMember.data(1)));
    }
  }

  /// The number of entries in each message.
  private List<Integer> appendedTo(MemberId peer) {
    return member.sentTo(peer).stream()
        .filter(Raft.AppendEntries.class::isInstance)
        .map(rpc -> ((Raft.AppendEntries) rpc).entries().size())
        .toList();
  }

  @Test
  void sendsAtOnceToAPeerThatHasAcknowledgedEverything() {
    propose(1);

    assertThat(appendedTo(B)).containsExactly(1);
    assertThat(member.timers()).doesNotContainKey(LeaderTimer.HOLD_BACK_TIMEOUT);
  }

  @Test
  void whatComesWhileEntriesAreUnderWayGoesTogetherOnceTheyAreAcknowledged() {
    propose(1);
    member.sent();
    propose(1);
    accept(C, 2);
    assertThat(appendedTo(B)).isEmpty();

    accept(B, 2);

    assertThat(appendedTo(B)).containsExactly(1);
  }

  @Test
  void whatFillsAMessageDoesNotWait() {
    propose(1);
    member.sent();
    // two entries fill a message
    propose(2);

    assertThat(appendedTo(B)).containsExactly(2);
  }

  @Test
  void nothingWaitsLongerThanItMay() {
    propose(1);
    member.sent();
    propose(1);
    assertThat(appendedTo(B)).isEmpty();
    assertThat(member.timers())
        .containsEntry(LeaderTimer.HOLD_BACK_TIMEOUT, TestMember.MAX_HOLD_BACK);

    member.fire(LeaderTimer.HOLD_BACK_TIMEOUT);

    assertThat(appendedTo(B)).containsExactly(1);
  }

  // Each wait has its own timer.
  @Test
  void whatComesAfterAWaitThatHasSavedMessagesMayWaitAsLong() {
    propose(4);
    member.fire(LeaderTimer.HOLD_BACK_TIMEOUT);
    member.sent();
    propose(1);

    assertThat(appendedTo(B)).isEmpty();
    assertThat(member.timers()).containsKey(LeaderTimer.HOLD_BACK_TIMEOUT);
  }

  // On a long link the peer always owes an acknowledgement, so every proposal would wait.
  @Test
  void afterAWaitInVainNothingWaitsForSomeEntries() {
    propose(2);
    member.fire(LeaderTimer.HOLD_BACK_TIMEOUT);
    member.sent();

    propose(Replicator.UNHELD_ENTRIES + 1);

    assertThat(appendedTo(B)).hasSize(Replicator.UNHELD_ENTRIES).containsOnly(1);
    assertThat(member.timers()).containsKey(LeaderTimer.HOLD_BACK_TIMEOUT);
  }

  @Test
  void entriesWaitOnceHalfOfTheWindowIsInUseEvenIfThatWasInVain() {
    for (int i = 0; i < Progress.Replicating.MAX_IN_FLIGHT / 2; i++) {
      propose(1);
      if (member.timers().containsKey(LeaderTimer.HOLD_BACK_TIMEOUT)) {
        member.fire(LeaderTimer.HOLD_BACK_TIMEOUT);
      }
    }
    member.sent();

    propose(1);

    assertThat(appendedTo(B)).isEmpty();
  }

  // Clients of the peer may wait for the commit.
  @Test
  void aCommitIsToldThoughEntriesWait() {
    propose(1);
    accept(B, 2);
    propose(2);
    member.sent();

    member.flush();

    assertThat(member.sentTo(B)).containsExactly(new Raft.Committed(SELF, TERM, 2));
  }

  @Test
  void aLeaderThatEndsForgetsWhatItHeldBack() {
    propose(2);
    member.tell(new Raft.Heartbeat(B, TERM + 1, 0, 0));

    assertThat(member.timers()).doesNotContainKey(LeaderTimer.HOLD_BACK_TIMEOUT);
  }
}
