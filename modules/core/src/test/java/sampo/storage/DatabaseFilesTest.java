package sampo.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.jimfs.Configuration;
import com.google.common.jimfs.Jimfs;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/// An empty `CURRENT`, which a crash can leave only on Windows.
final class DatabaseFilesTest {

  private static Path withEmptyCurrent(FileSystem system) throws IOException {
    Path database = Files.createDirectory(system.getPath("store"));
    for (String name : List.of("CURRENT", "MANIFEST-000009", "MANIFEST-000012")) {
      Files.createFile(database.resolve(name));
    }
    return database;
  }

  @Test
  void onWindowsItStandsForTheNewestManifest() throws IOException {
    try (var windows = Jimfs.newFileSystem(Configuration.windows())) {
      assertThat(DatabaseFiles.currentManifest(withEmptyCurrent(windows)))
          .hasFileName("MANIFEST-000012");
    }
  }

  @Test
  void elsewhereItIsCorrupt() throws IOException {
    try (var unix = Jimfs.newFileSystem(Configuration.unix())) {
      Path database = withEmptyCurrent(unix);
      assertThatThrownBy(() -> DatabaseFiles.currentManifest(database))
          .isInstanceOf(CorruptFile.class);
    }
  }
}
