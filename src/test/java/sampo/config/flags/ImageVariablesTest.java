package sampo.config.flags;

import static org.assertj.core.api.Assertions.assertThat;
import static sampo.config.flags.ConfigurationTest.inEnvironment;

import java.util.Map;
import org.junit.jupiter.api.Test;

/// The variables that a member reads only in the container image.
final class ImageVariablesTest {

  @Test
  void theRootPasswordHasAnEffectOrAWarning() {
    var inside = Map.of("SAMPO_IMAGE", "true", "ETCD_ROOT_PASSWORD", " pa$$ ");
    assertThat(new Environment(inside).imageSettings())
        .isEqualTo(Map.of("sampo.auth.root-password", " pa$$ "));
    assertThat(inEnvironment(inside).notes()).isEmpty();
    var outside = Map.of("ETCD_ROOT_PASSWORD", "pw");
    assertThat(new Environment(outside).imageSettings()).isEmpty();
    assertThat(inEnvironment(outside).notes())
        .anyMatch(note -> note.contains("set SAMPO_ROOT_PASSWORD"));
  }

  @Test
  void onlyTheEntryPointOpensAllAddresses() {
    var settings = inEnvironment(Map.of("SAMPO_IMAGE_HOST", "box")).settings();
    assertThat(settings.listenClientUrls()).hasToString("[http://0.0.0.0:2379]");
    assertThat(settings.advertiseClientUrls()).hasToString("[http://box:2379]");
    assertThat(inEnvironment(Map.of("SAMPO_IMAGE", "true")).settings().listenClientUrls())
        .hasToString("[http://localhost:2379]");
  }
}
