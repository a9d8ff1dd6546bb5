package sampo.service.space;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import sampo.monitoring.insight.KeyPrefix;

/// Finds the prefixes that use up the reserve of a limit, by comparing two samples of the keys.
///
/// A prefix has run away if it is larger than the room that is left, and has grown within the
/// reserve by half of that room. So a single one stops at 90 % of the limit, and two at 92.5 %.
/// Size alone is no evidence: the largest prefix may be a steady one.
///
/// The search begins at the prefixes of [KeyPrefix], and names the longest ones that explain the
/// growth.
///
/// @param before the sample at the beginning of the reserve, or the first one of this process
/// @param known the previous result. Half of the evidence keeps a prefix in it, so it does not flap
record Runaways(Sample before, Sample now, Set<ByteString> known) {

  /// The fraction of a limit at which its reserve begins.
  static final double RESERVE = 0.85;

  /// A member that starts above this level has missed the growth. Less of it then suffices, or each
  /// restart would give away a third of the room.
  private static final double LATE = 0.89;

  /// In a store that is all but full, every prefix would be larger than the room.
  private static final double LEAST_ROOM = 0.03;

  /// The most keys by which two samples of the same prefix differ by rounding.
  private static final int NOISE = 2;

  /// The most keys of a tiny prefix in a sample. Rounding hides some growth of prefixes of just
  /// this size, and the more, the more of them fit into a sample.
  private static final int TINY = 5;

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
  }

  List<ByteString> find() {
    var all = new Keys(before.keys, now.keys);
    var usual = all.by(KeyPrefix::of);
    var found = new ArrayList<ByteString>();
    all.by(key -> kind(key, usual)).forEach((prefix, keys) -> search(prefix, keys, found));
    return found;
  }

  /// Prefixes that have an id as their last segment, such as `/jobs/1/` and `/jobs/2/`, count as
  /// their parent. They are tiny, or else new and too small to be a runaway.
  private ByteString kind(ByteString key, Map<ByteString, Keys> usual) {
    var prefix = KeyPrefix.of(key);
    var parent = child(ByteString.EMPTY, key);
    Keys keys = requireNonNull(usual.get(prefix));
    boolean isId =
        keys.before.isEmpty() ? keys.now.size() * now.step < LEAST_ROOM : keys.now.size() <= TINY;
    return isId && !parent.isEmpty() ? parent : prefix;
  }

  /// The prefix with the next segment of a key; empty if that is the last one.
  private static ByteString child(ByteString prefix, ByteString key) {
    for (int i = Math.max(1, prefix.size()); i < key.size(); i++) {
      if (key.byteAt(i) == '/') {
        return key.substring(0, i + 1);
      }
    }
    return ByteString.EMPTY;
  }

  /// Adds the runaways at or below a prefix, and returns the growth that they explain.
  private double search(ByteString prefix, Keys keys, List<ByteString> found) {
    double size = keys.now.size() * now.step;
    double room = Math.max(LEAST_ROOM, 1 - now.fill);
    if (prefix.isEmpty() || size < room / 2) {
      return 0;
    }
    var below = new ArrayList<ByteString>();
    double explained = 0;
    double fastest = 0;
    for (var child : keys.by(key -> child(prefix, key)).entrySet()) {
      fastest = Math.max(fastest, child.getKey().isEmpty() ? 0 : growth(child.getValue()));
      explained += search(child.getKey(), child.getValue(), below);
    }
    double growth = growth(keys);
    double least = known.contains(prefix) ? room / 2 : room;
    double allowed = Math.max(least / (before.fill < LATE ? 2 : 10), NOISE * now.step);
    // The child that grows most will be found by its own growth, which is not held against the
    // rest.
    if (size >= least && growth - Math.max(explained, fastest) > allowed) {
      found.add(prefix);
      return growth;
    }
    found.addAll(below);
    return explained;
  }

  private double growth(Keys keys) {
    return keys.now.size() * now.step - keys.before.size() * before.step;
  }
}
