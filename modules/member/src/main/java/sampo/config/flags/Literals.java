package sampo.config.flags;

import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import sampo.config.LogSettings;
import sampo.util.text.Characters;

/// Checks the values that a member compares as they are, and that people write as patterns, with
/// quotes, or with another separator. Each check returns the end of a sentence about the value, or
/// null if there is nothing to say.
final class Literals {

  /// The characters of globs, regular expressions, templates and quotations.
  private static final Pattern SPECIAL =
      Pattern.compile("[*?\\[\\]{}()<>|^$\\\\\"'`]|\\.\\.\\.|\\.\\+|%$");

  /// The rest of another item of `--prefix-quota`. A prefix such as `/id=7/` has none.
  private static final Pattern SIZE =
      Pattern.compile("(?i)/\\s*:?=|=\\s*[\\d.]+\\s*([kmgt]i?b?\\b|b\\b|[:&+])|/:$");

  private static final Pattern HOST =
      Pattern.compile("[\\w.-]+|[\\p{XDigit}.]*(:[\\p{XDigit}.]*){2,}");

  /// As browsers send it: in lower case, and without a path or a default port.
  private static final Pattern ORIGIN =
      Pattern.compile(
          "\\*|null|(?!http://.*:80$|https://.*:443$)"
              + "[a-z][a-z0-9+.-]*://([a-z0-9_.-]+|\\[[0-9a-f:.]+])(:\\d+)?");

  private static final Pattern NO_FILE =
      Pattern.compile("std(out|err)|default|console|syslog|(systemd[/-]?)?(journald?)?|\\w+://.*");

  private Literals() {}

  static @Nullable String prefix(String prefix) {
    return isPlain(prefix)
        ? null
        : "matches only the keys that begin with exactly this text: list each prefix as an item of"
            + " its own, without wildcards or quotes";
  }

  /// Whether a prefix seems to contain a quota of its own.
  static boolean hasSize(String prefix) {
    return SIZE.matcher(prefix).find();
  }

  /// Checks the name of a user or a member, or a common name.
  static @Nullable String name(String name) {
    return isPlain(name)
        ? null
        : "matches only exactly this name: list each name as an item of its own, without wildcards"
            + " or quotes";
  }

  static @Nullable String host(String host) {
    return HOST.matcher(host).matches()
        ? null
        : "is compared as it is, and is no host name: list each name or address, without wildcards,"
            + " scheme or port, such as etcd.example.com";
  }

  static @Nullable String origin(String origin) {
    return ORIGIN.matcher(origin).matches()
        ? null
        : "matches no web page: list each origin in lower case, without wildcards, path or default"
            + " port, such as https://app.example.com,http://localhost:3000";
  }

  static @Nullable String logFile(String output) {
    if (LogSettings.STREAMS.contains(output)) {
      return null;
    }
    return NO_FILE.matcher(output.toLowerCase(Locale.ROOT)).matches()
            || output.matches("\\[.*|.*]|std(out|err)[ ;:].*")
            || !Characters.overlooked(output).isEmpty()
        ? "is taken for the name of a file: give stderr, stdout or paths, with only commas between"
            + " them"
        : null;
  }

  private static boolean isPlain(String text) {
    return !SPECIAL.matcher(text).find()
        && !text.contains(",")
        && !text.contains(";")
        && Characters.overlooked(text).isEmpty();
  }
}
