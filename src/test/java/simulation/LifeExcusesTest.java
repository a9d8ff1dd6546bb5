package simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import simulation.LifeExcuses.Beginning;
import simulation.LifeExcuses.Excuse;
import simulation.LifeExcuses.Position;

/// An excuse covers only what its cause can have done. The old history is `first`, `backedUp`,
/// `old`; a new one begins after that.
final class LifeExcusesTest {

  private static final long BUMP = LifeStartup.BUMP;

  private final Life life = new Life(new BehaviorPool(), Climate.MIXED, 1, false);
  private final LifeExcuses excuses = new LifeExcuses(life);
  private final LifeWrite first = after(LifeWrite.NONE);
  private final LifeWrite backedUp = after(first);
  private final LifeWrite old = after(backedUp);
  private final Beginning restore = new Beginning(backedUp, false, BUMP + 3, life.nextNumber());
  private final LifeWrite restored = after(backedUp);

  private LifeWrite after(LifeWrite parent) {
    return new LifeWrite(parent, life.nextNumber());
  }

  @Test
  void aLossIsCoveredOnlyAfterTheChosenState() {
    excuses.grant(Excuse.GIVEN_UP, restore);
    assertThat(excuses.coverLoss(restored, old)).isTrue();
    assertThat(excuses.coverLoss(after(first), backedUp)).isFalse();
  }

  @Test
  void aLaterLossInTheNewHistoryIsNotCovered() {
    excuses.grant(Excuse.OLDER_COPY, new Beginning(backedUp, true, 0, restore.number()));
    var lost = after(restored);
    assertThat(excuses.coverLoss(restored, old)).isTrue();
    assertThat(excuses.coverLoss(after(restored), lost)).isFalse();
    assertThat(excuses.coverLoss(restored, lost)).as("a stale read").isFalse();
  }

  @Test
  void anEmptyClusterDoesNotExcuseASplitOfTheOldOne() {
    excuses.grant(
        Excuse.QUORUM_WIPED_WITH_STATE_NEW,
        new Beginning(LifeWrite.NONE, false, 0, life.nextNumber()));
    assertThat(excuses.coverLoss(after(LifeWrite.NONE), old)).isTrue();
    assertThat(excuses.coverLoss(restored, old)).isFalse();
  }

  @Test
  void theOperatorGivesUpNoLaterWriteAndNoRevision() {
    excuses.grant(Excuse.GIVEN_UP, restore);
    assertThat(excuses.coverLoss(restored, after(old))).isFalse();
    assertThat(excuses.coverRevision(new Position(restored, BUMP + 4), new Position(old, BUMP + 9)))
        .isFalse();
  }

  @Test
  void anUnknownMemberDoesNotExcuseTheWritesOfANamedOne() {
    excuses.grant(Excuse.UNKNOWN_MEMBER, restore, List.of(old));
    assertThat(excuses.coverLoss(restored, after(old))).isTrue();
    assertThat(excuses.coverLoss(restored, old)).isFalse();
  }

  @Test
  void aLowBumpCoversOnlyItsOwnRevisionsAndNoLoss() {
    excuses.grant(Excuse.NO_TRACE, restore);
    var now = new Position(restored, BUMP + 4);
    assertThat(excuses.coverRevision(now, new Position(old, BUMP + 9))).isTrue();
    assertThat(excuses.coverRevision(now, new Position(old, 4))).as("a high bump").isFalse();
    assertThat(
            excuses.coverRevision(
                new Position(restored, 2 * BUMP + 4), new Position(old, 2 * BUMP + 9)))
        .as("the next recovery")
        .isFalse();
    assertThat(excuses.coverLoss(restored, old)).isFalse();
  }

  @Test
  void anExcuseIsCountedOnceAndEndsWithItsEpisode() {
    excuses.grant(Excuse.GIVEN_UP, restore);
    excuses.coverLoss(restored, old);
    excuses.coverLoss(after(restored), old);
    excuses.clear();
    assertThat(excuses.coverLoss(restored, old)).isFalse();
    assertThat(life.tally.counts()).isEqualTo(Map.of(Excuse.GIVEN_UP.counter(), 1L));
  }
}
