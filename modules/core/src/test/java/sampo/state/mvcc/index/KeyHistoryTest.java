package sampo.state.mvcc.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Objects;
import org.junit.jupiter.api.Test;

/// The revisions of a key follow the rules of etcd's `key_index.go`.
class KeyHistoryTest {

  /// A key that was put at revisions 2 and 4, deleted at 6, put at 8 and 10, and deleted at 12.
  private static KeyHistory twoGenerations() {
    return put(2, 2, 1, 0)
        .append(put(4, 2, 2, 7))
        .append(KeyRevision.tombstone(6, 0, 0))
        .append(put(8, 8, 1, 0))
        .append(put(10, 8, 2, 9))
        .append(KeyRevision.tombstone(12, 0, 0));
  }

  private static KeyRevision put(long main, long create, long version, long lease) {
    return new KeyRevision(0, main, create, version, lease);
  }

  @Test
  void existsFromCreationToDeletion() {
    KeyHistory history = twoGenerations();
    assertThat(history.at(1)).isNull();
    assertThat(history.at(2)).isEqualTo(put(2, 2, 1, 0));
    assertThat(history.at(3)).isEqualTo(put(2, 2, 1, 0));
    assertThat(history.at(5)).isEqualTo(put(4, 2, 2, 7));
    assertThat(history.at(6)).isNull();
    assertThat(history.at(7)).isNull();
    assertThat(history.at(8)).isEqualTo(put(8, 8, 1, 0));
    assertThat(history.at(11)).isEqualTo(put(10, 8, 2, 9));
    assertThat(history.at(12)).isNull();
    assertThat(history.live()).isFalse();
  }

  @Test
  void compactionKeepsTheNewestRevisionUpToIt() {
    assertThat(twoGenerations().dead(1)).isZero();
    assertThat(twoGenerations().dead(2)).isZero();
    assertThat(twoGenerations().dead(4)).isEqualTo(1);
    assertThat(twoGenerations().dead(5)).isEqualTo(1);
    assertThat(twoGenerations().dead(11)).isEqualTo(4);
  }

  @Test
  void compactionKeepsATombstoneAtItsOwnRevisionOnly() {
    assertThat(twoGenerations().dead(6)).isEqualTo(2);
    assertThat(twoGenerations().dead(7)).isEqualTo(3);
    assertThat(twoGenerations().dead(12)).isEqualTo(5);
    assertThat(twoGenerations().dead(13)).isEqualTo(6);
    assertThat(KeyRevision.tombstone(12, 0, 0).dead(12)).isZero();
    assertThat(KeyRevision.tombstone(12, 0, 0).dead(13)).isEqualTo(1);
    assertThat(put(2, 2, 1, 0).dead(13)).isZero();
  }

  @Test
  void theCreateRevisionIsKnownAfterItsRevisionIsDropped() {
    KeyHistory rest = twoGenerations().dropOldest(1);
    assertThat(rest).isNotNull();
    assertThat(rest.at(4)).isEqualTo(put(4, 2, 2, 7));
    assertThat(rest.at(3)).isNull();
    assertThat(rest.at(10)).isEqualTo(put(10, 8, 2, 9));
  }

  @Test
  void aSingleRemainingRevisionIsNotPacked() {
    assertThat(twoGenerations().dropOldest(5)).isEqualTo(KeyRevision.tombstone(12, 0, 0));
    assertThat(twoGenerations().dropOldest(6)).isNull();
  }

  @Test
  void anOlderHistoryDoesNotHaveLaterRevisions() {
    KeyHistory earlier = put(2, 2, 1, 0).append(put(3, 2, 2, 0));
    KeyHistory later = earlier.append(put(4, 2, 3, 5));
    assertThat(earlier.at(9)).isEqualTo(put(3, 2, 2, 0));
    assertThat(later.at(9)).isEqualTo(put(4, 2, 3, 5));
    assertThat(earlier.size()).isEqualTo(2);
  }

