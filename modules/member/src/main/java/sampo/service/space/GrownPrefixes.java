package sampo.service.space;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/// Decides which new keys below one result of [Runaways] are rejected. That result says where the
/// store has grown, but may also cover prefixes that have not. Not thread-safe.
///
/// Growth is measured exactly: from shortly before the runaway was found, or else from the first
/// request for a new key. A key is rejected only if there is evidence against each of its prefixes:
///
/// 1. The prefix has grown by [#MIN_GROWTH_FRACTION].
/// 2. Or several prefixes of its depth have done so together, and it has a fair share in that.
/// 3. Or it had no keys, and several such prefixes have done so, as with `/jobs/ID/state`.
///
/// So a prefix that has keys and has not grown is never rejected, whatever its neighbours do.
///
/// By the third rule, a runaway that puts its Pods into ever new namespaces of Kubernetes also
/// stops the first Pod of any other namespace.
final class GrownPrefixes {

  /// The fraction of a limit from which growth counts.
  private static final double MIN_GROWTH_FRACTION = 0.0025;

  /// The fewest prefixes whose growth counts together. Fewer are stopped one by one.
  private static final int MIN_PREFIXES_OF_GROUP = 6;

  /// So many prefixes that grow are evidence, however small they are.
  private static final int PREFIXES_OF_ANY_SIZE = 1000;

  /// Bounds the memory. Other prefixes have no evidence against them.
  private static final int MAX_MEASURED = 10 * PREFIXES_OF_ANY_SIZE;

  /// Bounds the findings and the labels of metrics.
  private static final int MAX_NAMES = 50;

  /// The current sizes of prefixes.
  ///
  /// @param unit the fraction of the limit that a size of 1 takes
  record Sizes(ToLongFunction<ByteString> below, double unit) {}

  /// Prefixes that are compared with each other.
  ///
  /// @param depth the number of segments below [#root]
  private record Kind(int depth, boolean wasEmpty) {}

  /// A prefix when its measurement began.
  private record Start(Kind kind, ByteString parent, long size) {}

  private final ByteString root;
  private final Map<ByteString, Start> measured = new LinkedHashMap<>();

  /// The kinds whose prefixes have grown together, each with the least growth that has a share.
  private final Map<Kind, Long> shares = new HashMap<>();

  /// The prefixes that had grown at the last review, by their parents.
  private final Map<ByteString, List<ByteString>> children = new HashMap<>();

  private Set<ByteString> withOwnKeys = Set.of();
  private List<ByteString> names = List.of();
  private int unreviewed;

  /// @param root a result of [Runaways#find]
  /// @param earlier the sizes of some prefixes, with all of their parents
  GrownPrefixes(ByteString root, Map<ByteString, Long> earlier) {
    this.root = root;
    earlier.forEach((prefix, size) -> {
      var path = below(prefix);
      if (Runaways.covers(root, prefix) && !path.isEmpty()) {
        var parent = path.size() == 1 ? root : path.get(path.size() - 2);
        measured.put(prefix, new Start(new Kind(path.size(), false), parent, size));
      }
    });
  }

  private List<ByteString> below(ByteString key) {
    return Runaways.prefixesOf(key).stream().filter(one -> one.size() > root.size()).toList();
  }

  /// The prefixes that reports name: the longest ones that cover the rejected keys.
  List<ByteString> names() {
    return names;
  }

  /// Whether a key that does not exist may not be created. Begins to measure its prefixes.
  boolean rejects(ByteString key, Sizes sizes) {
    if (!Runaways.covers(root, key)) {
      return false;
    }
    if (unreviewed > measured.size() / 10) {
      review(withOwnKeys, sizes);
    }
    var last = root;
    boolean hasEvidence = true;
    int depth = 0;
    for (var prefix : below(key)) {
      long size = sizes.below.applyAsLong(prefix);
      var start = startOf(prefix, new Start(new Kind(++depth, size == 0), last, size));
      hasEvidence &= hasGrown(start, size, sizes);
      if (hasEvidence && !children.getOrDefault(last, List.of()).contains(prefix) && size > 0) {
        unreviewed++; // so that it gets its name
      }
      if (size == 0 || (hasEvidence && start.kind.wasEmpty)) {
        return hasEvidence;
      }
      last = prefix;
    }
    // The key is in none of the children, which may explain the growth.
    return hasEvidence
        && (withOwnKeys.contains(last) || (depth > 0 && !children.containsKey(last)));
  }

