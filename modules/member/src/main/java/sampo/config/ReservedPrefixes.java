package sampo.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The value of `--reserved-prefixes`, such as `/locks/,/services/`. `%XX` stands for a byte, as in
/// a URL, so that a prefix can have any character.
public final class ReservedPrefixes {

  private ReservedPrefixes() {}

  /// The prefixes in order. None is empty or inside another one.
  ///
  /// @throws InvalidSettings if an item is not understood
  static List<ByteString> parse(String text) {
    var all =
        Stream.of(text.split("[,\\n]"))
            .map(String::strip)
            .filter(item -> !item.isEmpty())
            .map(ReservedPrefixes::prefix)
            .distinct()
            .sorted(ByteString.unsignedLexicographicalComparator())
            .toList();
    return all.stream().filter(one -> all.stream().filter(one::startsWith).count() == 1).toList();
  }

  private static ByteString prefix(String item) {
    if (item.matches("(?s).*([*\"';\\s]|%(?!\\p{XDigit}{2})).*")) {
      throw new InvalidSettings(
          ("--reserved-prefixes: \"%s\" is wrong: list prefixes without quotes or wildcards, such"
                  + " as /locks/,/services/, and write a special character as in a URL, such as"
                  + " %%20 for a space")
              .formatted(item));
    }
    return ByteString.copyFromUtf8(URLDecoder.decode(item.replace("+", "%2B"), UTF_8));
  }

  /// The value of the flag for some prefixes.
  public static String format(List<ByteString> prefixes) {
    return prefixes.stream()
        .map(prefix -> URLEncoder.encode(prefix.toStringUtf8(), UTF_8))
        .map(item -> item.replace("%2F", "/").replace("+", "%20").replace("*", "%2A"))
        .collect(Collectors.joining(","));
  }
}
