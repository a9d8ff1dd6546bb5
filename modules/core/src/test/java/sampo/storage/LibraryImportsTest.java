package sampo.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.fusesource.leveldbjni.JniDBFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// A build of LevelDB whose imports cannot be replaced is left as it is, and the process survives.
@EnabledOnOs(OS.LINUX)
final class LibraryImportsTest {

  @TempDir private Path directory;

  private static byte[] library() throws IOException {
    try (var in =
        JniDBFactory.class.getResourceAsStream("/META-INF/native/linux64/libleveldbjni.so")) {
      return in.readAllBytes();
    }
  }

  private void assertUnchanged(byte[] content, String why) throws IOException {
    Path file = Files.write(directory.resolve("library.so"), content);
    try (var channel = FileChannel.open(file);
        var memory = Arena.ofConfined()) {
      var _ = channel.map(FileChannel.MapMode.READ_ONLY, 0, content.length, memory);
      var imports = new LibraryImports(file);

      assertThat(BlockChecksum.install(imports)).isFalse();
      assertThatThrownBy(() -> AllocatedFiles.install(imports))
          .isInstanceOf(IOException.class)
          .hasMessageContaining(why);
    }
  }

  @Test
  void aReadOnlyTableIsNotWritten() throws IOException {
    // Long enough for the place that the table has in memory.
    assertUnchanged(Arrays.copyOf(library(), 8 << 20), "is read-only");
  }

  /// The failure shows that the entries were found, on whichever CPU this test runs.
  @Test
  void theBuildForArm64ImportsTheSameFunctions() throws IOException {
    assertUnchanged(Arrays.copyOf(NativeLibrary.forArm64("linux"), 8 << 20), "is read-only");
  }

  @Test
  void theJarHasTheExaminedBuildsForArm64() throws IOException {
    for (String system : NativeLibrary.ARM64.keySet()) {
      assertThat(NativeLibrary.forArm64(system)).isNotEmpty();
    }
  }

  @Test
  void anotherLayoutIsRejected() throws IOException {
    assertUnchanged(Arrays.copyOf(library(), 4096), "has an unknown format");
  }
}
