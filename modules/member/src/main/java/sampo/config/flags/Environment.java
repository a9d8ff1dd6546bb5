package sampo.config.flags;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;
import sampo.config.InvalidSettings;
import sampo.config.flags.FlagNames.Flag;

/// Flags from environment variables: `ETCD_DATA_DIR` sets `--data-dir`, as in etcd. An empty
/// variable counts as not set, except for [FlagNames#takesEmpty].
///
/// The flags of a recovery also have a variable such as `SAMPO_CONTINUE_FROM`. It replaces etcd's
/// variable and the line of a configuration file, so that no file is edited during a disaster.
///
/// @param variables the environment
public record Environment(Map<String, String> variables) implements IDefaultValueProvider {

  private static final String CONFIG_FILE = "config-file";

  /// Variables of etcd that do not set a flag.
  private static final Set<String> NO_FLAGS = Set.of("ETCD_VERSION", "ETCD_UNSUPPORTED_ARCH");

  /// The variables of the container image, with the settings that they replace.
  private static final Map<String, String> OF_IMAGE =
      Map.of(
          "ETCD_ROOT_PASSWORD",
          "sampo.auth.root-password",
          "ETCD_ROOT_PASSWORD_FILE",
          "sampo.auth.root-password-file");

  private static final List<String> RECOVERY_FLAGS =
      List.of(
          "initial-cluster",
          "initial-cluster-state",
          "auto-restore",
          "continue-from",
          "initial-snapshot",
          "initial-snapshot-to",
          "initial-snapshot-timeline",
          "initial-snapshot-declared-at",
          "initial-snapshot-accept-loss",
          "initial-snapshot-identity");

  @Override
  public @Nullable String defaultValue(ArgSpec argument) {
    if (!(argument instanceof OptionSpec option) || option.usageHelp() || option.versionHelp()) {
      return null;
    }
    if (!flag(option).equals(CONFIG_FILE) && isSet(FlagNames.variable(CONFIG_FILE))) {
      return null;
    }
    var values = values(option);
    // Picocli expands variables in a default value unless their dollar signs are doubled.
    return values.isEmpty() ? null : String.join(",", values).replace("$", "$$");
  }

  /// Whether the member runs in the container image, however it was started there.
  public boolean isInImage() {
    return isSet("SAMPO_IMAGE");
  }

  /// The settings of `application.conf` from the variables of the image.
  public Map<String, String> imageSettings() {
    return OF_IMAGE.keySet().stream()
        .filter(name -> isInImage() && isSet(name))
        .collect(Collectors.toMap(OF_IMAGE::get, this::value));
  }

  /// A line for each variable that has an effect only in the container image.
  List<String> ofImages() {
    return OF_IMAGE.keySet().stream()
        .filter(name -> !isInImage() && isSet(name))
        .sorted()
        .map(name ->
            "%s enables authentication only in the container image: set %s instead"
                .formatted(name, name.replace("ETCD_", "SAMPO_")))
        .toList();
  }

  /// The host name of the container whose entry point has started the member; otherwise empty.
  String containerHost() {
    return value("SAMPO_IMAGE_HOST");
  }

  /// The `SAMPO_` variables of a recovery that are set, by flag.
  Map<String, FlagSource> overrides() {
    Map<String, FlagSource> overrides = new TreeMap<>();
    for (String flag : RECOVERY_FLAGS) {
      ownVariable(flag)
          .filter(this::isSet)
          .forEach(name -> overrides.put(flag, new FlagSource(name, value(name))));
    }
    return overrides;
  }

  /// A line for each flag of a recovery on a command line that has a configuration file.
  static List<String> hiddenByFile(ParseResult parsed) {
    return RECOVERY_FLAGS.stream()
        .filter(flag -> parsed.hasMatchedOption("--" + flag))
        .flatMap(flag ->
            ownVariable(flag)
                .map(name ->
                    "--%s has no effect beside --config-file: set %s instead"
                        .formatted(flag, name)))
        .toList();
  }

