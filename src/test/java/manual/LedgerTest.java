package manual;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Set;
import manual.Ledger.Write;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The ledger accepts the losses that a procedure has announced, and no other.
final class LedgerTest {

  private final Ledger ledger = new Ledger();

  @BeforeEach
  void write() {
    ledger.add(new Write("a", 1, "old"));
    ledger.add(new Write("b", 2, "old"));
    ledger.add(new Write("c", 3, "old"));
  }

  @Test
  void aMissingWriteIsFound() {
    ledger.verify(Set.of("a", "b", "c", "never acknowledged"));
    rejects("missing", "a", "b");
  }

  @Test
  void aRevisionThatIsUsedAgainIsFound() {
    ledger.add(new Write("d", 3, "new"));
    rejects("the revision of", "a", "b", "c", "d");
  }

  @Test
  void theLastWritesMayBeLostOnceAndThenStayLost() {
    ledger.mayLoseAfter(1);
    ledger.verify(Set.of("a", "b"));
    rejects("missing", "a");
    rejects("given up", "a", "b", "c");
  }

  @Test
  void aLossLeavesNoHole() {
    ledger.mayLoseAfter(1);
    rejects("missing", "a", "c");
  }

  @Test
  void aLossEndsAtItsRevision() {
    ledger.mayLoseAfter(1);
    rejects("missing");
  }

  @Test
  void theRecoveredClusterLosesNothing() {
    ledger.mayLoseAfter(1);
    ledger.add(new Write("d", 10, "new"));
    rejects("missing", "a");
  }

  @Test
  void anEarlierStateHasExactlyItsWrites() {
    var state = ledger.state();
    ledger.add(new Write("d", 4, "old"));
    ledger.returnsTo(state);
    ledger.add(new Write("e", 5, "old"));
    ledger.add(new Write("f", 10, "new"));
    ledger.verify(Set.of("a", "b", "c", "f"));
    rejects("given up", "a", "b", "c", "d", "f");
    rejects("given up", "a", "b", "c", "e", "f");
    rejects("missing", "a", "b", "f");
  }

  private void rejects(String words, String... keys) {
    assertThatThrownBy(() -> ledger.verify(Set.of(keys))).hasMessageContaining(words);
  }
}