  @Test
  void anUndoneRevisionIsOverwritten() {
    KeyHistory base = put(2, 2, 1, 5).append(put(3, 2, 2, 0));
    base.append(put(4, 2, 3, 5));
    assertThat(base.append(put(4, 2, 3, 0)).newest()).isEqualTo(put(4, 2, 3, 0));
  }

  @Test
  void theLastOfSeveralChangesInOneRevisionCounts() {
    KeyRevision first = new KeyRevision(0, 5, 5, 1, 0);
    KeyRevision second = new KeyRevision(2, 5, 5, 2, 0);
    assertThat(first.append(second).at(5)).isEqualTo(second);
    assertThat(first.append(KeyRevision.tombstone(5, 1, 0)).at(5)).isNull();
    assertThat(first.append(second).dead(5)).isEqualTo(1);
  }

  @Test
  void aKeyWrittenAMillionTimesIsReadAtEachRevision() {
    KeyHistory history = put(1, 1, 1, 0);
    for (int i = 2; i <= 1_000_000; i++) {
      history = history.append(put(i, 1, i, 0));
    }
    for (int i = 1; i <= 1_000_000; i += 997) {
      assertThat(history.at(i)).isEqualTo(put(i, 1, i, 0));
    }
    assertThat(history.dropOldest(999_000)).isNotNull().matches(rest -> rest.size() == 1_000);
  }

  /// The index has its part of the heap, so this decides how many revisions a member can keep.
  @Test
  void aRevisionOfAKeyThatIsWrittenAndCompactedTakesAtMost50Bytes() {
    KeyHistory history = put(1, 1, 1, 0);
    for (int i = 2; i <= 20_000; i++) {
      history = history.append(put(i, 1, i, 0));
      if (i > 500 && i % 100 == 0) {
        history = Objects.requireNonNull(history.dropOldest(history.dead(i - 400)));
      }
      if (history instanceof PackedHistory packed) {
        assertThat(packed.memory()).isLessThanOrEqualTo(150 + 50L * history.size());
      }
    }
  }

  @Test
  void aRevisionThatLacksItsPredecessorIsRefused() {
    KeyHistory history = put(2, 2, 1, 0).append(put(3, 2, 2, 0));
    assertThatThrownBy(() -> history.append(put(5, 2, 4, 0)))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> history.append(put(5, 4, 3, 0)))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void aDeletedKeyAnswersAsAPackedHistory() {
    KeyRevision only = new KeyRevision(3, 4, 4, 1, 7, 50);
    KeyRevision deletion = KeyRevision.tombstone(6, 2, 20);
    KeyHistory packed = PackedHistory.of(only, deletion);
    KeyHistory deleted = only.append(deletion);
    assertThat(deleted).isInstanceOf(DeletedKey.class);
    for (long revision = 3; revision < 9; revision++) {
      assertThat(deleted.at(revision)).isEqualTo(packed.at(revision));
      assertThat(deleted.dead(revision)).isEqualTo(packed.dead(revision));
    }
    for (int i = 0; i < 2; i++) {
      assertThat(deleted.get(i)).isEqualTo(packed.get(i));
    }
    assertThat(deleted.weight()).isEqualTo(packed.weight());
    assertThat(deleted.newestMain()).isEqualTo(packed.newestMain());
    assertThat(deleted.live()).isEqualTo(packed.live());
    assertThat(deleted.dropOldest(0)).isEqualTo(deleted);
    assertThat(deleted.dropOldest(1)).isEqualTo(deletion);
    assertThat(deleted.dropOldest(2)).isNull();
    assertThat(deleted.append(put(8, 8, 1, 9)).at(8)).isEqualTo(put(8, 8, 1, 9));
    assertThat(deleted.append(put(8, 8, 1, 9)).at(5)).isEqualTo(only);
  }
}
