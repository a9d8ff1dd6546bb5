package sampo.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.iq80.leveldb.Options;
import org.iq80.leveldb.impl.DbImpl;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import sampo.fixture.PlainLevelDb;

/// LevelDB in Java holds no more tables than its limit, without help from the garbage collector.
/// The library holds one by a descriptor or by a memory map, so both count.
@EnabledOnOs(OS.LINUX)
final class OpenTablesTest {

  private static final int LIMIT = DbOptions.MIN_OPEN_TABLES;
  private static final int TABLES = 100;

  @TempDir private Path directory;

  /// Each table has two rows, which are in different blocks.
  @BeforeEach
  void writeTables() throws IOException {
    var db = (DbImpl) PlainLevelDb.factory().open(directory.toFile(), DbOptions.of(LIMIT));
    try (var backend = LevelDb.open((_, _) -> db, directory, new Options(), JavaLevelDb::compact)) {
      for (int row = 0; row < 2 * TABLES; row++) {
        int next = row;
        backend.write(sink -> sink.put(key(next), value(next)), false);
        if (row % 2 == 1) {
          db.flushMemTable();
        }
      }
    }
  }

  @Test
  void scatteredReadsStayWithinTheLimit() throws IOException {
    try (var backend = JavaLevelDb.open(directory, LIMIT)) {
      var random = new Random(1);
      for (int round = 0; round < 10; round++) {
        random.ints(200, 0, 2 * TABLES).parallel().forEach(row -> assertHas(backend, row));
        assertThat(heldTables().size()).isBetween(1, LIMIT);
      }
    }
    assertThat(heldTables()).isEmpty();
  }

  @Test
  void aCursorContinuesInATableThatWasClosedAndReplaced() throws IOException {
    try (var backend = JavaLevelDb.open(directory, LIMIT);
        var cursor = backend.cursor()) {
      cursor.seek(key(0));
      IntStream.range(2, 2 * TABLES).forEach(row -> assertHas(backend, row));
      deleteAll(backend);

      var values = new ArrayList<byte[]>();
      assertThat(cursor.visit((_, value) -> values.add(value))).isFalse();

      assertThat(values)
          .containsExactlyElementsOf(
              IntStream.range(0, 2 * TABLES).mapToObj(OpenTablesTest::value).toList());
    }
  }

  @Test
  void deletedTablesFreeTheirDiskSpace() throws IOException {
    try (var backend = JavaLevelDb.open(directory, LIMIT)) {
      IntStream.range(0, 2 * TABLES).forEach(row -> assertHas(backend, row));
      deleteAll(backend);

      assertThat(heldTables()).noneMatch(table -> table.endsWith("(deleted)"));
    }
  }

  private static void deleteAll(Backend backend) {
    backend.write(sink -> IntStream.range(0, 2 * TABLES).forEach(i -> sink.delete(key(i))), false);
    backend.compact(key(0), key(2 * TABLES));
  }

  private static void assertHas(Backend backend, int row) {
    assertThat(backend.get(key(row))).isEqualTo(value(row));
  }

  private static byte[] key(int row) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(row).array();
  }

  private static byte[] value(int row) {
    return ByteBuffer.allocate(5_000).putInt(row).array();
  }

  /// An element for each descriptor and each memory map of a table.
  private List<String> heldTables() throws IOException {
    var held = new ArrayList<>(Files.readAllLines(Path.of("/proc/self/maps")));
    try (var descriptors = Files.newDirectoryStream(Path.of("/proc/self/fd"))) {
      for (Path descriptor : descriptors) {
        try {
          held.add(Files.readSymbolicLink(descriptor).toString());
        } catch (NoSuchFileException _) {
          // Another thread has closed it.
        }
      }
    }
    String tables = directory.toRealPath() + "/";
    return held.stream().filter(file -> file.contains(tables) && file.contains(".sst")).toList();
  }
}
