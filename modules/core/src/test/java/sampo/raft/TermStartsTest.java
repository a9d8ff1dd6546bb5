package sampo.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class TermStartsTest {

  private final TermStarts terms = new TermStarts(List.of(id(1, 1), id(4, 2), id(9, 5)));

  private static EntryId id(long index, long term) {
    return new EntryId(index, term);
  }

  @Test
  void theBaseOfACompactedLogIsTheFirstKnownOfItsTerm() {
    terms.compactTo(id(6, 2));

    assertThat(terms.upTo(20)).containsExactly(id(6, 2), id(9, 5));
    assertThat(terms.termAt(6)).isEqualTo(2);
    assertThat(terms.termAt(8)).isEqualTo(2);
    assertThat(terms.termAt(5)).isZero();
  }

  @Test
  void theBaseMayBeTheFirstOfItsTerm() {
    terms.compactTo(id(9, 5));

    assertThat(terms.upTo(20)).containsExactly(id(9, 5));
  }

  @Test
  void theBaseMayLieAfterAllEntries() {
    terms.compactTo(id(30, 7));

    assertThat(terms.upTo(40)).containsExactly(id(30, 7));
  }

  @Test
  void aCompactionOfNothingChangesNothing() {
    terms.compactTo(EntryId.ZERO);

    assertThat(terms.upTo(20)).containsExactly(id(1, 1), id(4, 2), id(9, 5));
  }

  @Test
  void findsNoEntryBeforeTheBase() {
    terms.compactTo(id(6, 2));

    assertThat(terms.lastWithTermAtMost(20, 4)).isEqualTo(8);
    assertThat(terms.lastWithTermAtMost(20, 1)).isEqualTo(5);
  }
}
