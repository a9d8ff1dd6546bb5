package sampo.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The work of a scan grows with the number of keys, whatever they look like.
final class PageBoundsTest {

  private static final int LIMIT = 100;

  enum Shape {
    DECIMAL,
    BINARY,
    RANDOM,
    KUBERNETES,
    LONG_PREFIXES;

    ByteString key(int i, Random random) {
      return switch (this) {
        case DECIMAL -> ByteString.copyFromUtf8("key" + i);
        case BINARY ->
            ByteString.copyFrom(new byte[] {-1, (byte) (i >> 16), (byte) (i >> 8), (byte) i});
        case RANDOM -> ByteString.copyFromUtf8(Long.toHexString(random.nextLong()));
        case KUBERNETES ->
            ByteString.copyFromUtf8(
                "/registry/"
                    + List.of("events", "pods", "secrets").get(i % 3)
                    + ("/team-" + (int) Math.sqrt(random.nextInt(i + 1) / 10.0))
                    + ("/web-" + Long.toString(random.nextLong() >>> 1, 36)));
        case LONG_PREFIXES ->
            ByteString.copyFromUtf8("/" + (i / 1000) + "/long".repeat(10) + "/" + i);
      };
    }
  }

  @ParameterizedTest
  @EnumSource
  void eachKeyIsWalkedAFewTimes(Shape shape) {
    for (int size : new int[] {10_000, 100_000}) {
      var random = new Random(1);
      var keys =
          IntStream.range(0, size)
              .mapToObj(i -> shape.key(i, random))
              .sorted(ByteString.unsignedLexicographicalComparator())
              .toList();
      var bounds = new PageBounds(KeyRange.ZERO_BYTE);
      long walked = 0;
      long requests = 0;
      for (var from = KeyRange.ZERO_BYTE; index(keys, from) < size; requests++) {
        var end = bounds.endOfPage(from, LIMIT);
        boolean isLast = end.equals(KeyRange.ZERO_BYTE);
        assertThat(isLast || KeyRange.isLess(from, end)).isTrue();
        var range = keys.subList(index(keys, from), isLast ? size : index(keys, end));
        var page = range.subList(0, Math.min(LIMIT, range.size()));
        bounds.update(from, end, LIMIT, page, range.size());
        walked += range.size();
        from = isLast || range.size() > LIMIT ? page.getLast().concat(KeyRange.ZERO_BYTE) : end;
      }
      // Without bounds, each key would be walked 50 and 500 times.
      assertThat(walked).isLessThan(8L * size);
      assertThat(requests).isLessThan(10L * size / LIMIT);
    }
  }

  private static int index(List<ByteString> keys, ByteString key) {
    int found = Collections.binarySearch(keys, key, ByteString.unsignedLexicographicalComparator());
    return found < 0 ? -found - 1 : found;
  }
}
