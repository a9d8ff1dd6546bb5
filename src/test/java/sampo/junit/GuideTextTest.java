package sampo.junit;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The examples of the README and of the pages for applications: those in Java are sources of
/// tests, and the settings exist.
final class GuideTextTest {

  private static final List<String> PAGES =
      List.of(
          "README.md",
          "docs/guides/java.md",
          "docs/guides/coordination.md",
          "docs/guides/spring.md",
          "docs/guides/testing.md",
          "docs/guides/embedding.md",
          "docs/guides/pekko.md",
          "docs/guides/actors.md",
          "docs/guides/pekko-cluster.md",
          "docs/guides/persistence.md",
          "docs/reference/java-client.md");
  private static final Path SOURCES = Path.of("src/test/java/sampo/junit");

  /// The address of a member in an example. A test has the variable `endpoint` in its place.
  private static final Pattern ADDRESS =
      Pattern.compile("\"(10\\.0\\.0\\.1|http://127\\.0\\.0\\.1):2379\"");

  private static List<String> examples(String language) throws IOException {
    var examples = new ArrayList<String>();
    for (String page : PAGES) {
      examples.addAll(Examples.of(Path.of(page), language));
    }
    return examples;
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
            "ReadmeTest.java",
            "EmbeddingGuideTest.java",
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
    assertThat(examples("java")).hasSize(30);
    for (String example : examples("java")) {
      for (String part : example.split("\n\n(?=\\S)", -1)) {
        assertThat(sources).contains(tokens(ADDRESS.matcher(part).replaceAll("endpoint")));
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
                + "|.*\\.(user|password|cacert)|.*-compatibility-check\\.(.*\\.)?sampo(\\..*)?");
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
