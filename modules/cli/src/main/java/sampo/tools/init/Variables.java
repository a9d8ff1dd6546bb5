package sampo.tools.init;

import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import sampo.backup.destination.Location;
import sampo.config.InvalidSettings;

/// Environment variables, in the lines that a shell and systemd read alike.
public final class Variables {

  private static final Pattern LINE =
      Pattern.compile(
          "(?:export\\s+)?([A-Za-z_]\\w*)\\s*=\\s*"
              + "(?:'([^']*)'|\"([^'\"\\\\]*)\"|([^'\"\\\\\\s]*))(?:\\s+#.*)?");

  private Variables() {}

  /// No message has the value, which may be a secret.
  ///
  /// @throws InvalidSettings if the line sets no variable
  static Map.Entry<String, String> parse(String line) {
    var parts = LINE.matcher(line);
    if (!parts.matches()) {
      throw new InvalidSettings("expected NAME='VALUE', without a ' or a line break in the value");
    }
    return Map.entry(
        parts.group(1),
        Stream.of(parts.group(2), parts.group(3), parts.group(4))
            .filter(Objects::nonNull)
            .findFirst()
            .orElseThrow());
  }

  /// Whether a shell would replace something in the value of this line. systemd does not.
  static boolean looksExpanded(String line) {
    var parts = LINE.matcher(line);
    return parts.matches()
        && Stream.of(parts.group(3), parts.group(4))
            .anyMatch(value -> value != null && value.matches(".*(\\$[\\w{(]|`).*"));
  }

  /// @throws InvalidSettings if no line can have this variable
  static String line(String name, String value) {
    if (!name.matches("[A-Za-z_]\\w*") || !value.matches("[^'\\p{Cntrl}]*")) {
      throw new InvalidSettings(
          "--env is NAME or NAME=VALUE, without a ' or a line break in the value");
    }
    if (name.startsWith("ETCD_")) {
      throw new InvalidSettings(
          name
              + " has no effect beside a configuration file: put the setting into"
              + " admin/cluster.yml");
    }
    if (name.matches("AWS_ENDPOINT_URL(_S3)?") && !value.isBlank()) {
      try {
        var _ = Location.Bucket.endpoint(value.strip());
      } catch (IOException wrong) {
        throw new InvalidSettings(String.valueOf(wrong.getMessage()));
      }
    }
    return "%s='%s'\n".formatted(name, value);
  }

  /// A text as one word of a shell.
  public static String quoted(String text) {
    return text.matches("[\\w./@:,=+-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
  }
}
