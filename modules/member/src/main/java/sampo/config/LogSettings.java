package sampo.config;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The settings of the log. For a null or empty value the configuration of logback applies.
///
/// @param level the level of Sampo's own packages (`--log-level`)
/// @param format the format of a line (`--log-format`)
/// @param outputs `stderr`, `stdout` or files (`--log-outputs`)
public record LogSettings(@Nullable Level level, @Nullable Format format, List<String> outputs) {

  /// The outputs that are no files. All but the first mean stderr.
  public static final List<String> STREAMS =
      List.of("stdout", "stderr", "default", "systemd/journal");

  /// The values of `--log-level`. etcd's `panic` and `fatal` mean `ERROR`.
  public enum Level {
    DEBUG,
    INFO,
    WARN,
    ERROR;

    /// @throws InvalidSettings if the flag is not a level of etcd
    public static Level of(String flag) {
      return switch (flag.toLowerCase(Locale.ROOT)) {
        case "debug" -> DEBUG;
        case "info" -> INFO;
        case "warn", "warning" -> WARN;
        case "error", "dpanic", "panic", "fatal" -> ERROR;
        default ->
            throw new InvalidSettings(
                "--log-level is debug, info, warn, error, panic or fatal, not \"%s\""
                    .formatted(flag));
      };
    }
  }

  /// The values of `--log-format`.
  public enum Format {
    CONSOLE,
    JSON;

    /// @throws InvalidSettings if the flag is neither `console` nor `json`
    public static Format of(String flag) {
      return switch (flag) {
        case "console" -> CONSOLE;
        case "json" -> JSON;
        default ->
            throw new InvalidSettings("--log-format is json or console, not \"" + flag + "\"");
      };
    }
  }

  public LogSettings {
    outputs = List.copyOf(outputs);
  }

  /// Whether none of the flags was given.
  public boolean isSilent() {
    return level == null && format == null && outputs.isEmpty();
  }
}
