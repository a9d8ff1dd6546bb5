package sampo.config.flags;

import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/// A map of keys in a configuration file. Each of its keys stands for a flag.
enum ConfigSection {
  /// The file itself.
  TOP("", ""),
  CLIENTS("client-transport-security", ""),
  PEERS("peer-transport-security", "peer-"),
  DISCOVERY("discovery-config", "discovery-"),
  SOCKETS("socket-options", "socket-");

  private final String key;
  private final String prefix;

  /// @param key of the map in the file
  /// @param prefix of the flags that its keys stand for
  ConfigSection(String key, String prefix) {
    this.key = key;
    this.prefix = prefix;
  }

  /// The flags of the keys that do not have the name of their flag behind the prefix.
  private Map<String, String> named() {
    return switch (this) {
      case TOP -> Map.of("experimental-snapshot-catch-up-entries", "snapshot-catchup-entries");
      case CLIENTS -> Map.of("allowed-hostname", "client-cert-allowed-hostname");
      case PEERS ->
          Map.of(
              "allowed-cn", "peer-cert-allowed-cn",
              "allowed-hostname", "peer-cert-allowed-hostname",
              "skip-client-san-verification", "peer-skip-client-san-verification",
              "client-crl-file", "peer-crl-file");
      case DISCOVERY, SOCKETS -> Map.of();
    };
  }

  /// The section with this key; null if the key is that of a setting.
  static @Nullable ConfigSection ofKey(String key) {
    return Arrays.stream(values())
        .filter(section -> section != TOP && section.key.equals(key))
        .findFirst()
        .orElse(null);
  }

  /// The flag that a key of this section stands for, whether there is such a flag or not.
  String flag(String name) {
    return named().getOrDefault(name, prefix + name);
  }

  /// ` in SECTION`, for messages; empty for the file itself.
  String where() {
    return key.isEmpty() ? "" : " in " + key;
  }

  /// The key that somebody probably meant, as the end of a message; empty if none is similar.
  String suggestion(String wrong, CommandSpec command) {
    if (keys(command).contains(wrong.replaceFirst("^" + prefix, ""))) {
      return "; did you mean \"%s\"?".formatted(wrong.substring(prefix.length()));
    }
    String bare = bare(wrong);
    for (ConfigSection section : inOrder()) {
      for (String known : section.keys(command)) {
        if (bare(known).equals(bare)) {
          return "; did you mean \"%s\"%s?".formatted(known, section.where());
        }
      }
    }
    return Typos.question(Typos.similar(wrong, keys(command)));
  }

  /// This section first.
  private Iterable<ConfigSection> inOrder() {
    return Arrays.stream(values()).sorted(Comparator.comparing(each -> each != this)).toList();
  }

  /// A key without what people add, leave out or take for something else.
  private static String bare(String key) {
    return key.replaceAll("[^a-z0-9]", "").replaceFirst("^(etcd)?(peer|client)?", "");
  }

  private TreeSet<String> keys(CommandSpec command) {
    var keys = new TreeSet<>(named().keySet());
    for (var option : command.options()) {
      String flag = option.longestName().substring(2);
      boolean isOfTls = flag.matches(".*(-file|client-cert-auth|auto-tls)");
      boolean isHere =
          switch (this) {
            case TOP -> !isOfTls;
            case CLIENTS -> isOfTls && !flag.startsWith("peer-");
            case PEERS, DISCOVERY, SOCKETS -> flag.startsWith(prefix);
          };
      if (isHere && !option.usageHelp() && !option.versionHelp()) {
        keys.add(flag.substring(prefix.length()));
      }
    }
    return keys;
  }
}
