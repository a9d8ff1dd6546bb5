package sampo.config.flags;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.OptionSpec;

/// The values of a configuration file, whose form depends on the flag that they are for. Text stays
/// as it stands in the file, whatever YAML takes it for: a date, a number, `yes`.
final class YamlValues {

  private YamlValues() {}

  /// Rewrites a value as it would stand on the command line.
  ///
  /// @param isQuoted whether the value has quotes in the file
  static @Nullable String translate(OptionSpec option, @Nullable String value, boolean isQuoted) {
    if (value == null) {
      return null;
    }
    var type = option.type();
    boolean isSwitch = type.equals(boolean.class) || (option.hidden() && !isQuoted);
    if (isSwitch) {
      return truth(value);
    } else if (type.equals(int.class) || type.equals(long.class)) {
      return whole(value);
    } else if (type.equals(Duration.class)) {
      String nanos = whole(GoSyntax.decimal(value));
      // Sampo's own keys take nanoseconds only if they are whole seconds: 168 is a mistake.
      String number = BackupFlags.needsUnit(option) ? "[+-]?\\d+0{9}" : "[+-]?\\d+";
      return nanos.matches(number) ? nanos + "ns" : value;
    }
    return value;
  }

  /// The words that YAML 1.1 has for booleans.
  private static String truth(String value) {
    return switch (value.toLowerCase(Locale.ROOT)) {
      case "y", "yes", "on", "true" -> "true";
      case "n", "no", "off", "false" -> "false";
      default -> value;
    };
  }

  /// Writes whole numbers such as `2e9` and `200.0` without exponent and fraction.
  private static String whole(String value) {
    if (!value.matches("[+-]?\\d[\\d_]*(\\.\\d*)?([eE][+-]?\\d{1,2})?")) {
      return value;
    }
    try {
      return value.matches("[+-]?[\\d_]+")
          ? value
          : new BigDecimal(value.replace("_", "")).toBigIntegerExact().toString();
    } catch (ArithmeticException fraction) {
      return value;
    }
  }
}
