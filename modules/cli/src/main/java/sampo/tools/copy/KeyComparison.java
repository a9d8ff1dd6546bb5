package sampo.tools.copy;

import com.google.common.collect.Iterators;
import com.google.protobuf.ByteString;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import sampo.etcd.KeyRange;
import sampo.etcd.mvccpb.Event;
import sampo.etcd.mvccpb.KeyValue;

/// One pass over the keys of both clusters, page by page. It finds the keys that differ in their
/// value or their lease.
final class KeyComparison {

  /// Receives a key that differs.
  interface Differences {
    /// The target lacks the key, or has another value or lease.
    void outdated(KeyValue original, boolean isMissing);

    /// Only the target has the key.
    void surplus(KeyValue copy);
  }

  private final PageReader source;
  private final PageReader target;
  private final Differences differences;
  private @Nullable ByteString next = KeyRange.ZERO_BYTE;
  private long count;
  private long total;

  KeyComparison(ClusterClient source, ClusterClient target, Differences differences) {
    this.source = new PageReader(source, false);
    this.target = new PageReader(target, false);
    this.differences = differences;
  }

  boolean isAtEnd() {
    return next == null;
  }

  /// The number of keys that the source has in the pages that were compared.
  long count() {
    return count;
  }

  /// Keeps [#count] true when the source changes between two pages.
  void count(Event change) {
    if (next == null || KeyRange.isLess(change.getKv().getKey(), next)) {
      if (change.getType() == Event.EventType.DELETE) {
        count--;
      } else if (change.getKv().getVersion() == 1) {
        count++;
      }
    }
  }

  /// The fraction of the keys that was compared.
  double progress() {
    return isAtEnd() ? 1 : (double) count / Math.max(total, count + 1);
  }

  /// Compares the next page of the source at a revision with the current state of the target.
  ///
  /// @return the key-values of the source in that page
  List<KeyValue> comparePage(long revision) {
    ByteString from = Objects.requireNonNull(next);
    var page = source.read(from, KeyRange.ZERO_BYTE, revision);
    total = Math.max(total, count + page.response().getCount());
    var end = Objects.requireNonNullElse(page.next(), KeyRange.ZERO_BYTE);
    var originals = page.response().getKvsList().stream().filter(KeyComparison::isData).toList();
    compare(originals, Iterators.filter(target.scan(from, end), KeyComparison::isData));
    next = page.next();
    return originals;
  }

  private static boolean isData(KeyValue keyValue) {
    return !ImportMarker.isReserved(keyValue.getKey());
  }

  private void compare(List<KeyValue> originals, Iterator<KeyValue> copies) {
    KeyValue copy = next(copies);
    for (KeyValue original : originals) {
      while (copy != null && KeyRange.isLess(copy.getKey(), original.getKey())) {
        differences.surplus(copy);
        copy = next(copies);
      }
      if (copy == null || !copy.getKey().equals(original.getKey())) {
        differences.outdated(original, true);
        continue;
      }
      if (!copy.getValue().equals(original.getValue()) || copy.getLease() != original.getLease()) {
        differences.outdated(original, false);
      }
      copy = next(copies);
    }
    for (; copy != null; copy = next(copies)) {
      differences.surplus(copy);
    }
    count += originals.size();
  }

  private static @Nullable KeyValue next(Iterator<KeyValue> copies) {
    return copies.hasNext() ? copies.next() : null;
  }
}