  /// A line with the other flags and variables that a configuration file makes void, if there are
  /// any.
  List<String> ignoredBesideFile(ParseResult parsed) {
    var flags =
        parsed.matchedOptionsSet().stream()
            .map(Environment::flag)
            .filter(flag -> !flag.equals(CONFIG_FILE) && !RECOVERY_FLAGS.contains(flag))
            .map(flag -> "--" + flag);
    var ofEtcd =
        parsed.commandSpec().options().stream()
            .filter(option -> !flag(option).equals(CONFIG_FILE))
            .flatMap(Environment::variablesOf)
            .filter(name -> name.startsWith("ETCD_") && isSet(name));
    String ignored = Stream.concat(flags, ofEtcd).sorted().collect(Collectors.joining(", "));
    return ignored.isEmpty()
        ? List.of()
        : List.of(
            "these have no effect beside --config-file, so set them in that file: " + ignored);
  }

  /// A line for each variable of Sampo that nothing reads.
  List<String> unread(CommandSpec command) {
    var ofRecovery = RECOVERY_FLAGS.stream().flatMap(Environment::ownVariable);
    return OwnVariables.notes(variables, ofRecovery, command);
  }

  private static Stream<String> ownVariable(String flag) {
    return RECOVERY_FLAGS.contains(flag)
        ? Stream.of(FlagNames.variable(flag).replace("ETCD_", "SAMPO_"))
        : Stream.of();
  }

  /// Checks that no flag is set both on the command line and in the environment.
  ///
  /// @throws InvalidSettings if one is
  void requireNoConflict(ParseResult commandLine) {
    for (OptionSpec option : commandLine.matchedOptionsSet()) {
      variablesOf(option)
          .filter(this::isSet)
          .findFirst()
          .ifPresent(variable -> {
            throw new InvalidSettings(
                "conflicting environment variable: %s is shadowed by --%s, unset one of them"
                    .formatted(variable, flag(option)));
          });
    }
  }

  /// The variables that begin with `ETCD_` but do not belong to a flag.
  List<String> unknown(CommandSpec command) {
    Set<String> known =
        command.options().stream().flatMap(Environment::variablesOf).collect(Collectors.toSet());
    return variables.keySet().stream()
        .filter(name -> name.startsWith("ETCD_") && isSet(name))
        .filter(name -> !known.contains(name) && !NO_FLAGS.contains(name))
        .filter(name -> !(isInImage() && OF_IMAGE.containsKey(name)))
        .filter(name -> !(isInImage() && ClusterRequests.OF_RESTORE.contains(name)))
        .sorted()
        .toList();
  }

  /// Adds to an error about flags which variables have set them.
  public String explain(String message) {
    return isSet(FlagNames.variable(CONFIG_FILE))
        ? message
        : FlagSource.explain(message, this::source);
  }

  /// One line for each variable whose value is taken as it is, but probably not what was meant.
  List<String> overlooked(CommandSpec command) {
    return command.options().stream()
        .map(option -> FlagSource.note(option, source(flag(option))))
        .filter(Objects::nonNull)
        .toList();
  }

  private @Nullable FlagSource source(String flag) {
    return variablesOf(flag)
        .filter(this::isSet)
        .findFirst()
        .map(variable -> new FlagSource(variable, value(variable)))
        .orElse(null);
  }

  private List<String> values(OptionSpec option) {
    FlagSource source = RECOVERY_FLAGS.contains(flag(option)) ? source(flag(option)) : null;
    if (source != null) {
      return List.of(GoSyntax.translate(option, source.value()));
    }
    List<String> values = new ArrayList<>();
    FlagNames.namesOf(flag(option))
        .forEach(name -> {
          String value = variables.get(FlagNames.variable(name));
          if (value != null && (!value.isEmpty() || FlagNames.takesEmpty(name))) {
            var today = FlagNames.today(new Flag(name, value)).value();
            values.add(GoSyntax.translate(option, String.valueOf(today)));
          }
        });
    return List.copyOf(values);
  }

  boolean isSet(String variable) {
    return !value(variable).isEmpty();
  }

  /// As in etcd, its variables keep their white space.
  String value(String variable) {
    String value = variables.getOrDefault(variable, "");
    return variable.startsWith("SAMPO_") ? value.strip() : value;
  }

  private static Stream<String> variablesOf(OptionSpec option) {
    return option.usageHelp() || option.versionHelp() ? Stream.of() : variablesOf(flag(option));
  }

  private static Stream<String> variablesOf(String flag) {
    return Stream.concat(ownVariable(flag), FlagNames.namesOf(flag).map(FlagNames::variable));
  }

  /// Without the values, which may be secret. Picocli asks for this text for each flag.
  @Override
  public String toString() {
    return "the environment";
  }

  private static String flag(OptionSpec option) {
    return option.longestName().substring(2);
  }
}
