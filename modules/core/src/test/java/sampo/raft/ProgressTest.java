package sampo.raft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import sampo.raft.Progress.CatchingUp;
import sampo.raft.Progress.Probing;
import sampo.raft.Progress.Replicating;

/// How a leader sends entries to one peer (paper §5.3, thesis §10.2.1).
final class ProgressTest {

  private static final int MAX_IN_FLIGHT = Replicating.MAX_IN_FLIGHT;

  private static Replicating replicating(long matchIndex) {
    return (Replicating) Progress.initial(matchIndex).sent(matchIndex, 1).accepted(matchIndex);
  }

  private static Progress sendOneByOne(Progress progress, int count) {
    Progress now = progress;
    for (int i = 0; i < count; i++) {
      now = now.sent(now.nextIndex(), 1);
    }
    return now;
  }

  // "When a leader first comes to power, it initializes all nextIndex values to the index just
  // after the last one in its log."
  @Test
  void beginsBehindTheLeadersLastEntry() {
    var progress = Progress.initial(7);

    assertThat(progress.nextIndex()).isEqualTo(8);
    assertThat(progress.matchIndex()).isZero();
    assertThat(progress.isReady()).isTrue();
  }

  @Test
  void probesWithOneMessageAtATime() {
    var probing = Progress.initial(7).sent(9, 1);

    assertThat(probing.isReady()).isFalse();
    assertThat(probing.nextIndex()).isEqualTo(8);
    assertThat(probing.revived().isReady()).isTrue();
  }

  // "After a rejection, the leader decrements nextIndex and retries the AppendEntries RPC."
  @Test
  void probesFurtherDownAfterARejection() {
    var progress = Progress.initial(7).sent(7, 1).rejected(7, 4);

    assertThat(progress).isEqualTo(new Probing(4, 0, false));
  }

  @Test
  void anOldRejectionDoesNotMoveTheProbe() {
    var progress = Progress.initial(7).sent(7, 1);

    assertThat(progress.rejected(5, 2)).isEqualTo(progress);
  }

  @Test
  void neverProbesBelowTheMatchIndex() {
    var progress = replicating(5).sent(8, 1).rejected(8, 9);
    assertThat(progress).isEqualTo(new Probing(6, 5, false));

    assertThat(progress.rejected(5, 2)).isEqualTo(new Probing(6, 5, false));
  }

  @Test
  void replicatesOnceThePeerAgrees() {
    var progress = Progress.initial(7).sent(9, 1).accepted(9);

    assertThat(progress).isInstanceOf(Replicating.class);
    assertThat(progress.nextIndex()).isEqualTo(10);
    assertThat(progress.matchIndex()).isEqualTo(9);
  }

  @Test
  void sendsFurtherEntriesBeforeTheFirstAreAccepted() {
    var progress = replicating(7).sent(8, 1).sent(10, 1);

    assertThat(progress.nextIndex()).isEqualTo(11);
    assertThat(progress.matchIndex()).isEqualTo(7);
  }

  @Test
  void limitsTheMessagesInFlight() {
    var almost = sendOneByOne(replicating(7), MAX_IN_FLIGHT - 1);
    assertThat(almost.isReady()).isTrue();

    var full = sendOneByOne(almost, 1);
    assertThat(full.isReady()).isFalse();
    assertThat(full.accepted(8).isReady()).isTrue();
  }

  @Test
  void anAnswerCountsForAllEarlierMessages() {
    var full = sendOneByOne(replicating(7), MAX_IN_FLIGHT);

    var progress = sendOneByOne(full.accepted(7 + MAX_IN_FLIGHT), MAX_IN_FLIGHT - 1);

    assertThat(progress.isReady()).isTrue();
  }

  @Test
  void aMessageWithoutEntriesIsNotCounted() {
    var progress = replicating(7);
    for (int i = 0; i <= MAX_IN_FLIGHT; i++) {
      progress = progress.sent(7, 1);
    }

    assertThat(progress.isReady()).isTrue();
    assertThat(progress.nextIndex()).isEqualTo(8);
  }

  @Test
  void anOldAnswerDoesNotLowerTheMatchIndex() {
    var progress = replicating(7).sent(9, 1).accepted(9).accepted(8);

    assertThat(progress.matchIndex()).isEqualTo(9);
    assertThat(progress.nextIndex()).isEqualTo(10);
  }

  // After a lost message, the peer rejects the next ones because their previous entry is missing.
  @Test
  void goesBackToTheMatchIndexAfterARejection() {
    var progress = replicating(7).sent(8, 1).sent(9, 1).rejected(8, 3);

    assertThat(progress).isEqualTo(new Probing(8, 7, false));
  }

  @Test
  void ignoresARejectionBelowTheMatchIndex() {
    var progress = replicating(7).sent(9, 1).accepted(9);

    assertThat(progress.rejected(8, 3)).isSameAs(progress);
  }

  @Test
  void sendsNothingWhileItReadsFromTheJournal() {
    var reading = replicating(7).reading();

    assertThat(reading.isReady()).isFalse();
    assertThat(reading.nextIndex()).isEqualTo(8);
    assertThat(reading.revived()).isEqualTo(reading);
  }

  @Test
  void continuesAfterTheReadEntries() {
    var progress = replicating(7).reading().sent(9, 1);

    assertThat(progress).isInstanceOf(Replicating.class);
    assertThat(progress.nextIndex()).isEqualTo(10);
  }

  // Otherwise a slow peer is sent the whole journal before it has accepted any of it.
  @Test
  void messagesInFlightCountAfterReadingFromTheJournal() {
    Progress progress = replicating(7);
    for (int i = 0; i < MAX_IN_FLIGHT; i++) {
      progress = ((Replicating) progress).reading().sent(progress.nextIndex(), 1);
    }

    assertThat(progress.isReady()).isFalse();
    assertThat(progress.accepted(8).isReady()).isTrue();
  }

  @Test
  void anAnswerWhileReadingRaisesTheMatchIndex() {
    var progress = replicating(7).sent(9, 1).reading().accepted(8);

    assertThat(progress).isInstanceOf(CatchingUp.class);
    assertThat(progress.matchIndex()).isEqualTo(8);
    assertThat(progress.nextIndex()).isEqualTo(10);
  }

  @Test
  void skipsTheReadEntriesIfThePeerHasThem() {
    var progress = replicating(7).reading().accepted(12);

    assertThat(progress).isInstanceOf(Replicating.class);
    assertThat(progress.nextIndex()).isEqualTo(13);
  }

  @Test
  void aRejectionEndsReadingFromTheJournal() {
    var reading = replicating(7).sent(9, 1).reading();

    assertThat(reading.rejected(9, 3)).isEqualTo(new Probing(8, 7, false));
    assertThat(reading.rejected(6, 3)).isEqualTo(reading);
  }
}
