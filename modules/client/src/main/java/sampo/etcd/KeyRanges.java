package sampo.etcd;

import com.google.protobuf.ByteString;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A set of keys, given by ranges.
///
/// Ranges that overlap or touch are merged. Therefore a range is a subset of the set exactly when
/// one interval contains it: permissions for `[a, m)` and `[m, z)` together allow `[a, z)`.
///
/// Threads may share a set once no more ranges are added to it.
public final class KeyRanges {

  /// The intervals by their first key. None is empty, and no two overlap or touch.
  private final TreeMap<ByteString, KeyRange.Span> intervals =
      new TreeMap<>(ByteString.unsignedLexicographicalComparator());

  /// Adds all keys of a range.
  public void add(KeyRange range) {
    if (range.isEmpty()) {
      return;
    }
    var merged = range.toSpan();
    var near = lastUpTo(merged.to());
    while (near != null && reaches(near.getValue(), merged.from())) {
      intervals.remove(near.getKey());
      merged = union(near.getValue(), merged);
      near = lastUpTo(merged.to());
    }
    intervals.put(merged.from(), merged);
  }

  /// Adds all keys of another set.
  public void addAll(KeyRanges others) {
    others.intervals.values().forEach(this::add);
  }

  public boolean contains(ByteString key) {
    return intervalOf(key) != null;
  }

  /// The interval that contains a key; null if there is none.
  public KeyRange.@Nullable Span intervalOf(ByteString key) {
    var near = intervals.floorEntry(key);
    return near != null && endsAfter(near.getValue(), key) ? near.getValue() : null;
  }

  /// Whether at least one of some keys is in the set.
  ///
  /// @param keys in unsigned lexicographical order
  public boolean containsAny(NavigableSet<ByteString> keys) {
    if (keys.size() < intervals.size()) {
      return keys.stream().anyMatch(this::contains);
    }
    for (var interval : intervals.values()) {
      var next = keys.ceiling(interval.from());
      if (next != null && endsAfter(interval, next)) {
        return true;
      }
    }
    return false;
  }

  /// The number of separate intervals.
  public int size() {
    return intervals.size();
  }

  /// Whether every key of a range is in the set. A range without end is in a set without end only.
  public boolean containsAll(KeyRange range) {
    var wanted = range.toSpan();
    var near = intervals.floorEntry(wanted.from());
    return near != null
        && endsAfter(near.getValue(), wanted.from())
        && reachesEnd(near.getValue(), wanted.to());
  }

  /// The last interval that begins at or before a key; null as key means after all keys.
  private Map.@Nullable Entry<ByteString, KeyRange.Span> lastUpTo(@Nullable ByteString key) {
    return key == null ? intervals.lastEntry() : intervals.floorEntry(key);
  }

  /// The smallest interval that contains two intervals, which overlap or touch.
  private static KeyRange.Span union(KeyRange.Span left, KeyRange.Span right) {
    return new KeyRange.Span(
        KeyRange.isLess(left.from(), right.from()) ? left.from() : right.from(),
        reachesEnd(left, right.to()) ? left.to() : right.to());
  }

  private static boolean endsAfter(KeyRange.Span interval, ByteString key) {
    return interval.to() == null || KeyRange.isLess(key, interval.to());
  }

  private static boolean reaches(KeyRange.Span interval, ByteString key) {
    return interval.to() == null || !KeyRange.isLess(interval.to(), key);
  }

  private static boolean reachesEnd(KeyRange.Span interval, @Nullable ByteString end) {
    return interval.to() == null || (end != null && reaches(interval, end));
  }
}
