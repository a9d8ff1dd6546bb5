package sampo.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.TreeSet;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

/// Checks a set of ranges against models that look at one key at a time.
class KeyRangesTest {

  record Range(String key, String end) {}

  private static KeyRanges of(String... keysAndEnds) {
    var ranges = new KeyRanges();
    for (int i = 0; i < keysAndEnds.length; i += 2) {
      ranges.add(KeyRange.of(bytes(keysAndEnds[i]), bytes(keysAndEnds[i + 1])));
    }
    return ranges;
  }

  private static boolean containsAll(KeyRanges ranges, String key, String end) {
    return ranges.containsAll(KeyRange.of(bytes(key), bytes(end)));
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  @Test
  void aKeyIsNotAPrefix() {
    var one = of("a", "");
    assertThat(containsAll(one, "a", "")).isTrue();
    assertThat(containsAll(one, "a\0", "")).isFalse();
    assertThat(containsAll(one, "a", "b")).isFalse();
    assertThat(containsAll(one, "a", "a\0")).isTrue();
  }

  @Test
  void rangesThatTouchAreMerged() {
    assertThat(containsAll(of("m", "z", "a", "m"), "b", "y")).isTrue();
    assertThat(containsAll(of("a", "m", "m\0", "z"), "b", "y")).isFalse();
    assertThat(containsAll(of("a", "m", "m\0", "z", "m", ""), "b", "y")).isTrue();
    assertThat(containsAll(of("a", "z", "b", "c"), "b", "y")).isTrue();
  }

  @Test
  void aRangeWithoutEndIsInASetWithoutEndOnly() {
    assertThat(containsAll(of("a", "zzz"), "b", "\0")).isFalse();
    assertThat(containsAll(of("a", "c", "b", "\0"), "a", "\0")).isTrue();
    assertThat(containsAll(of("b", "\0"), "a", "\0")).isFalse();
    assertThat(containsAll(of("b", "\0"), "x", "y")).isTrue();
  }

  @Test
  void anEmptySetContainsNoRange() {
    assertThat(containsAll(of(), "a", "")).isFalse();
    assertThat(containsAll(of("a", "b"), "b", "")).isFalse();
  }

  /// Holds for all ranges over a small set of keys.
  @Property
  void aRangeIsInTheSetExactlyWhenEachOfItsKeysIs(
      @ForAll("ranges") List<Range> granted, @ForAll("range") Range wanted) {
    var ranges = new KeyRanges();
    var keys = new TreeSet<String>();
    for (var range : granted) {
      ranges.add(KeyRange.of(bytes(range.key), bytes(range.end)));
      keys.addAll(keysOf(range));
    }
    assertThat(containsAll(ranges, wanted.key, wanted.end))
        .isEqualTo(keys.containsAll(keysOf(wanted)));
  }

  /// The keys of a range, out of a sample that has at least one key on each side of every bound:
  /// each letter, two keys directly after it, and a key after all bounds.
  private static List<String> keysOf(Range range) {
    return "abcdef~"
        .chars()
        .mapToObj(Character::toString)
        .flatMap(letter -> List.of(letter, letter + "\0", letter + "\0x").stream())
        .filter(key -> isIn(range, key))
        .toList();
  }

  private static boolean isIn(Range range, String key) {
    return switch (range.end) {
      case "" -> key.equals(range.key);
      case "\0" -> key.compareTo(range.key) >= 0;
      default -> key.compareTo(range.key) >= 0 && key.compareTo(range.end) < 0;
    };
  }

  /// Compares the set with a list of ranges that is searched from begin to end. Some ranges are
  /// empty, since they end before they begin, and some have no end.
  @Property
  void aKeyIsInTheSetExactlyWhenARangeContainsIt(
      @ForAll @Size(max = 12) List<@Size(2) List<@IntRange(max = 255) Integer>> bounds,
      @ForAll @IntRange(max = 12) int split) {
    var ranges = new KeyRanges();
    var later = new KeyRanges();
    for (int i = 0; i < bounds.size(); i++) {
      (i < split ? ranges : later)
          .add(KeyRange.of(key(bounds.get(i).getFirst()), key(bounds.get(i).getLast())));
    }
    ranges.addAll(later);
    for (int probe = 0; probe < 256; probe++) {
      int at = probe;
      boolean expected =
          bounds.stream()
              .anyMatch(bound ->
                  bound.getFirst() <= at && (at < bound.getLast() || bound.getLast() == 0));
      assertThat(ranges.contains(key(at))).as("key %d", at).isEqualTo(expected);
    }
  }

  private static ByteString key(int value) {
    return ByteString.copyFrom(new byte[] {(byte) value});
  }

  @Provide
  static Arbitrary<Range> range() {
    var keys = Arbitraries.of("a", "b", "c", "d", "e");
    var ends = Arbitraries.of("", "\0", "b", "c", "d", "e", "f");
    return Combinators.combine(keys, ends)
        .as(Range::new)
        .filter(range ->
            range.end.isEmpty() || range.end.equals("\0") || range.key.compareTo(range.end) < 0);
  }

  @Provide
  static Arbitrary<List<Range>> ranges() {
    return range().list().ofMaxSize(4);
  }
}
