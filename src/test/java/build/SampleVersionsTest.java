package build;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import sampo.config.SampoVersion;

/// The samples use the same versions of Sampo, its libraries and its Maven plugins as this build.
final class SampleVersionsTest {

  private static final Pattern ARTIFACT =
      Pattern.compile(
          "<groupId>([^<]+)</groupId>\\s*<artifactId>([^<]+)</artifactId>"
              + "\\s*<version>([^<]+)</version>");

  private static final Pattern PROPERTY = Pattern.compile("<([\\w.]+)>([^<]*)</\\1>");

  /// The poms of the build. The first one has the properties.
  private static final String BUILD =
      read(Path.of("pom.xml"))
          + poms("modules").map(SampleVersionsTest::read).collect(Collectors.joining());

  /// The properties of the build.
  private static final Map<String, String> PROPERTIES =
      PROPERTY
          .matcher(BUILD.substring(BUILD.indexOf("<properties>"), BUILD.indexOf("</properties>")))
          .results()
          .collect(Collectors.toMap(found -> found.group(1), found -> found.group(2)));

  /// The versions that the build names, by artifact.
  private static final Map<String, String> VERSIONS =
      artifacts(BUILD, SampleVersionsTest::resolve)
          .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue, (one, _) -> one));

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException missing) {
      throw new AssertionError(missing);
    }
  }

  private static String resolve(String text) {
    return Pattern.compile("\\$\\{([\\w.]+)}")
        .matcher(text)
        .replaceAll(found ->
            Matcher.quoteReplacement(
                PROPERTIES.getOrDefault(found.group(1), found.group().toString())));
  }

  private static Stream<Map.Entry<String, String>> artifacts(
      String pom, UnaryOperator<String> resolved) {
    return ARTIFACT
        .matcher(pom)
        .results()
        .map(found ->
            Map.entry(
                found.group(1) + ":" + resolved.apply(found.group(2)),
                resolved.apply(found.group(3))));
  }

  static Stream<Path> samples() {
    return poms("samples");
  }

  private static Stream<Path> poms(String directory) {
    try (Stream<Path> folders = Files.list(Path.of(directory))) {
      return folders
          .map(folder -> folder.resolve("pom.xml"))
          .filter(Files::exists)
          .toList()
          .stream();
    } catch (IOException missing) {
      throw new AssertionError(missing);
    }
  }

  /// The version of an artifact in the build. The modules of Pekko have one version unless the
  /// build names another, and those of Sampo have that of the build.
  private static String expected(String artifact) {
    String group = artifact.substring(0, artifact.indexOf(':'));
    return switch (group) {
      case "org.apache.pekko" ->
          artifact.contains(":pekko-management")
              ? PROPERTIES.get("pekko.management.version")
              : VERSIONS.getOrDefault(artifact, PROPERTIES.get("pekko.version"));
      case "sampo" -> VERSIONS.get("sampo:sampo-parent");
      default -> VERSIONS.get(artifact);
    };
  }

  /// With another version, Maven would take the parent from the local repository.
  @Test
  void theModulesHaveTheVersionOfTheirParent() {
    assertThat(
            artifacts(BUILD, UnaryOperator.identity())
                .filter(artifact -> artifact.getKey().equals("sampo:sampo-parent"))
                .map(Map.Entry::getValue))
        .hasSizeGreaterThan(1)
        .containsOnly(SampoVersion.CURRENT);
  }

  @ParameterizedTest
  @MethodSource("samples")
  void aSampleHasTheVersionsOfTheBuild(Path pom) {
    String text = read(pom);
    var used =
        artifacts(text.substring(text.indexOf("<properties>")), UnaryOperator.identity()).toList();
    assertThat(used).isNotEmpty();
    assertThat(used)
        .allSatisfy(artifact ->
            assertThat(artifact.getValue())
                .as("%s in %s", artifact.getKey(), pom)
                .isEqualTo(expected(artifact.getKey())));
    assertThat(text)
        .containsAnyOf(
            "<maven.compiler.release>%s<".formatted(PROPERTIES.get("maven.compiler.release")),
            "<maven.compiler.release>%s<".formatted(PROPERTIES.get("application.release")));
  }
}
