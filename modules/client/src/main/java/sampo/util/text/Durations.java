package sampo.util.text;

import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The one grammar of durations: that of Go's `time.ParseDuration` (`300ms`, `1.5h`, `2h45m`), with
/// the further units `d` for 24 hours and `w` for 7 days. Only `0` needs no unit.
public final class Durations {

  private static final Pattern TERM =
      Pattern.compile("(\\d+(?:\\.\\d*)?|\\.\\d+)(ns|us|µs|μs|ms|s|m|h|d|w)");

  private Durations() {}

  /// @return negative if the text begins with `-`
  /// @throws IllegalArgumentException if the text is no duration; the message is for the user
  public static Duration parse(String text) {
    String problem = text.matches("[+-]?[\\d.]+") ? "needs a unit, as in" : "is not a time such as";
    return tryParse(text)
        .orElseThrow(() ->
            new IllegalArgumentException("'%s' %s 30s, 1h30m, 7d or 2w".formatted(text, problem)));
  }

  /// Empty if the text is no duration, or exceeds the 292 years that Go can represent.
  public static Optional<Duration> tryParse(String text) {
    boolean negative = text.startsWith("-");
    String rest = negative || text.startsWith("+") ? text.substring(1) : text;
    if (rest.equals("0")) {
      return Optional.of(Duration.ZERO);
    }
    Matcher term = TERM.matcher(rest);
    double nanos = 0;
    int end = 0;
    while (term.find() && term.start() == end) {
      nanos += Double.parseDouble(term.group(1)) * nanos(term.group(2));
      end = term.end();
    }
    return rest.isEmpty() || end < rest.length() || nanos > Long.MAX_VALUE
        ? Optional.empty()
        : Optional.of(Duration.ofNanos(negative ? -Math.round(nanos) : Math.round(nanos)));
  }

  private static double nanos(String unit) {
    return switch (unit) {
      case "ns" -> 1;
      case "ms" -> 1e6;
      case "s" -> 1e9;
      case "m" -> 60e9;
      case "h" -> 3600e9;
      case "d" -> 24 * 3600e9;
      case "w" -> 7 * 24 * 3600e9;
      default -> 1e3;
    };
  }
}
