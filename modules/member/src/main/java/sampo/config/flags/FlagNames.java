package sampo.config.flags;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.Stack;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import sampo.config.IntegritySettings.FeatureGate;

/// Translates the other spellings of a flag and its value to those that picocli knows.
///
/// - Go accepts one dash instead of two, and flags that are given more than once.
/// - Up to etcd 3.6 some flags had the prefix `experimental-`.
/// - Some of those have become feature gates.
public final class FlagNames implements IParameterPreprocessor {

  static final String GATES = "feature-gates";

  private static final String EXPERIMENTAL = "experimental-";

  /// The flags that have lost the prefix `experimental-` and are otherwise unchanged.
  private static final Set<String> RENAMED =
      Set.of(
          "backend-bbolt-freelist-type",
          "bootstrap-defrag-threshold-megabytes",
          "compact-hash-check-time",
          "compaction-batch-limit",
          "compaction-sleep-interval",
          "corrupt-check-time",
          "distributed-tracing-address",
          "distributed-tracing-instance-id",
          "distributed-tracing-sampling-rate",
          "distributed-tracing-service-name",
          "downgrade-check-time",
          "enable-distributed-tracing",
          "enable-v2v3",
          "max-learners",
          "memory-mlock",
          "peer-skip-client-san-verification",
          "snapshot-catchup-entries",
          "warning-apply-duration",
          "warning-unary-request-duration",
          "watch-progress-notify-interval");

  private static final Map<String, FeatureGate> BECAME_GATES =
      Map.of(
          "experimental-stop-grpc-service-on-defrag", FeatureGate.StopGRPCServiceOnDefrag,
          "experimental-initial-corrupt-check", FeatureGate.InitialCorruptCheck,
          "experimental-compact-hash-check-enabled", FeatureGate.CompactHashCheck,
          "experimental-enable-lease-checkpoint", FeatureGate.LeaseCheckpoint,
          "experimental-enable-lease-checkpoint-persist", FeatureGate.LeaseCheckpointPersist,
          "experimental-set-member-localaddr", FeatureGate.SetMemberLocalAddr,
          "experimental-txn-mode-write-with-shared-buffer",
              FeatureGate.TxnModeWriteWithSharedBuffer);

  /// A flag with its value.
  ///
  /// @param name without dashes
  /// @param value null if the flag has none
  record Flag(String name, @Nullable String value) {

    Flag with(OptionSpec option, @Nullable String text) {
      return new Flag(name, text == null ? null : GoSyntax.translate(option, text));
    }

    String asArgument() {
      return "--" + name + (value == null ? "" : "=" + value);
    }
  }

  /// Translates a flag to its present name.
  static Flag today(Flag written) {
    FeatureGate gate = BECAME_GATES.get(written.name);
    if (gate != null) {
      String value = written.value;
      return new Flag(GATES, gate + "=" + (value == null ? "true" : value));
    }
    String bare = written.name.replaceFirst("^" + EXPERIMENTAL, "");
    return RENAMED.contains(bare) ? new Flag(bare, written.value) : written;
  }

  /// The present name of a flag, then its earlier names.
  static Stream<String> namesOf(String flag) {
    Stream<String> earlier =
        flag.equals(GATES)
            ? BECAME_GATES.keySet().stream().sorted()
            : Stream.of(EXPERIMENTAL + flag).filter(_ -> RENAMED.contains(flag));
    return Stream.concat(Stream.of(flag), earlier);
  }

  /// The environment variable of a flag, such as `ETCD_DATA_DIR` for `data-dir`.
  static String variable(String flag) {
    return "ETCD_" + flag.replace('-', '_').toUpperCase(Locale.ROOT);
  }

  /// Writes each flag once, as `--name=value`. If it was given more than once, the last value
  /// counts, as in Go; feature gates and the quotas of prefixes add up.
  @Override
  public boolean preprocess(
      Stack<String> arguments, CommandSpec command, ArgSpec argument, Map<String, Object> info) {
    Map<String, Flag> flags = new LinkedHashMap<>();
    List<String> others = new ArrayList<>();
    while (!arguments.isEmpty()) {
      String written = arguments.pop();
      Flag flag = flag(written);
      OptionSpec option = flag == null ? null : command.findOption("--" + flag.name());
      if (flag == null || option == null) {
        others.add(written);
      } else {
        boolean valueFollows =
            flag.value() == null && !arguments.isEmpty() && takes(option, arguments.peek());
        String value = valueFollows ? arguments.pop() : flag.value();
        flags.merge(flag.name(), flag.with(option, value), FlagNames::later);
      }
    }
    arguments.addAll(others.reversed());
    List.copyOf(flags.values()).reversed().forEach(flag -> arguments.push(flag.asArgument()));
    return false;
  }

  /// Whether the word after a flag is its value. [UnsupportedFlags] have no types, so each of them
  /// takes a word that is no flag.
  private static boolean takes(OptionSpec option, String word) {
    return option.arity().min() > 0 || (!option.typeInfo().isBoolean() && !word.startsWith("-"));
  }

  /// The flag that an argument names, under its present name; null if it names none.
  private static @Nullable Flag flag(String argument) {
    if (!argument.startsWith("-")) {
      return null;
    }
    String bare = argument.substring(argument.startsWith("--") ? 2 : 1);
    int equals = bare.indexOf('=');
    String name = equals < 0 ? bare : bare.substring(0, equals);
    return today(new Flag(name, equals < 0 ? null : bare.substring(equals + 1)));
  }

  private static Flag later(Flag earlier, Flag later) {
    return Set.of(GATES, "prefix-quota", "reserved-prefixes").contains(later.name())
        ? new Flag(later.name(), earlier.value() + "," + later.value())
        : later;
  }

  /// Whether an empty variable or key reaches the flag, instead of counting as not set. An unfilled
  /// template must switch neither encryption nor authentication off.
  static boolean takesEmpty(String flag) {
    return BackupFlags.OF_ENCRYPTION.contains("--" + flag)
        || flag.equals("auth-root-password-file");
  }
}
