package sampo.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import sampo.fixture.Defaults;

/// How linearizable reads wait until a quorum confirms the leader (thesis §6.4).
final class ReadRoundsTest {

  private static final MemberId A = new MemberId(1);
  private static final MemberId B = new MemberId(2);
  private static final MemberId C = new MemberId(3);

  private static final Membership THREE = Defaults.membership(List.of(A, B, C));

  private final ReadRounds<String> rounds = new ReadRounds<>();

  @Test
  void beginsOnlyWhenReadsWait() {
    assertThat(rounds.canBegin()).isFalse();
    rounds.add("x");
    assertThat(rounds.canBegin()).isTrue();
    rounds.begin(7);
    assertThat(rounds.canBegin()).isFalse();
  }

  @Test
  void aQuorumConfirmsAllReadsOfTheRound() {
    rounds.add("x");
    rounds.add("y");
    rounds.begin(7);
    assertThat(rounds.confirm(A, 1, THREE).reads()).isEmpty();

    var confirmed = rounds.confirm(B, 1, THREE);

    assertThat(confirmed.index()).isEqualTo(7);
    assertThat(confirmed.reads()).containsExactly("x", "y");
  }

  @Test
  void aMemberConfirmsOnce() {
    rounds.add("x");
    rounds.begin(7);
    rounds.confirm(B, 1, THREE);

    assertThat(rounds.confirm(B, 1, THREE).reads()).isEmpty();
  }

  @Test
  void onlyVotersConfirm() {
    rounds.add("x");
    rounds.begin(7);
    rounds.confirm(B, 1, THREE);

    assertThat(rounds.confirm(new MemberId(99), 1, THREE).reads()).isEmpty();
    assertThat(rounds.confirm(A, 1, THREE).reads()).containsExactly("x");
  }

  @Test
  void laterReadsWaitForTheNextRound() {
    rounds.add("x");
    rounds.begin(7);
    rounds.add("y");
    assertThat(rounds.canBegin()).as("one round at a time").isFalse();
    rounds.confirm(A, 1, THREE);
    assertThat(rounds.confirm(B, 1, THREE).reads()).containsExactly("x");

    rounds.begin(9);
    rounds.confirm(A, 2, THREE);
    assertThat(rounds.confirm(B, 2, THREE)).isEqualTo(new ReadRounds.Confirmed<>(9, List.of("y")));
  }

  // The late answer belongs to a heartbeat that was sent before the read arrived.
  @Test
  void aLateAnswerToAnOldRoundDoesNotConfirmALaterRead() {
    rounds.add("x");
    rounds.begin(7);
    rounds.confirm(A, 1, THREE);
    rounds.confirm(B, 1, THREE);
    rounds.add("y");
    rounds.begin(9);
    rounds.confirm(A, 2, THREE);

    assertThat(rounds.confirm(C, 1, THREE).reads()).isEmpty();
    assertThat(rounds.confirm(C, 2, THREE).reads()).containsExactly("y");
  }

  /// Many rounds, because a fault may depend on the number of the round.
  @Test
  void confirmationsOfOneRoundDoNotCountForTheNext() {
    var five = Defaults.membership(LongStream.rangeClosed(1, 5).mapToObj(MemberId::new).toList());
    for (long round = 1; round <= 10_000; round++) {
      rounds.add("x");
      rounds.begin(round + 7);
      assertThat(rounds.confirm(A, round, five).reads()).isEmpty();
      assertThat(rounds.confirm(B, round, five).reads()).isEmpty();
      assertThat(rounds.confirm(C, round - 1, five).reads()).isEmpty();
      assertThat(rounds.confirm(C, round, five))
          .isEqualTo(new ReadRounds.Confirmed<>(round + 7, List.of("x")));
    }
  }

  @Test
  void anAnswerAfterTheRoundConfirmsNothing() {
    rounds.add("x");
    rounds.begin(7);
    rounds.confirm(A, 1, THREE);
    rounds.confirm(B, 1, THREE);

    assertThat(rounds.confirm(C, 1, THREE).reads()).isEmpty();
  }

  @Test
  void abandonsAllUnconfirmedReadsInTheirOrder() {
    rounds.add("x");
    rounds.begin(7);
    rounds.add("y");

    assertThat(rounds.abandon()).containsExactly("x", "y");
    assertThat(rounds.abandon()).isEmpty();
    assertThat(rounds.confirm(B, 1, THREE).reads()).isEmpty();
  }
}
