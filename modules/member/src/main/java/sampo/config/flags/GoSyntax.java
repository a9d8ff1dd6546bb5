package sampo.config.flags;

import java.math.BigInteger;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.OptionSpec;
import sampo.config.Urls;

/// The values of flags as Go reads them (`strconv`), which etcd uses for command-line flags,
/// environment variables, feature gates and configuration files.
public final class GoSyntax {

  private static final Pattern INTEGER =
      Pattern.compile(
          "(?<sign>[+-]?)(?<base>0[bBoOxX]?_?)?(?<digits>\\p{XDigit}+(_\\p{XDigit}+)*)");

  private GoSyntax() {}

  /// Rewrites a value so that picocli reads it as Go does: booleans become `true` or `false`,
  /// integers become decimal, and lists lose their empty parts. Other values stay as they are, and
  /// so do malformed ones, which picocli refuses.
  public static String translate(OptionSpec option, String value) {
    var type = option.type();
    if (option.splitRegex().equals(",")) {
      return String.join(",", Urls.parts(value));
    }
    if (type.equals(boolean.class)) {
      var read = parseBoolean(value);
      return read == null ? value : read.toString();
    }
    return type.equals(int.class) || type.equals(long.class) ? decimal(value) : value;
  }

  /// The value of `strconv.ParseBool`; null if the text is no boolean.
  public static @Nullable Boolean parseBoolean(String text) {
    return switch (text) {
      case "1", "t", "T", "true", "TRUE", "True" -> true;
      case "0", "f", "F", "false", "FALSE", "False" -> false;
      default -> null;
    };
  }

  /// Reads an integer of Go, such as `1_000`, `0x10`, `0b11` or `0o17`.
  static String decimal(String text) {
    Matcher number = INTEGER.matcher(text);
    if (!number.matches()) {
      return text;
    }
    try {
      var digits = number.group("digits").replace("_", "");
      return number.group("sign").replace("+", "")
          + new BigInteger(digits, radix(number.group("base")));
    } catch (NumberFormatException malformed) {
      return text;
    }
  }

  private static int radix(@Nullable String prefix) {
    if (prefix == null) {
      return 10;
    }
    return switch (prefix.toLowerCase(Locale.ROOT).replace("_", "")) {
      case "0b" -> 2;
      case "0x" -> 16;
      default -> 8;
    };
  }
}
