package sampo.storage;

import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A manifest that another program has changed looks like one whose write has failed.
final class ManifestGuardTest {

  @TempDir private Path directory;
  private Path manifest;
  private Path table;

  @BeforeEach
  void writeATable() throws IOException {
    try (var backend = NativeLevelDb.open(directory)) {
      backend.write(sink -> sink.put(new byte[] {1}, new byte[] {1}), true);
      backend.compact(new byte[] {0}, new byte[] {2});
    }
    manifest = DatabaseFiles.currentManifest(directory);
    table = DatabaseFiles.in(directory).tables().lastEntry().getValue();
  }

  @Test
  void aShortenedManifestIsNotOnlyBlamedOnTheDisk() throws IOException {
    try (var guard = ManifestGuard.beforeOpening(directory);
        var file = FileChannel.open(manifest, WRITE)) {
      guard.begin(manifest);
      file.truncate(Files.size(manifest) - 1);
      assertThat(guard.mayDelete(directory.resolve("000001.log").toString())).isFalse();
      assertThatThrownBy(guard::check).hasMessageContainingAll("full", "another program");
    }
  }

  /// An older copy names the tables that a compaction has replaced.
  @Test
  void aManifestThatNamesTheFileIsNotOnlyBlamedOnASync() throws IOException {
    try (var guard = ManifestGuard.beforeOpening(directory)) {
      guard.begin(manifest);
      assertThat(guard.mayDelete(directory.resolve("000001.log").toString())).isTrue();
      assertThat(guard.mayDelete(table.toString())).isFalse();
      assertThatThrownBy(guard::check).hasMessageContainingAll("sync", "another program");
    }
  }
}
