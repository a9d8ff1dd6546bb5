package sampo.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

/// Checks how `key` and `range_end` are interpreted, against etcd's convention.
class KeyRangeTest {

  private static ByteString bytes(int... values) {
    byte[] bytes = new byte[values.length];
    for (int i = 0; i < values.length; i++) {
      bytes[i] = (byte) values[i];
    }
    return ByteString.copyFrom(bytes);
  }

  @Test
  void withoutRangeEndItIsOneKey() {
    assertThat(KeyRange.of(bytes('a'), ByteString.EMPTY))
        .isEqualTo(new KeyRange.OneKey(bytes('a')));
  }

  @Test
  void rangeEndOfOneZeroByteMeansNoEnd() {
    assertThat(KeyRange.of(bytes('a'), bytes(0))).isEqualTo(new KeyRange.Span(bytes('a'), null));
  }

  @Test
  void theEndOfAPrefixFollowsAllItsKeys() {
    assertThat(KeyRange.endOfPrefix(bytes('a', '/'))).isEqualTo(bytes('a', '0'));
    assertThat(KeyRange.endOfPrefix(bytes('a', 0xff, 0xff))).isEqualTo(bytes('b'));
    assertThat(KeyRange.endOfPrefix(bytes(0xff))).isEqualTo(KeyRange.ZERO_BYTE);
    assertThat(KeyRange.endOfPrefix(ByteString.EMPTY)).isEqualTo(KeyRange.ZERO_BYTE);
  }

  @Test
  void otherRangeEndsAreExclusive() {
    assertThat(KeyRange.of(bytes('a'), bytes(0, 0)))
        .isEqualTo(new KeyRange.Span(bytes('a'), bytes(0, 0)));
    var range = new KeyRange.Span(bytes('a'), bytes('c'));
    assertThat(range.contains(bytes('b', 0xff))).isTrue();
    assertThat(range.contains(bytes('c'))).isFalse();
  }

  @Test
  void keysAreOrderedAsUnsignedBytes() {
    assertThat(new KeyRange.Span(bytes('a'), bytes(0xff)).contains(bytes(0x80))).isTrue();
  }

  @Test
  void aRangeThatEndsAtOrBeforeItsBeginIsEmpty() {
    assertThat(KeyRange.of(bytes('b'), bytes('a')).isEmpty()).isTrue();
    assertThat(KeyRange.of(bytes('b'), bytes('b')).isEmpty()).isTrue();
    assertThat(KeyRange.of(bytes('b'), bytes('b', 0)).isEmpty()).isFalse();
    assertThat(KeyRange.of(bytes('b'), bytes(0)).isEmpty()).isFalse();
    assertThat(KeyRange.of(bytes('b'), bytes()).isEmpty()).isFalse();
  }

  @Test
  void onlyWatchesReadAnEmptyKeyAsTheSmallestKey() {
    assertThat(KeyRange.ofWatch(bytes(), bytes())).isEqualTo(new KeyRange.OneKey(bytes(0)));
    assertThat(KeyRange.ofWatch(bytes(), bytes('b')))
        .isEqualTo(new KeyRange.Span(bytes(0), bytes('b')));
    assertThat(KeyRange.of(bytes(), bytes())).isEqualTo(new KeyRange.OneKey(bytes()));
  }
}
