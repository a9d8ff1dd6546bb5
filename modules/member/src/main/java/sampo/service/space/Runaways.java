package sampo.service.space;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import sampo.monitoring.insight.KeyPrefix;

/// Finds the prefixes that use up the reserve of a limit, by comparing two samples of the keys.
///
/// A prefix has run away if it is larger than the room that is left, and has grown within the
/// reserve by half of that room. So a single one stops at 90 % of the limit, and two at 92.5 %.
/// Size alone is no evidence: the largest prefix may be a steady one.
///
/// The search begins at the prefixes of [KeyPrefix], and names the longest ones that explain the
/// growth. They say where to look: [GrownPrefixes] decides which of their keys are rejected.
///
/// The store still reaches its limit if many existing prefixes grow alike, or if dozens run away at
/// once and fill it before each is seen to grow. It also does if the keys have no prefix, if each
/// has a new first segment, or if they go to more than 10,000 existing prefixes in turn.
///
/// @param before the sample at the beginning of the reserve, or the first one of this process
/// @param known the previous result. Half of the evidence keeps a prefix in it, so it does not flap
record Runaways(Sample before, Sample now, Set<ByteString> known) {

  /// The fraction of a limit at which its reserve begins.
  static final double RESERVE = 0.85;

  /// The length at which the keys of a sample are cut.
  static final int KEY_BYTES = 256;

  /// The most segments of a key that count as prefixes, which bounds the work for it.
  private static final int MAX_DEPTH = 8;

  /// From this fraction of the limit on, all prefixes that have doubled count together, whatever
  /// their parents are.
  private static final double FILL_TO_COUNT_TOGETHER = 0.925;

  /// A member that starts above this fraction of the limit has missed the growth. Less of it then
  /// suffices, or each restart would give away a third of the room.
  private static final double FILL_OF_LATE_STARTUP = 0.89;

  /// In a store that is all but full, every prefix would be larger than the room.
  private static final double MIN_ROOM_FRACTION = 0.03;

  /// The most keys by which two samples of the same prefix differ by rounding.
  private static final int ROUNDING_KEYS = 2;

  /// The most keys of a tiny prefix in a sample. Rounding hides some growth of prefixes of just
  /// this size, and the more, the more of them fit into a sample.
  private static final int MAX_KEYS_OF_TINY_PREFIX = 5;

  /// @param keys each stands for the fraction `step` of the limit
  /// @param fill the fraction of the limit that is in use, without history
  record Sample(List<ByteString> keys, double step, double fill) {}

  /// The keys of one prefix in both samples.
  private record Keys(List<ByteString> before, List<ByteString> now) {

    Keys() {
      this(new ArrayList<>(), new ArrayList<>());
    }

    Map<ByteString, Keys> by(UnaryOperator<ByteString> prefix) {
      var groups = new LinkedHashMap<ByteString, Keys>();
      now.forEach(key -> groups.computeIfAbsent(prefix.apply(key), _ -> new Keys()).now.add(key));
      for (var key : before) {
        groups.computeIfAbsent(prefix.apply(key), _ -> new Keys()).before.add(key);
      }
      return groups;
    }

    /// Rounding halves as many tiny prefixes as it doubles, so these cancel each other.
    boolean hasDoubledOrHalved() {
      return now.size() >= 2 * before.size() || before.size() >= 2 * now.size();
    }

    Keys only(Predicate<ByteString> kept) {
      return new Keys(before.stream().filter(kept).toList(), now.stream().filter(kept).toList());
    }

    Keys outside(List<ByteString> roots) {
      return only(key -> roots.stream().noneMatch(root -> covers(root, key)));
    }
  }

  /// The empty prefix stands for small runaways that have no other in common.
  List<ByteString> find() {
    var all = new Keys(before.keys, now.keys);
    var usual = all.by(KeyPrefix::of);
    var found = new ArrayList<ByteString>();
    all.by(key -> kind(key, usual)).forEach((prefix, keys) -> search(prefix, keys, found));
    // Once known, it stays beside the others, because its measurements would be lost.
    boolean isKnown = known.contains(ByteString.EMPTY);
    double ofDoubled =
        usual.entrySet().stream()
            .filter(one -> !one.getKey().isEmpty())
            .filter(one -> one.getValue().hasDoubledOrHalved())
            .mapToDouble(one -> growth(one.getValue().outside(isKnown ? List.of() : found)))
            .sum();
    if (now.fill >= (isKnown ? FILL_TO_COUNT_TOGETHER - MIN_ROOM_FRACTION : FILL_TO_COUNT_TOGETHER)
        && ofDoubled > allowed(isKnown)) {
      found.add(ByteString.EMPTY);
    }
    return found;
  }

