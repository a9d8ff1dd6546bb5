package sampo.datadir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.jimfs.Configuration;
import com.google.common.jimfs.Jimfs;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import sampo.backup.destination.Encryption;
import sampo.backup.destination.Location;
import sampo.storage.Directories;

/// Files on a file system that, like those of Windows, opens no directory as a channel and has no
/// POSIX attributes. It does not have the rules for open files: `PortabilityTest` meets those when
/// it runs on Windows.
final class WindowsFilesTest {

  @AutoClose private final FileSystem windows = Jimfs.newFileSystem(Configuration.windows());

  private final Path data = windows.getPath("C:\\Users\\a b\\m1");

  @Test
  void theFilesOfADataDirectoryAreCreatedAndReplaced() throws IOException {
    var store = new StampedDirectory(DataDirectory.store(DataDirectory.of(data)));
    store.createAnew();
    store.stamp(2, 1);
    assertThat(store.state(2)).isEqualTo(StampedDirectory.State.OWN);
    Path file = data.resolve("members");
    CheckedText.replace(file, "old\n");
    CheckedText.replace(file, "new\n");
    assertThat(CheckedText.read(file)).isEqualTo("new\n");
  }

  @Test
  void aDataDirectoryIsMovedAside() throws IOException {
    Directories.create(DataDirectory.of(data));
    assertThat(new IdleDirectory(data).moveAside("restore")).isDirectory();
    assertThat(DataDirectory.of(data)).doesNotExist();
  }

  @Test
  void aBackupIsWritten() throws IOException {
    try (var backups = new Location.Directory(data).open(Encryption.NONE)) {
      backups.write("cluster/backup", new byte[] {7});
    }
    assertThat(Files.readAllBytes(data.resolve("cluster\\backup"))).containsExactly(7);
  }

  @Test
  void theSyncOfAMissingFileFails() {
    assertThatThrownBy(() -> Directories.sync(data)).isInstanceOf(NoSuchFileException.class);
  }

  @Test
  void onOtherSystemsADirectoryThatCannotBeSyncedIsAFailure() throws IOException {
    try (var unix = Jimfs.newFileSystem(Configuration.unix())) {
      assertThatThrownBy(() -> Directories.sync(unix.getPath("/")))
          .isInstanceOf(FileSystemException.class);
    }
  }
}
