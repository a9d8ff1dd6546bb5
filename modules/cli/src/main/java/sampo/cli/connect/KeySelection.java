package sampo.cli.connect;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import sampo.cli.text.RawText;
import sampo.etcd.KeyRange;

/// The keys of a command: one key, a half-open range, all keys with a prefix, or all keys from one
/// on.
public final class KeySelection {

  private static final int LAST_BYTE = 0xff;

  @Parameters(index = "0", paramLabel = "KEY", description = "The key, or the start of a range.")
  private ByteString key = ByteString.EMPTY;

  @Parameters(
      index = "1",
      paramLabel = "END",
      arity = "0..1",
      description = "The end of the range, exclusive.")
  private @Nullable ByteString end;

  @Option(names = "--prefix", description = "All keys that begin with KEY.")
  private boolean prefix;

  @Option(names = "--from-key", description = "KEY and all keys after it.")
  private boolean fromKey;

  /// The `key` and the `range_end` of a request.
  ///
  /// @param end is empty for a single key, and one NUL byte for all keys from `first` on
  public record Range(ByteString first, ByteString end) {}

  public static Range range(String key, @Nullable String end, boolean prefix, boolean fromKey) {
    return range(RawText.bytes(key), end == null ? null : RawText.bytes(end), prefix, fromKey);
  }

  public static Range range(
      ByteString key, @Nullable ByteString end, boolean prefix, boolean fromKey) {
    var first = key.isEmpty() && (prefix || fromKey) ? KeyRange.ZERO_BYTE : key;
    if (prefix) {
      return new Range(first, afterPrefix(key));
    }
    if (fromKey) {
      return new Range(first, KeyRange.ZERO_BYTE);
    }
    return new Range(first, end == null ? ByteString.EMPTY : end);
  }

  /// @throws IllegalArgumentException if the options describe more than one range
  public Range range() {
    if (prefix && fromKey) {
      throw new IllegalArgumentException(
          "--prefix and --from-key cannot be set at the same time, choose one");
    }
    if (end != null && (prefix || fromKey)) {
      throw new IllegalArgumentException(
          "too many arguments, only one KEY goes with --prefix or --from-key");
    }
    return range(key, end, prefix, fromKey);
  }

  /// The first key after all keys with the prefix.
  public static ByteString afterPrefix(ByteString prefix) {
    int last = prefix.size() - 1;
    while (last >= 0 && (prefix.byteAt(last) & LAST_BYTE) == LAST_BYTE) {
      last--;
    }
    if (last < 0) {
      return KeyRange.ZERO_BYTE;
    }
    byte[] next = prefix.substring(0, last + 1).toByteArray();
    next[last]++;
    return ByteString.copyFrom(next);
  }
}
