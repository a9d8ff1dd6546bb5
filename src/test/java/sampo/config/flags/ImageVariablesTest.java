package sampo.config.flags;

import static org.assertj.core.api.Assertions.assertThat;
import static sampo.config.flags.ConfigurationTest.inEnvironment;

import java.util.HashMap;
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
  void theGuardsOfBitnamisImageAreReportedWithTheirConsequence() {
    var variables = new HashMap<>(Map.of("SAMPO_IMAGE", "true"));
    variables.putAll(Map.of("ALLOW_NONE_AUTHENTICATION", "no", "ETCD_START_FROM_SNAPSHOT", "yes"));
    assertThat(inEnvironment(variables).notes())
        .anyMatch(note -> note.matches("ALLOW_NONE_AUTHENTICATION.*set ETCD_ROOT_PASSWORD"))
        .anyMatch(note -> note.matches("ETCD_START_FROM_SNAPSHOT.*set ETCD_INITIAL_SNAPSHOT.*"));
    variables.putAll(Map.of("ETCD_ROOT_PASSWORD", "pw", "ETCD_START_FROM_SNAPSHOT", "no"));
    assertThat(inEnvironment(variables).notes()).noneMatch(note -> note.contains(": set "));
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
