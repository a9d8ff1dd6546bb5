package sampo.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// The number of tables that are mapped into memory is limited.
final class MappedTablesTest {

  private static final int ROWS = 128;

  @TempDir private Path directory;

  @Test
  @EnabledOnOs(OS.LINUX)
  void noMoreTablesAreMappedThanAllowed() throws IOException {
    try (var backend = NativeLevelDb.open(directory)) {
      fill(backend);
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

  /// Writes a table for each row. LevelDB does not merge tables whose keys do not overlap.
  private static void fill(Backend backend) {
    for (int i = 0; i < ROWS; i++) {
      byte[] key = {(byte) i};
      backend.write(sink -> sink.put(key, key), false);
      backend.compact(new byte[] {-2}, new byte[] {-1});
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
          .map(line -> line.replaceFirst("^[^/]*", ""))
          .filter(file -> file.startsWith(directory.toString()) && file.matches(".*\\.(sst|ldb)"))
          .distinct()
          .count();
    }
  }
}
