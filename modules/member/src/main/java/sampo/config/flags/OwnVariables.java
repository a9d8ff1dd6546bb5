package sampo.config.flags;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;

/// Finds the environment variables that begin with `SAMPO_`, and that nothing reads.
final class OwnVariables {

  private static final String PREFIX = "SAMPO_";

  /// The variables of a member and of its launcher, except those of a recovery.
  private static final List<String> OF_MEMBER =
      List.of(
          "SAMPO_AOT",
          "SAMPO_HEAP",
          "SAMPO_JAVA_OPTS",
          "SAMPO_JVM_TUNING",
          "SAMPO_LOCAL_MEMBERS",
          "SAMPO_LOG",
          "SAMPO_RESET_ROOT_PASSWORD",
          "SAMPO_ROOT_PASSWORD",
          "SAMPO_ROOT_PASSWORD_FILE");

  /// The variables of commands and scripts, which a member inherits, and those that Kubernetes sets
  /// for a service whose name begins with `sampo`.
  private static final Pattern OF_OTHERS =
      Pattern.compile(
          "SAMPO_(AOT_OUTPUT|BACKUPS|BACKUP_IDENTITY|BENCH_\\w+|BOM|CALLED|CALLER_\\d*|CLIENTS"
              + "|CLIENT_CA_FILE|DATA|FLAGS|HEALTHY_WITHIN|HEALTH_\\w*|IMAGE|IMAGE_HOST|MAVEN_URL"
              + "|PEER_SECRET|SETUP|TLS|VERDICTS"
              + "|(\\w+_)?(PORT(_\\d+_(TCP|UDP|SCTP)\\w*)?|SERVICE_HOST|SERVICE_PORT\\w*))");

  /// The values of those variables that take any other for their default.
  private static final Map<String, List<String>> VALUES =
      Map.of(
          "SAMPO_JVM_TUNING", List.of("on", "off"),
          "SAMPO_LOG", List.of("trace", "debug", "info", "warn", "error", "off", "all"));

  private OwnVariables() {}

  /// One line for each such variable, without its value, which may be secret.
  ///
  /// @param ofRecovery the further variables that a member reads
  static List<String> notes(
      Map<String, String> variables, Stream<String> ofRecovery, CommandSpec command) {
    var known = new TreeSet<>(OF_MEMBER);
    ofRecovery.forEach(known::add);
    var notes = new ArrayList<String>();
    new TreeMap<>(variables)
        .forEach((name, value) -> {
          if (value.isBlank() || !name.toUpperCase(Locale.ROOT).startsWith(PREFIX)) {
            return;
          }
          var values = VALUES.get(name);
          if (!known.contains(name) && !OF_OTHERS.matcher(name).matches()) {
            notes.add(
                "environment variable %s has no effect%s"
                    .formatted(name, advice(name.toUpperCase(Locale.ROOT), known, command)));
          } else if (values != null && !values.contains(asRead(name, value))) {
            notes.add(
                "environment variable %s has no effect: its value is none of %s"
                    .formatted(name, String.join(", ", values)));
          }
        });
    return notes;
  }

  private static String asRead(String name, String value) {
    return name.equals("SAMPO_LOG") ? value.strip().toLowerCase(Locale.ROOT) : value;
  }

  private static String advice(String name, Set<String> known, CommandSpec command) {
    String flag = name.substring(PREFIX.length()).replace('_', '-').toLowerCase(Locale.ROOT);
    return command.findOption("--" + flag) != null
        ? ": give --%s, as a flag, as %s or in the configuration file"
            .formatted(flag, FlagNames.variable(flag))
        : Typos.question(Typos.similar(name, known));
  }
}
