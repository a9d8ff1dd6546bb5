package sampo.state.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

/// A tail that nobody reads holds bounded memory and few cursors, and says what it has dropped.
final class StoreTailTest {

  private final RandomStore random = new RandomStore(1);
  private final StoreTail tail = random.store().tail();

  private void start() throws InterruptedException {
    tail.start(Set.of("followed"), () -> 0);
    try (var first = tail.next()) {
      tail.released(first.position());
    }
  }

  @Test
  void changesOfTablesBeyondTheLimitAreUnknown() throws InterruptedException {
    start();
    random.putRow("followed", "a", "small");
    random.putRow("other", "a", "small");
    try (var cut = tail.next()) {
      assertThat(cut.changesAfter(0)).hasSize(1);
    }
    random.putRow("followed", "a", "x".repeat(9 << 20));
    random.putRow("followed", "a", "small");
    try (var cut = tail.next()) {
      assertThat(cut.changesAfter(0)).isNull();
      assertThat(cut.changesAfter(3)).hasSize(1);
    }
  }

  @Test
  void compactionsBeyondTheLimitAreNotPinned() throws InterruptedException {
    start();
    for (int i = 0; i < 100; i++) {
      random.write(10);
      random.compact(random.store().view().revision());
      random.removeCompacted();
    }
    assertThat(random.backend.openCursors()).isEqualTo(64);
    long archived = 1;
    for (int pin = 0; pin <= 64; pin++) {
      try (var cut = tail.next()) {
        assertThat(cut.hasRowsFrom(archived + 1)).isEqualTo(pin < 64);
        archived = cut.position().revision();
        tail.released(cut.position());
      }
    }
    assertThat(random.backend.openCursors()).isZero();
  }
}