  private Start startOf(ByteString prefix, Start now) {
    var start = measured.get(prefix);
    if (start != null) {
      return start;
    }
    unreviewed++;
    if (measured.size() < MAX_MEASURED) {
      measured.put(prefix, now);
    }
    return now;
  }

  private boolean hasGrown(Start start, long size, Sizes sizes) {
    Long share = shares.get(start.kind);
    return (size - start.size) * sizes.unit >= MIN_GROWTH_FRACTION
        || (share != null && (start.kind.wasEmpty || size - start.size >= share));
  }

  /// Compares the measured prefixes again.
  ///
  /// @param ownKeys as [Runaways#withGrownKeys]
  void review(Set<ByteString> ownKeys, Sizes sizes) {
    withOwnKeys = ownKeys;
    unreviewed = 0;
    var grown = new LinkedHashMap<ByteString, Start>();
    var growths = new HashMap<Kind, List<Long>>();
    measured.forEach((prefix, start) -> {
      long growth = sizes.below.applyAsLong(prefix) - start.size;
      if (growth > 0) {
        grown.put(prefix, start);
        growths.computeIfAbsent(start.kind, _ -> new ArrayList<>()).add(growth);
      }
    });
    if (measured.size() > MAX_MEASURED - PREFIXES_OF_ANY_SIZE) {
      measured.keySet().retainAll(grown.keySet());
    }
    shares.clear();
    growths.forEach((kind, ofKind) -> compare(kind, ofKind, sizes));
    children.clear();
    grown.forEach((prefix, start) -> {
      if (hasGrown(start, sizes.below.applyAsLong(prefix), sizes)) {
        children.computeIfAbsent(start.parent, _ -> new ArrayList<>()).add(prefix);
      }
    });
    names = names(root, 0).filter(name -> !name.isEmpty()).limit(MAX_NAMES).toList();
  }

  private void compare(Kind kind, List<Long> growths, Sizes sizes) {
    long sum = growths.stream().mapToLong(one -> one).sum();
    long share = Math.ceilDiv(sum, 2L * growths.size());
    long count = growths.stream().filter(growth -> growth >= share).count();
    // Prefixes without a parent have nothing in common with the next one.
    boolean hasParent = !(root.isEmpty() && kind.equals(new Kind(1, true)));
    if (hasParent
        && (growths.size() >= PREFIXES_OF_ANY_SIZE
            || (count >= MIN_PREFIXES_OF_GROUP && sum * sizes.unit >= MIN_GROWTH_FRACTION))) {
      shares.put(kind, share);
    }
  }

  /// An operator deletes what is named. So a prefix such as `/registry/`, whose children are kinds
  /// of keys ([sampo.monitoring.insight.KeyPrefix]), is named only if these do not explain its
  /// growth.
  private Stream<ByteString> names(ByteString prefix, int depth) {
    var grown = children.getOrDefault(prefix, List.of());
    boolean hasKinds = prefix.isEmpty() || Runaways.isFirstSegment(prefix);
    boolean isItself =
        grown.isEmpty()
            || withOwnKeys.contains(prefix)
            || (shares.containsKey(new Kind(depth + 1, true))
                && grown.stream()
                    .map(measured::get)
                    .anyMatch(one -> one != null && one.kind.wasEmpty))
            || (hasKinds ? depth == 0 && grown.size() > MAX_NAMES : depth == 0 || grown.size() > 1);
    return isItself && !prefix.isEmpty()
        ? Stream.of(prefix)
        : grown.stream().flatMap(child -> names(child, depth + 1));
  }
}