  /// The prefixes whose own keys, outside of all longer prefixes, have grown.
  Set<ByteString> withGrownKeys() {
    var byPrefix =
        new Keys(before.keys, now.keys)
            .by(key -> prefixesOf(key).stream().reduce(ByteString.EMPTY, (_, longer) -> longer));
    byPrefix.values().removeIf(keys -> growth(keys) <= ROUNDING_KEYS * now.step);
    byPrefix.remove(ByteString.EMPTY);
    return byPrefix.keySet();
  }

  /// Whether a key belongs to a result of [#find]. The word `key` does not cover `keyboard`.
  static boolean covers(ByteString root, ByteString key) {
    return key.startsWith(root)
        && (root.isEmpty() || endsWith(root, '/') || KeyPrefix.of(key).equals(root));
  }

  private static boolean endsWith(ByteString prefix, char separator) {
    return !prefix.isEmpty() && prefix.byteAt(prefix.size() - 1) == separator;
  }

  /// Whether a prefix has one segment of a path, such as `/registry/`.
  static boolean isFirstSegment(ByteString prefix) {
    return endsWith(prefix, '/') && child(ByteString.EMPTY, prefix, '/').equals(prefix);
  }

  /// The prefixes of a key, the shortest first. They do not keep its request in memory.
  static List<ByteString> prefixesOf(ByteString key) {
    var head = ByteString.copyFrom(key.substring(0, Math.min(key.size(), KEY_BYTES)).toByteArray());
    var word = KeyPrefix.of(head);
    char separator = endsWith(word, ':') ? ':' : '/';
    var all = new ArrayList<ByteString>();
    var next = endsWith(word, '/') ? child(ByteString.EMPTY, head, '/') : word;
    for (; !next.isEmpty() && all.size() < MAX_DEPTH; next = child(next, head, separator)) {
      all.add(next);
    }
    return all;
  }

  /// Prefixes that have an id as their last segment, such as `/jobs/1/` and `/jobs/2/`, count as
  /// their parent. They are tiny, or else new and too small to be a runaway.
  private ByteString kind(ByteString key, Map<ByteString, Keys> usual) {
    var prefix = KeyPrefix.of(key);
    var parent = child(ByteString.EMPTY, key, '/');
    Keys keys = requireNonNull(usual.get(prefix));
    boolean isId =
        keys.before.isEmpty()
            ? keys.now.size() * now.step < MIN_ROOM_FRACTION
            : keys.now.size() <= MAX_KEYS_OF_TINY_PREFIX;
    return isId && !parent.isEmpty() ? parent : prefix;
  }

  /// The prefix with the next segment of a key; empty if that is the last one.
  private static ByteString child(ByteString prefix, ByteString key, char separator) {
    for (int i = Math.max(1, prefix.size()); i < key.size(); i++) {
      if (key.byteAt(i) == separator) {
        return key.substring(0, i + 1);
      }
    }
    return ByteString.EMPTY;
  }

  /// Adds the runaways at or below a prefix, and returns the growth that they explain.
  private double search(ByteString prefix, Keys keys, List<ByteString> found) {
    double size = keys.now.size() * now.step;
    if (prefix.isEmpty() || size < least(true)) {
      return 0;
    }
    var below = new ArrayList<ByteString>();
    double explained = 0;
    double fastest = 0;
    for (var child : keys.by(key -> child(prefix, key, '/')).entrySet()) {
      fastest = Math.max(fastest, child.getKey().isEmpty() ? 0 : growth(child.getValue()));
      explained += search(child.getKey(), child.getValue(), below);
    }
    double growth = growth(keys);
    boolean isKnown = known.contains(prefix);
    // The child that grows most will be found by its own growth, which is not held against the
    // rest.
    if (size >= least(isKnown) && growth - Math.max(explained, fastest) > allowed(isKnown)) {
      found.add(prefix);
      return growth;
    }
    found.addAll(below);
    return explained;
  }

  /// The least size of a runaway.
  private double least(boolean isKnown) {
    return Math.max(MIN_ROOM_FRACTION, 1 - now.fill) / (isKnown ? 2 : 1);
  }

  /// The most growth of a prefix that is no runaway.
  private double allowed(boolean isKnown) {
    return Math.max(
        least(isKnown) / (before.fill < FILL_OF_LATE_STARTUP ? 2 : 10), ROUNDING_KEYS * now.step);
  }

  private double growth(Keys keys) {
    return keys.now.size() * now.step - keys.before.size() * before.step;
  }
}
