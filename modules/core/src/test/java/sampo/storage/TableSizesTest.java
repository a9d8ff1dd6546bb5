package sampo.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.iq80.leveldb.Options;
import org.iq80.leveldb.impl.DbImpl;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sampo.fixture.PlainLevelDb;

/// A data directory can move between the two implementations of LevelDB, also after compactions.
final class TableSizesTest {

  @TempDir private Path directory;

  private final List<String> rows = new ArrayList<>();

  @Test
  void theNativeLibraryReadsWhatEarlierReleasesHaveCompactedInJava() throws IOException {
    var db =
        (DbImpl)
            PlainLevelDb.factory().open(directory.toFile(), DbOptions.of(DbOptions.OPEN_TABLES));
    checkAndWrite(LevelDb.open((_, _) -> db, directory, new Options(), JavaLevelDb::compact));

    checkAndWrite(NativeLevelDb.open(directory));
  }

  @Test
  void theImplementationsTakeTurns() {
    for (int round = 0; round < 2; round++) {
      checkAndWrite(NativeLevelDb.open(directory));
      checkAndWrite(JavaLevelDb.open(directory));
      checkAndWrite(NativeLevelDb.openVolume(directory, 1 << 20));
      checkAndWrite(JavaLevelDb.openVolume(directory, 1 << 20));
    }
  }

  /// Leaves rows in a compacted table and in the log.
  private void checkAndWrite(Backend backend) {
    try (backend) {
      var found = new ArrayList<String>();
      backend.scan(new byte[0], (key, _) -> found.add("row " + key[0]));
      assertThat(found).isEqualTo(rows);
      for (int compaction = 0; compaction < 2; compaction++) {
        addRow(backend);
        backend.compact(new byte[0], new byte[] {-1});
      }
      addRow(backend);
    }
  }

  /// Writes the first row again too, so that the tables overlap.
  private void addRow(Backend backend) {
    byte[] key = {(byte) rows.size()};
    rows.add("row " + key[0]);
    backend.write(
        sink -> {
          sink.put(new byte[1], key);
          sink.put(key, key);
        },
        true);
  }
}
