package compatibility;

import build.Modules;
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
/// options, environment variables, metrics, artifacts, and what the Spring Boot starter offers.
final class Names {

  /// The settings of Sampo, and those of its parts for Pekko. `sampo.actor-system` has Pekko's own.
  private static final Pattern SETTING =
      Pattern.compile("sampo\\.(?!actor-system\\.).*|pekko\\..*\\.sampo\\..*");

  private static final String VARIABLE = "\\bSAMPO_[A-Z_]+\\b";

  /// A variable that the program reads, rather than names in a message.
  private static final String LITERAL = "(?<=\")SAMPO_[A-Z_]*[A-Z](?=\")";

  private static final String SPRING = "modules/spring/src/main/";

  private Names() {}

  /// All names of this build.
  static SortedSet<String> ofThisBuild() throws IOException {
    var names = new TreeSet<String>();
    Stream.of(
            "application.conf",
            "reference.conf",
            "sampo-client.conf",
            "sampo-pekko.conf",
            "sampo-cluster.conf")
        .flatMap(Names::settings)
        .forEach(name -> names.add("setting " + name));
    names.addAll(Commands.names());
    add("variable", "ops", VARIABLE, names);
    for (Path sources : Modules.MAIN_SOURCES) {
      add("variable", sources.toString(), LITERAL, names);
    }
    add("artifact", "modules/bom/pom.xml", "(?<=<artifactId>)sampo[a-z-]*", names);
    add("Java module", "modules/grpc/src/main", "(?m)(?<=^module )[a-z.]+", names);
    add("Spring property", SPRING + "resources", "(?<=\"name\": \")[a-z.-]+", names);
    add("Spring class", SPRING + "resources", "sampo\\.spring\\.\\w+AutoConfiguration", names);
    add("Spring bean", SPRING + "java", "(?m)(?<=^    )[A-Z]\\w+(?= sampo\\w+\\()", names);
    add("Spring meter", SPRING + "java", "(?<=\\.builder\\(\")sampo[a-z.]+", names);
    MetricsDocument.read().shown().forEach(metric -> names.add("metric " + metric));
    return names;
  }

  /// Adds what a regular expression finds in a file, or in the files below a directory.
  private static void add(String kind, String path, String regex, SortedSet<String> names)
      throws IOException {
    var pattern = Pattern.compile(regex);
    try (Stream<Path> files = Files.walk(Path.of(path))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        pattern
            .matcher(Files.readString(file))
            .results()
            .map(MatchResult::group)
            .forEach(name -> names.add(kind + " " + name));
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
