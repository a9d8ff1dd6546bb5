package sampo.config.flags;

import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import sampo.config.IntegritySettings;
import sampo.config.IntegritySettings.FeatureGate;
import sampo.config.InvalidSettings;

/// The flags that protect the data, and `--feature-gates`.
final class IntegrityFlags {

  @Option(
      names = "--feature-gates",
      paramLabel = "GATE=true|false[,...]",
      split = ",",
      description = "Features to enable or disable.")
  private @Nullable List<String> gates;

  @Option(
      names = "--corrupt-check-time",
      paramLabel = "TIME",
      defaultValue = "0s",
      converter = GoTime.class,
      description = "Interval of the corruption check across members; 0 disables it (default: 0).")
  private Duration corruptCheckTime = Duration.ZERO;

  @Option(
      names = "--compact-hash-check-time",
      paramLabel = "TIME",
      defaultValue = "1m",
      converter = GoTime.class,
      description = "Interval of the check of compaction hashes; 0 disables it (default: 1m).")
  private Duration compactHashCheckTime = Duration.ZERO;

  @Option(
      names = "--unsafe-no-fsync",
      arity = "0..1",
      fallbackValue = "true",
      defaultValue = "false",
      description =
          "Acknowledge writes without fsync. Only for tests: it can lose data (default: false).")
  private boolean unsafeNoFsync;

  IntegritySettings settings() {
    return new IntegritySettings(
        corruptCheckTime, compactHashCheckTime, switched(), !unsafeNoFsync);
  }

  private Map<FeatureGate, Boolean> switched() {
    Map<FeatureGate, Boolean> switched = new EnumMap<>(FeatureGate.class);
    for (String text : gates == null ? List.<String>of() : gates) {
      if (text.isBlank()) {
        continue;
      }
      int equals = text.indexOf('=');
      Boolean on = GoSyntax.parseBoolean(text.substring(equals + 1));
      if (equals < 1 || on == null) {
        throw new InvalidSettings("--feature-gates: expected GATE=true or false, not " + text);
      }
      FeatureGate gate = gate(text.substring(0, equals));
      Boolean before = switched.put(gate, on);
      if (before != null && !before.equals(on)) {
        throw new InvalidSettings("--feature-gates: " + gate + " is both on and off");
      }
    }
    return switched;
  }

  private static FeatureGate gate(String name) {
    try {
      return FeatureGate.valueOf(name);
    } catch (IllegalArgumentException unknown) {
      throw new InvalidSettings(
          "--feature-gates: no gate \"%s\"; there are %s"
              .formatted(name, List.of(FeatureGate.values())));
    }
  }
}
