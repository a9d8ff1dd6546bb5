package compatibility;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import process.fixture.MetricsDocument;
import sampo.cli.Commands;

/// The names that users write into their scripts and files, one a line: settings, commands,
/// options, environment variables and metrics.
final class Names {

  /// The settings of Sampo, and those of its parts for Pekko. `sampo.actor-system` has Pekko's own.
  private static final Pattern SETTING =
      Pattern.compile("sampo\\.(?!actor-system\\.).*|pekko\\..*\\.sampo\\..*");

  private static final Pattern VARIABLE = Pattern.compile("\\bSAMPO_[A-Z_]+\\b");

  /// A variable that the program reads, rather than names in a message.
  private static final Pattern LITERAL = Pattern.compile("(?<=\")SAMPO_[A-Z_]*[A-Z](?=\")");

  private Names() {}

  /// All names of this build.
  static SortedSet<String> ofThisBuild() throws IOException {
    var names = new TreeSet<String>();
    Stream.of("application.conf", "reference.conf", "sampo-client.conf", "sampo-pekko.conf")
        .flatMap(Names::settings)
        .forEach(name -> names.add("setting " + name));
    names.addAll(Commands.names());
    addVariables("ops", VARIABLE, names);
    addVariables("src/main/java", LITERAL, names);
    MetricsDocument.read().shown().forEach(metric -> names.add("metric " + metric));
    return names;
  }

  private static void addVariables(String directory, Pattern pattern, SortedSet<String> names)
      throws IOException {
    try (Stream<Path> files = Files.walk(Path.of(directory))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        pattern
            .matcher(Files.readString(file))
            .results()
            .map(MatchResult::group)
            .forEach(variable -> names.add("variable " + variable));
      }
    }
  }

  private static Stream<String> settings(String file) {
    var options = ConfigParseOptions.defaults().setAllowMissing(false);
    return ConfigFactory.parseResources(Names.class.getClassLoader(), file, options)
        .withFallback(ConfigFactory.defaultReference())
        .resolve()
        .entrySet()
        .stream()
        .map(Map.Entry::getKey)
        .filter(name -> SETTING.matcher(name).matches());
  }
}
