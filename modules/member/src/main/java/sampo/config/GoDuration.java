package sampo.config;

import java.time.Duration;
import sampo.util.text.Durations;

/// Parses the durations of etcd's flags: [Durations] without days and weeks, which etcd rejects.
public final class GoDuration {

  private GoDuration() {}

  /// @throws InvalidSettings if the text does not have the format of Go's `time.ParseDuration`
  public static Duration parse(String text) {
    return Durations.tryParse(text)
        .filter(_ -> !text.contains("d") && !text.contains("w"))
        .orElseThrow(() ->
            new InvalidSettings("'%s' is not a time such as 300ms, 5s or 1h30m".formatted(text)));
  }
}
