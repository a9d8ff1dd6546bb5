package sampo.config.flags;

import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import sampo.config.LogSettings;

/// The flags of the log.
final class LogFlags {

  @Option(
      names = "--log-level",
      paramLabel = "debug|info|warn|error",
      description = "Log level (default: info).")
  private @Nullable String level;

  @Option(
      names = "--log-format",
      paramLabel = "console|json",
      description = "Log format (default: console).")
  private @Nullable String format;

  @Option(
      names = "--log-outputs",
      paramLabel = "stderr|stdout|FILE[,...]",
      split = ",",
      description = "Log destinations (default: stderr).")
  private @Nullable List<String> outputs;

  /// Scripts leave a flag empty if they have no value for it.
  LogSettings settings() {
    return new LogSettings(
        level == null || level.isEmpty() ? null : LogSettings.Level.of(level),
        format == null || format.isEmpty() ? null : LogSettings.Format.of(format),
        outputs == null ? List.of() : outputs.stream().filter(one -> !one.isBlank()).toList());
  }
}
