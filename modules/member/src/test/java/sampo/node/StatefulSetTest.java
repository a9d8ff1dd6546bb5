package sampo.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import process.fixture.KubernetesApi;

/// A pod leaves the cluster only if it is certain that it will not come back.
final class StatefulSetTest {

  @TempDir private Path folder;
  private KubernetesApi kubernetes;
  private StatefulSet set;

  @BeforeEach
  void start() {
    kubernetes = new KubernetesApi(folder);
    set = new StatefulSet(kubernetes.environment(), kubernetes.account());
  }

  @AfterEach
  void stop() {
    kubernetes.close();
  }

  @Test
  void onlyAPodBeyondTheReplicasLeaves() {
    kubernetes.scaleTo(3);
    assertThat(set.hasScaledIn("sampo-2")).isFalse();
    assertThat(set.hasScaledIn("sampo-3")).isTrue();
  }

  /// A StatefulSet without replicas is suspended. It comes back with the same members.
  @Test
  void noPodLeavesIfAllAreStopped() {
    kubernetes.scaleTo(0);
    assertThat(set.hasScaledIn("sampo-0")).isFalse();
    assertThat(set.hasScaledIn("sampo-4")).isFalse();
  }

  @Test
  void aPodStaysIfNobodySaysWhetherItIsWanted() throws IOException {
    kubernetes.scaleTo(3);
    assertThat(set.hasScaledIn("other-4")).isFalse();
    assertThat(set.hasScaledIn("sampo")).isFalse();
    assertThat(new StatefulSet(Map.of(), folder).hasScaledIn("sampo-4")).isFalse();
    Files.writeString(folder.resolve("token"), "expired");
    assertThat(set.hasScaledIn("sampo-4")).isFalse();
    kubernetes.close();
    assertThat(set.hasScaledIn("sampo-4")).isFalse();
  }
}
