package sampo.config.flags;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import sampo.config.InvalidSettings;

/// The flags of etcd that Sampo does not support, with the reason for each. Most of them are
/// accepted and logged as having no effect. The others are refused, because a member that ignored
/// them would not do what its operator relies on.
public final class UnsupportedFlags {

  static final String V2_DEPRECATION = "v2-deprecation";

  /// The values that etcd accepts for `--v2-deprecation`.
  private static final Set<String> V2_DEPRECATIONS =
      Set.of("", "write-only", "write-only-drop-data", "gone");

  private static final Map<String, String> IGNORED = new LinkedHashMap<>();
  private static final Map<String, String> REFUSED = new LinkedHashMap<>();

  static {
    ignore("the journal is part of --data-dir", "wal-dir");
    ignore(
        "the store is LevelDB, which needs no defragmentation and has no such knobs",
        "backend-batch-interval",
        "backend-batch-limit",
        "backend-bbolt-freelist-type",
        "memory-mlock");
    ignore(
        "Skipping defragmentation, which the store does by itself",
        "bootstrap-defrag-threshold-megabytes");
    ignore(
        "the log is compacted after an amount of bytes (sampo.raft.store-sync-bytes)",
        "snapshot-count");
    ignore(
        "the log keeps an amount of bytes for slow followers (sampo.journal.keep-bytes)",
        "snapshot-catchup-entries");
    ignore(
        "the store is the only snapshot. In etcd, --max-snapshots is deprecated in 3.6 and will be"
            + " decommissioned in 3.8",
        "max-snapshots");
    ignore("the journal deletes its old files", "max-wals");
    ignore("the store removes compacted rows at its own pace", "compaction-batch-limit");
    ignore("the store removes compacted rows at its own pace", "compaction-sleep-interval");
    ignore(
        "the sockets of members are those of Pekko remoting",
        "socket-reuse-port",
        "socket-reuse-address",
        "raft-read-timeout",
        "raft-write-timeout");
    ignore("pre-vote is always on", "pre-vote");
    ignore("there is one logger", "logger");
    ignore("rotate files by logrotate or log to stderr", "enable-log-rotation");
    ignore("rotate files by logrotate or log to stderr", "log-rotation-config-json");
    ignore("profile with JDK Flight Recorder (jcmd PID JFR.start)", "enable-pprof");
    ignore(
        "nothing is sent to a collector",
        "enable-distributed-tracing",
        "distributed-tracing-address",
        "distributed-tracing-service-name",
        "distributed-tracing-instance-id",
        "distributed-tracing-sampling-rate");
    ignore("the JSON gateway opens no connection", "client-cert-file", "client-key-file");
    ignore(
        "a client or peer is accepted from every address; if the certificate of a peer is for"
            + " another one, a warning says so",
        "peer-skip-client-san-verification",
        "skip-client-san-verification");
    ignore(
        "there is no downgrade to wait for",
        "downgrade-check-time",
        "next-cluster-version-compatible");
    ignore(
        "it belongs to etcd's v2",
        "enable-v2",
        "enable-v2v3",
        "proxy-failure-wait",
        "proxy-refresh-interval",
        "proxy-dial-timeout",
        "proxy-write-timeout",
        "proxy-read-timeout",
        "discovery-fallback",
        "discovery-proxy");
    ignore(
        "there is no store of v2. In etcd, --v2-deprecation is deprecated and scheduled for removal"
            + " in v3.8. The default value is enforced, ignoring user input",
        V2_DEPRECATION);
    ignore(
        "it belongs to an etcd of long ago",
        "cluster-active-size",
        "cluster-remove-delay",
        "cluster-sync-interval",
        "config",
        "debug",
        "force",
        "log-output",
        "log-package-levels",
        "max-result-buffer",
        "max-retry-attempts",
        "peer-election-timeout",
        "peer-heartbeat-interval",
        "retry-interval",
        "snapshot",
        "v",
        "vv");
    refuse(
        "the members find each other by --initial-cluster",
        "discovery",
        "discovery-srv",
        "discovery-srv-name",
        "discovery-token",
        "discovery-endpoints",
        "discovery-dial-timeout",
        "discovery-request-timeout",
        "discovery-keepalive-time",
        "discovery-keepalive-timeout",
        "discovery-insecure-transport",
        "discovery-insecure-skip-tls-verify",
        "discovery-cert",
        "discovery-key",
        "discovery-cacert",
        "discovery-user",
        "discovery-password");
    refuse("there is no proxy; any member serves any request", "proxy");
  }

  private UnsupportedFlags() {}

  private static void ignore(String why, String... names) {
    for (String name : names) {
      IGNORED.put(name, why);
    }
  }

  private static void refuse(String why, String... names) {
    for (String name : names) {
      REFUSED.put(name, why);
    }
  }

  /// Adds these flags to a command.
  public static void addTo(CommandSpec command) {
    List<String> names = new ArrayList<>(IGNORED.keySet());
    names.addAll(REFUSED.keySet());
    for (String name : names) {
      command.addOption(
          OptionSpec.builder("--" + name)
              .type(String.class)
              .arity("0..1")
              .fallbackValue("true")
              .hidden(true)
              .build());
    }
  }

  /// One line for each of these flags that was given.
  ///
  /// @throws InvalidSettings if one of them is refused
  static List<String> notes(CommandSpec command) {
    Map<String, OptionSpec> options = command.optionsMap();
    REFUSED.forEach((name, why) -> {
      if (asks(value(options, name))) {
        throw new InvalidSettings("--%s is not supported: %s".formatted(name, why));
      }
    });
    String deprecation = value(options, V2_DEPRECATION);
    if (!V2_DEPRECATIONS.contains(deprecation)) {
      throw new InvalidSettings(
          "invalid value \"%1$s\" for flag -%2$s: invalid value \"%1$s\""
              .formatted(deprecation, V2_DEPRECATION));
    }
    List<String> notes = new ArrayList<>();
    IGNORED.forEach((name, why) -> {
      if (!value(options, name).isEmpty()) {
        notes.add("--%s has no effect: %s".formatted(name, why));
      }
    });
    return notes;
  }

  private static String value(Map<String, OptionSpec> options, String name) {
    OptionSpec option = options.get("--" + name);
    Object value = option == null ? null : option.getValue();
    return value == null ? "" : value.toString();
  }

  static boolean asks(String value) {
    return switch (value) {
      case "", "off" -> false;
      default -> !Boolean.FALSE.equals(GoSyntax.parseBoolean(value));
    };
  }
}
