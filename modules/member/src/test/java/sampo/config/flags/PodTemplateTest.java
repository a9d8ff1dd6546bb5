package sampo.config.flags;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;
import sampo.config.Settings;
import sampo.config.Settings.ClusterState;

/// The pod template of `ops/kubernetes/sampo.yaml` has flags that a member takes.
final class PodTemplateTest {

  private static Settings pod(String name) throws IOException {
    try (Reader file = Files.newBufferedReader(Path.of("ops", "kubernetes", "sampo.yaml"))) {
      for (Object document : new Yaml().loadAll(file)) {
        if (get(document, "kind").equals("StatefulSet")) {
          var containers = (List<?>) get(document, "spec", "template", "spec", "containers");
          var flags = (List<?>) get(containers.getFirst(), "args");
          return Flags.parse(
              flags.stream()
                  .map(flag -> flag.toString().replace("$(POD_NAME)", name))
                  .toArray(String[]::new));
        }
      }
      throw new AssertionError("no StatefulSet in ops/kubernetes/sampo.yaml");
    }
  }

  private static Object get(Object from, String... path) {
    Object found = from;
    for (String key : path) {
      found = ((Map<?, ?>) found).get(key);
    }
    return found;
  }

  @Test
  void theFirstThreePodsBeginTheClusterAndOthersJoinIt() throws IOException {
    for (int pod = 0; pod < 5; pod++) {
      var settings = pod("sampo-" + pod);
      assertThat(settings.initialClusterState())
          .isEqualTo(pod < 3 ? ClusterState.AUTO : ClusterState.JOINING);
      assertThat(settings.service().membership().leaveOnScaleIn()).isTrue();
    }
  }
}
