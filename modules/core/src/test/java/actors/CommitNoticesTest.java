package actors;

import static actors.CommitNotices.STREAK;
import static actors.TestMember.B;
import static actors.TestMember.C;
import static actors.TestMember.SELF;
import static org.assertj.core.api.Assertions.assertThat;

import actors.Raft.LeaderTimer;
import actors.TestMember.Sent;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import sampo.raft.MemberId;

/// A leader whose client writes again and again leaves the commit index to the next entries.
final class CommitNoticesTest {

  private static final long TERM = 1;

  private TestMember member = TestMember.freshAndThrifty(3);

  /// A leader that has committed its no-op, and as many entries as make a streak.
  @BeforeEach
  void lead() {
    member.lead(TERM);
    commit();
    put(STREAK);
  }

  private void accept(MemberId peer, long index) {
    member.tell(new Raft.AppendEntriesAccepted(peer, TERM, index));
  }

  private void commit() {
    member.flush();
    accept(B, member.lastIndex());
    accept(C, member.lastIndex());
  }

  private void propose() {
    member.tell(TestMember.propose(TestMember.data(1)));
  }

  /// Commits entries one after the other.
  ///
  /// @return the notices that were sent meanwhile
  private List<Sent> put(int count) {
    member.sent();
    for (int i = 0; i < count; i++) {
      propose();
      commit();
    }
    return notices();
  }

  private List<Sent> notices() {
    return member.sent().stream().filter(sent -> sent.message() instanceof Raft.Committed).toList();
  }

  private Sent noticeTo(MemberId peer) {
    return new Sent(peer, new Raft.Committed(SELF, TERM, member.lastIndex()));
  }

  @Test
  void theNextEntriesCarryTheCommitIndexAndEndTheWait() {
    assertThat(put(3)).isEmpty();
    long committed = member.lastIndex();

    propose();

    assertThat(member.sent())
        .map(sent -> ((Raft.AppendEntries) sent.message()).leaderCommit())
        .containsExactly(committed, committed);
    assertThat(member.timers()).doesNotContainKey(LeaderTimer.COMMIT_NOTICE_TIMEOUT);
  }

  @Test
  void withoutNextEntriesItIsToldAfterTwoMillisecondsAndTheNextOnesAtOnce() {
    assertThat(member.timers())
        .containsEntry(LeaderTimer.COMMIT_NOTICE_TIMEOUT, Duration.ofMillis(2));

    member.fire(LeaderTimer.COMMIT_NOTICE_TIMEOUT);

    assertThat(notices()).containsExactly(noticeTo(B), noticeTo(C));
    assertThat(put(STREAK - 1)).hasSize(2 * (STREAK - 1));
    assertThat(put(1)).isEmpty();
  }

  @Test
  void withFewWritesNoNoticeWaits() {
    for (int interval = 0; interval < 4; interval++) {
      member.fire(LeaderTimer.HEARTBEAT_TICK);
      assertThat(put(10)).hasSize(20);
    }
  }

  @Test
  void withManyWritesAHeartbeatDoesNotEndTheStreak() {
    put(STREAK);
    member.fire(LeaderTimer.HEARTBEAT_TICK);

    assertThat(put(1)).isEmpty();
  }

  @Test
  void aFollowerWhoseClientWaitsForItsProposalIsToldAtOnce() {
    member.tell(new Raft.ForwardProposals(C, TERM, 1, List.of(TestMember.data(1))));
    commit();

    assertThat(notices()).containsExactly(noticeTo(C));
    assertThat(put(1)).isEmpty();
  }

  @Test
  void aFollowerWhoseClientReadsIsToldAtOnce() {
    member.tell(new Raft.ReadIndex(C, TERM, 1));

    assertThat(notices()).containsExactly(noticeTo(C));
  }

  @Test
  void aFollowerThatReadsBeforeItHasTheEntryIsToldOnceItHas() {
    propose();
    member.flush();
    accept(B, member.lastIndex());
    member.tell(new Raft.ReadIndex(C, TERM, 1));

    accept(C, member.lastIndex());

    assertThat(notices()).containsExactly(noticeTo(C));
  }

  @Test
  void aLateFollowerIsNotToldWhatLaterEntriesHaveToldIt() {
    member.fire(LeaderTimer.COMMIT_NOTICE_TIMEOUT);
    propose();
    member.flush();
    long first = member.lastIndex();
    accept(B, first);
    propose();
    member.fire(LeaderTimer.HOLD_BACK_TIMEOUT);
    member.sent();

    accept(C, first);

    assertThat(notices()).isEmpty();
  }

  @Test
  void noNoticeWaitsIfNoEntriesMay() {
    member = TestMember.fresh(3);
    lead();

    assertThat(put(1)).containsExactly(noticeTo(B), noticeTo(C));
  }
}
