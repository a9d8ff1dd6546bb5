package sampo.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// The number of tables that are mapped into memory is limited.
///
/// Only this class finds a native library that ignores the limit.
@Tag("slow")
final class MappedTablesTest {

  private static final int ROWS = 220;
  private static final int ROW_BYTES = 1 << 20;

  @TempDir private Path directory;

  @Test
  @EnabledOnOs(OS.LINUX)
  void noMoreTablesAreMappedThanAllowed() throws IOException {
    try (var backend = NativeLevelDb.open(directory)) {
      fill(backend);
      backend.compact(new byte[0], new byte[] {-1});
      readAll(backend);
      assertThat(mapped()).isGreaterThan(DbOptions.MIN_OPEN_TABLES);
    }
    try (var backend = NativeLevelDb.open(directory, DbOptions.MIN_OPEN_TABLES)) {
      readAll(backend);
      assertThat(mapped()).isBetween(1L, (long) DbOptions.MIN_OPEN_TABLES);
    }
  }

  @Test
  void aLimitBelowTheMinimumIsRefused() {
    assertThatThrownBy(() -> NativeLevelDb.open(directory, 63))
        .isInstanceOf(BackendException.class)
        .hasMessageStartingWith("63 open tables are too few for LevelDB: at least 64");
  }

  private static void fill(Backend backend) {
    var random = new Random(1);
    var value = new byte[ROW_BYTES];
    for (int i = 0; i < ROWS; i++) {
      random.nextBytes(value);
      byte[] key = ByteBuffer.allocate(Long.BYTES).putLong(random.nextLong() >>> 1).array();
      backend.write(sink -> sink.put(key, value), false);
    }
  }

  private static void readAll(Backend backend) {
    int[] rows = {0};
    backend.scan(
        new byte[0],
        (_, _) -> {
          rows[0]++;
          return true;
        });
    assertThat(rows[0]).isEqualTo(ROWS);
  }

  /// The number of tables of the directory that are mapped into this process.
  private long mapped() throws IOException {
    try (var lines = Files.lines(Path.of("/proc/self/maps"))) {
      return lines
          .map(line -> line.substring(line.lastIndexOf(' ') + 1))
          .filter(file -> file.startsWith(directory.toString()) && file.matches(".*\\.(sst|ldb)"))
          .distinct()
          .count();
    }
  }
}
