package sampo.state.integrity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.Test;
import sampo.state.mvcc.KeyHash;
import sampo.state.mvcc.RandomStore;
import sampo.state.mvcc.Throttle;
import sampo.state.mvcc.View;

/// The hashes of a store, with which members are compared.
final class StoreHashesTest {

  private final RandomStore random = new RandomStore(1);
  private final StoreHashes hashes =
      new StoreHashes(() -> random.store().view(), () -> 0, Throttle.FULL);

  private long revision() {
    return random.store().view().revision();
  }

  @Test
  void aReportHasTheCurrentRevisionsAndTheRequestedHash() {
    random.write(50);
    KeyHash then = random.store().view().hash(0);
    random.write(50);
    StoreReport reported = hashes.report(then.revision(), -1);
    View now = random.store().view();
    assertThat(reported)
        .isEqualTo(
            new StoreReport(now.appliedIndex(), now.revision(), now.compactRevision(), 0, then));
  }

  @Test
  void withoutACompactionNoHashIsKept() {
    random.write(50);
    hashes.keep();
    assertThat(hashes.kept()).isEmpty();
  }

  @Test
  void aHashForAnotherCompactionIsNotComputed() {
    random.write(50);
    random.compact(20);
    assertThat(hashes.report(revision(), -1).hash()).isNull();
    assertThat(hashes.report(revision(), 19).hash()).isNull();
    assertThat(hashes.report(revision(), 21).hash()).isNull();
    assertThat(hashes.report(revision(), 20).hash()).isNotNull();
    assertThat(hashes.report(revision() + 1, 20).hash()).isNull();
  }

  @Test
  void theHashOfACompactionIsKept() {
    random.write(50);
    random.compact(30);
    hashes.keep();
    KeyHash kept = hashes.kept().getFirst();
    assertThat(kept.revision()).isEqualTo(30);
    assertThat(kept.compactRevision()).isEqualTo(30);
    random.write(20);
    random.compact(revision());
    random.removeCompacted();
    assertThat(hashes.report(30, 30).hash()).isEqualTo(kept);
    assertThat(hashes.report(31, 31).hash()).isNull();
  }

  @Test
  void membersThatCompactAtDifferentTimesKeepTheSameHash() {
    random.write(100);
    random.compact(60);
    hashes.keep();
    random.removeCompacted();
    random.write(30);
    var late = new StoreHashes(() -> random.store().view(), () -> 0, Throttle.FULL);
    late.keep();
    assertThat(late.kept()).isEqualTo(hashes.kept()).hasSize(1);
    var asked = new StoreHashes(() -> random.store().view(), () -> 0, Throttle.FULL);
    assertThat(asked.report(60, 60).hash()).isEqualTo(hashes.kept().getFirst());
    assertThat(asked.kept()).isEqualTo(hashes.kept());
  }

  @Test
  void theLastTenHashesAreKept() {
    List<Long> compactions = new ArrayList<>();
    for (int i = 0; i < 15; i++) {
      random.write(10);
      random.compact(revision());
      hashes.keep();
      hashes.keep();
      compactions.addFirst(revision());
    }
    assertThat(hashes.kept().stream().map(KeyHash::revision)).isEqualTo(compactions.subList(0, 10));
  }

  @Test
  void aScanIsThrottledBetweenItsPieces() {
    List<Long> worked = new ArrayList<>();
    random.write(20_000);
    assertThat(random.store().view().hash(0, worked::add)).isEqualTo(random.store().view().hash(0));
    assertThat(worked).isNotEmpty().allMatch(nanos -> nanos >= 0);
  }

  @Test
  void anInterruptionCancelsAScan() {
    random.write(20_000);
    Thread.currentThread().interrupt();
    try {
      assertThatThrownBy(() -> random.store().view().hash(0, Throttle.of(0.5)))
          .isInstanceOf(CancellationException.class);
    } finally {
      assertThat(Thread.interrupted()).isTrue();
    }
  }

  @Test
  void aStoreIsShortOfAnotherOnlyIfItHasAppliedAsMuch() {
    var at10 = new StoreReport(10, 100, 50, 0, null);
    assertThat(new StoreReport(10, 100, 50, 0, null).isShortOf(at10)).isFalse();
    assertThat(new StoreReport(11, 101, 50, 0, null).isShortOf(at10)).isFalse();
    assertThat(new StoreReport(11, 100, 60, 0, null).isShortOf(at10)).isFalse();
    assertThat(new StoreReport(9, 90, -1, 0, null).isShortOf(at10)).as("it has time").isFalse();
    assertThat(new StoreReport(11, 99, 50, 0, null).isShortOf(at10)).isTrue();
    assertThat(new StoreReport(10, 99, 50, 0, null).isShortOf(at10)).isTrue();
    assertThat(new StoreReport(12, 110, 49, 0, null).isShortOf(at10)).isTrue();
    assertThat(at10.isShortOf(new StoreReport(9, 101, 50, 0, null))).isTrue();
    assertThat(at10.isShortOf(new StoreReport(9, 99, 51, 0, null))).isTrue();
  }
}
