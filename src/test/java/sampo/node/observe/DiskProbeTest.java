package sampo.node.observe;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `process.StalledDiskTest` has the disk that stalls.
final class DiskProbeTest {

  @TempDir private Path folder;

  private static DiskProbe.Result ended(DiskProbe probe) {
    return Awaitility.await().until(probe::result, found -> !(found instanceof DiskProbe.Stalled));
  }

  @Test
  void aProbeLeavesNoFile() {
    assertThat(ended(new DiskProbe(folder)))
        .isInstanceOfSatisfying(
            DiskProbe.Synced.class, synced -> assertThat(synced.time()).isPositive());
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void aFailureNamesTheFolder() {
    assertThat(ended(new DiskProbe(folder.resolve("gone"))))
        .isInstanceOfSatisfying(
            DiskProbe.Failed.class, failed -> assertThat(failed.reason()).contains("gone"));
  }
}
