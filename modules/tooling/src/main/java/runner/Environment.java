package runner;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The variables that tests get of those of the user.
///
/// Commands download libraries, so they keep all that may lead to a proxy or a mirror. They lose
/// what would configure the programs under test. The JVMs of JUnit get only the variables of a
/// short list, with those of Maven, which builds the releases. `ops/test` sets the locale.
///
/// A plain `mvn test` does none of this: its tests have the user's `PATH` and variables.
final class Environment {

  private static final Pattern FOR_PROGRAMS_UNDER_TEST =
      Pattern.compile(
          "(ETCD|SAMPO_(?!(SETUP|JDK_API|MAVEN_URL)$)|KUBE|HELM_|RCLONE_|CONFIG_FORCE_).*"
              + "|SHELLCHECK_OPTS|NOTIFY_SOCKET|CDPATH|BASH_ENV|POSIXLY_CORRECT"
              + "|GOOS|GOARCH|NODE_ENV|PIP_USER|GIT_(DIR|INDEX_FILE|WORK_TREE)");

  /// Every JVM would take these options, and announce them on its standard error.
  private static final List<String> FOR_EVERY_JVM =
      List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

  private static final Pattern FOR_JUNIT =
      Pattern.compile(
          "PATH|HOME|USER|LOGNAME|LC_ALL|LANGUAGE|LOCPATH|TZ|JAVA(25)?_HOME|MAVEN_.*|XDG_DATA_HOME"
              + "|LD_LIBRARY_PATH|SAMPO_VERDICTS");

  private static final String WITHOUT_PROXY = "localhost,127.0.0.1,::1";

  private Environment() {}

  /// The variables of commands.
  static Map<String, String> forCommands(Map<String, String> user) {
    var variables = new TreeMap<>(user);
    variables.keySet().removeIf(FOR_PROGRAMS_UNDER_TEST.asMatchPredicate());
    FOR_EVERY_JVM.forEach(variables::remove);
    // They may name the proxy or the certificates that Maven needs.
    variables.put(
        "MAVEN_OPTS",
        joined(user, Stream.concat(FOR_EVERY_JVM.stream(), Stream.of("MAVEN_OPTS")), " "));
    String own = joined(user, Stream.of("no_proxy", "NO_PROXY"), ",");
    String hosts =
        own.equals("*") ? own : own.isEmpty() ? WITHOUT_PROXY : own + "," + WITHOUT_PROXY;
    variables.putAll(Map.of("no_proxy", hosts, "NO_PROXY", hosts, "TZ", "UTC"));
    return variables;
  }

  /// The choices of the user that the results of stages still depend on.
  static String variant(Map<String, String> user) {
    var variables = forCommands(user);
    var options = Stream.of("MAVEN_ARGS", "MAVEN_OPTS", "GOFLAGS").map(variables::get).toList();
    return options + System.getProperty("user.name") + Runtime.version();
  }

  /// The names of the variables that Surefire keeps from its JVMs.
  static List<String> hiddenFromJunit(Map<String, String> user) {
    return forCommands(user).keySet().stream()
        .filter(FOR_JUNIT.asMatchPredicate().negate())
        .toList();
  }

  private static String joined(Map<String, String> user, Stream<String> names, String separator) {
    return names
        .map(name -> user.getOrDefault(name, ""))
        .filter(value -> !value.isBlank())
        .distinct()
        .collect(Collectors.joining(separator));
  }
}
