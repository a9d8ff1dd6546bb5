package sampo.state.mvcc.index;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sampo.state.mvcc.IndexEstimate;

/// Compares the estimate with the index of the same revisions.
final class IndexEstimateTest {

  /// @param hot the number of keys that get the further revisions
  @ParameterizedTest
  @CsvSource({
    "KUBERNETES, 60000, 0, 1",
    "NUMBERS, 150000, 0, 1",
    "NUMBERS, 50000, 200000, 3",
    "NUMBERS, 30000, 60000, 30000",
    "LONG, 2000, 0, 1"
  })
  void isCloseAndRatherTooHigh(IndexTest.Keys family, int keys, int further, int hot) {
    var index = new IndexEdit(IndexNode.empty());
    var estimate = new IndexEstimate();
    for (int i = 0; i < keys + further; i++) {
      byte[] key = family.get(i < keys ? i : i % hot);
      var next = new KeyRevision(0, i + 2, i + 2, 1, 0, 1000);
      KeyHistory known = index.get(key);
      index.put(key, known == null ? next : known.append(next));
      estimate.add(key);
    }
    assertThat((double) estimate.bytes() / index.root().memory).isBetween(0.9, 1.6);
  }
}
