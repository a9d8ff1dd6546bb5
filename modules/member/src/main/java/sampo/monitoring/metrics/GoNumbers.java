package sampo.monitoring.metrics;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Writes the numbers in Prometheus' text format as Go does (`strconv.FormatFloat` with `g`), so
/// that a text search for `le="1"` or for a value finds the same line as in etcd's metrics.
final class GoNumbers {

  /// A bucket's upper bound, or the value at the end of a line.
  private static final Pattern NUMBER =
      Pattern.compile("(?<=le=\")[0-9.E-]+(?=\"})|(?<= )[0-9.E-]+$");

  /// A number with more digits before its decimal point is written with an exponent.
  private static final int MAX_EXPONENT = 5;

  private static final int MIN_EXPONENT = -4;

  private GoNumbers() {}

  /// Rewrites the numbers of one line. Comments stay as they are.
  static String rewrite(String line) {
    return line.startsWith("#")
        ? line
        : NUMBER.matcher(line).replaceAll(number -> Matcher.quoteReplacement(of(number.group())));
  }

  private static String of(String number) {
    var value = new BigDecimal(number);
    if (value.signum() == 0) {
      return "0";
    }
    var shortest = value.stripTrailingZeros();
    int exponent = shortest.precision() - shortest.scale() - 1;
    if (exponent >= MIN_EXPONENT && exponent <= MAX_EXPONENT) {
      return shortest.toPlainString();
    }
    var digits = shortest.unscaledValue().abs().toString();
    return (value.signum() < 0 ? "-" : "")
        + digits.charAt(0)
        + (digits.length() > 1 ? "." + digits.substring(1) : "")
        + String.format(Locale.ROOT, "e%s%02d", exponent < 0 ? "-" : "+", Math.abs(exponent));
  }
}
