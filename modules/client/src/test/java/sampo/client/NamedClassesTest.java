package sampo.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// This module has the classes that Pekko creates by their names, which no compiler checks.
final class NamedClassesTest {

  @ParameterizedTest
  @ValueSource(strings = {"reference.conf", "sampo-client.conf"})
  void theClientHasTheClassesThatItsSettingsName(String file) throws IOException {
    var settings = Files.readString(Path.of("src/main/resources", file), UTF_8);
    var named = Pattern.compile("\"(sampo\\.[a-z.]+[A-Z][\\w$]*)\"").matcher(settings).results();
    assertThat(named).isNotEmpty().allSatisfy(name -> Class.forName(name.group(1)));
  }
}
