package sampo.pekko;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigResolveOptions;
import java.io.File;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Sampo's jars change nothing in an application merely by being on its class path.
final class ClassPathTest {

  /// Every actor system reads these files. They may add plugins and serializers by Sampo's name.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "modules/client/src/main/resources/reference.conf",
        "modules/pekko/src/main/resources/sampo-pekko.conf",
        "src/main/resources/application.conf"
      })
  void aFileThatPekkoLoadsHasNoSettingOfPekko(String file) {
    var settings =
        ConfigFactory.parseFile(new File(file))
            .withoutPath("sampo")
            .resolve(ConfigResolveOptions.noSystem());

    assertThat(new File(file)).exists();
    assertThat(settings.entrySet().stream().map(Map.Entry::getKey))
        .allSatisfy(name -> assertThat(name).contains("sampo"));
  }
}
