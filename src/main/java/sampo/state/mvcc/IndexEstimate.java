package sampo.state.mvcc;

import java.util.Arrays;
import sampo.state.mvcc.index.IndexEdit;
import sampo.state.mvcc.index.IndexNode;
import sampo.state.mvcc.index.KeyHistory;
import sampo.state.mvcc.index.KeyRevision;

/// Estimates the memory of the index of some revisions, with a few MiB however many there are.
///
/// It builds the index of a sample of the keys, selected by their hash, and halves the sample when
/// it becomes too large. Sampled keys share shorter prefixes, so the result is rather too high.
public final class IndexEstimate {

  private static final long MAX_SAMPLE_BYTES = 2 << 20;

  /// Longer keys are not sampled, because a few of them would decide the result. Each of their
  /// revisions counts as a key.
  private static final int LONG_KEY_BYTES = 1 << 10;

  /// The revisions of a key that the sample has. A few keys may have most of the revisions, so
  /// further ones are only counted.
  private static final int SAMPLED_REVISIONS = 3;

  private static final int REVISION_BYTES = 26;

  /// A revision whose numbers have usual lengths.
  private static final KeyRevision USUAL = new KeyRevision(0, 1L << 27, 1L << 27, 1, 0, 1000);

  private IndexEdit sample = new IndexEdit(IndexNode.empty());

  /// The sample has one key in `2^halvings`.
  private int halvings;

  private long revisions;
  private long longKeyBytes;

  /// Adds a revision of a key.
  public void add(byte[] key) {
    if (key.length > LONG_KEY_BYTES) {
      longKeyBytes += key.length + key.length / 8;
      return;
    }
    revisions++;
    if (isSampled(key)) {
      KeyHistory known = sample.get(key);
      if (known == null || known.size() < SAMPLED_REVISIONS) {
        sample.put(key, known == null ? USUAL : known.append(USUAL));
      }
      if (sample.root().memory > MAX_SAMPLE_BYTES) {
        halve();
      }
    }
  }

  private boolean isSampled(byte[] key) {
    long hash = Arrays.hashCode(key) * 0x9e3779b97f4a7c15L;
    return Long.numberOfLeadingZeros((hash ^ (hash >>> 32)) * 0xbf58476d1ce4e5b9L) >= halvings;
  }

  private void halve() {
    IndexNode before = sample.root();
    halvings++;
    sample = new IndexEdit(IndexNode.empty());
    before.ascend(
        null,
        null,
        Long.MAX_VALUE,
        (key, _) -> {
          KeyHistory history = before.get(key);
          if (history != null && isSampled(key)) {
            sample.put(key, history);
          }
          return true;
        });
  }

  /// The estimate of [IndexNode#memory].
  public long bytes() {
    IndexNode root = sample.root();
    long further = Math.max(0, revisions - (root.revisions() << halvings));
    return (root.memory << halvings) + further * REVISION_BYTES + longKeyBytes;
  }
}
