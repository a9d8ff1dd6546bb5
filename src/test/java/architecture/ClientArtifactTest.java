package architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// `sampo-client` has the classes that Pekko creates by their names. The compiler checks all other
/// references, because the module sees only its own classes and libraries.
final class ClientArtifactTest {

  /// The classes of the module, as patterns.
  private static List<String> classesOfTheClient() throws IOException {
    var list =
        Pattern.compile("<client.classes>(.*?)</").matcher(Files.readString(Path.of("pom.xml")));
    assertThat(list.find()).isTrue();
    return Stream.of(list.group(1).split(","))
        .map(name -> name.replaceAll("\\.\\*$", "").replace("**", ".+").replace("*", "[^/]+"))
        .toList();
  }

  @Test
  void theClientHasTheClassesThatItsSettingsName() throws IOException {
    var classes = classesOfTheClient();
    var settings = Files.readString(Path.of("src/main/resources/sampo-client.conf"));
    var named =
        Pattern.compile("\"(sampo\\.[\\w.]*)\"")
            .matcher(settings)
            .results()
            .map(found -> found.group(1).replace('.', '/'));
    assertThat(named)
        .isNotEmpty()
        .allSatisfy(
            name -> {
              assertThat(Path.of("target/classes", name + ".class")).exists();
              assertThat(classes).anyMatch(name::matches);
            });
  }
}
