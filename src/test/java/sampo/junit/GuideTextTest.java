package sampo.junit;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The examples of the guides for applications: those in Java are sources of tests, and the
/// settings exist.
final class GuideTextTest {

  private static final List<String> GUIDES =
      List.of(
          "java.md",
          "coordination.md",
          "spring.md",
          "testing.md",
          "pekko.md",
          "actors.md",
          "pekko-cluster.md");
  private static final Path SOURCES = Path.of("src/test/java/sampo/junit");

  private static List<String> examples(String language) throws IOException {
    var guides = new StringBuilder();
    for (String guide : GUIDES) {
      guides.append(Files.readString(Path.of("docs", "guides", guide)));
    }
    return Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL)
        .matcher(guides)
        .results()
        .map(example -> example.group(1))
        .toList();
  }

  /// The text without white space, which the formatter changes.
  private static String tokens(String text) {
    return text.replaceAll("\\s", "");
  }

  @Test
  void theDocumentHasTheExamplesOfTheTests() throws IOException {
    var sources = new StringBuilder();
    for (String name :
        List.of(
            "PekkoDocumentTest.java",
            "CartsTest.java",
            "TestClusterTest.java",
            "../client/CoordinationGuideTest.java",
            "ActorsGuideTest.java")) {
      sources.append(tokens(Files.readString(SOURCES.resolve(name))));
    }
    for (String name :
        List.of("main/java/sample/Catalog.java", "test/java/sample/ShopTestBase.java")) {
      sources.append(tokens(Files.readString(Path.of("samples/spring/src", name))));
    }
    assertThat(examples("java")).hasSize(26);
    for (String example : examples("java")) {
      for (String part : example.split("\n\n(?=\\S)", -1)) {
        assertThat(sources).contains(tokens(part.replace("\"10.0.0.1:2379\"", "endpoint")));
      }
    }
  }

  static Stream<String> settings() throws IOException {
    return examples("hocon").stream();
  }

  /// A misspelled setting would have no effect. Exempt are settings without a default, and those of
  /// modules that only the application has.
  @ParameterizedTest
  @MethodSource("settings")
  void theSettingsOfTheExamplesExist(String example) {
    var known = ConfigFactory.load();
    var names =
        Pattern.compile(
            "sampo\\.(pekko\\.services|cluster\\.members)\\..*|pekko\\.cluster\\.sharding\\..*"
                + "|.*\\.(user|password|cacert)");
    assertThat(paths(example)).isNotEmpty();
    for (String path : paths(example)) {
      // Pekko has defaults for all leases.
      String general =
          path.replace("coordination.lease.sampo.", "coordination.lease.")
              .replace("sampo.client.pekko.", "pekko.");
      assertThat(
              names.matcher(path).matches()
                  || known.hasPathOrNull(path)
                  || known.hasPathOrNull(general))
          .as(path)
          .isTrue();
    }
  }

  private static List<String> paths(String example) {
    var withoutVariables = example.replaceAll("\\$\\{\\w+}", "x");
    return ConfigFactory.parseString(withoutVariables).entrySet().stream()
        .map(Map.Entry::getKey)
        .toList();
  }
}
