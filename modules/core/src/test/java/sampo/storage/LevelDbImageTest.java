package sampo.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.fixture.PlainLevelDb;

/// [LevelDbImage] and [LevelDbCheck], with files that LevelDB itself has written.
final class LevelDbImageTest {

  private static final byte[] FIRST = {};
  private static final byte[] LAST = {-1};

  @TempDir private Path root;

  private static Backend open(Path directory, boolean isNative) {
    return isNative ? NativeLevelDb.open(directory) : JavaLevelDb.open(directory);
  }

  private static byte[] key(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }

  /// Each image is copied only after later writes, and opened by the other implementation.
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anImageHasTheRowsOfItsMomentWhateverCompactionsDo(boolean isNative) throws IOException {
    var random = new SplittableRandom(1);
    var rows = new TreeMap<Integer, Integer>();
    var isDone = new AtomicBoolean();
    Path database = root.resolve("database");
    try (Backend backend = open(database, isNative)) {
      var compactions =
          CompletableFuture.runAsync(() -> {
            for (int i = 0; i < 200 && !isDone.get(); i++) {
              backend.compact(FIRST, LAST);
            }
          });
      for (int round = 0; round < 12; round++) {
        Path links = Files.createDirectory(root.resolve("links" + round));
        var image = new LevelDbImage(database, links);
        image.prepare();
        write(backend, rows, random);
        var expected = Map.copyOf(rows);
        image.take();
        write(backend, rows, random);
        assertThat(read(copy(links, image.finish()), !isNative)).isEqualTo(expected);
      }
      isDone.set(true);
      compactions.join();
    }
  }

  @Test
  void anImageWaitsForARecordOfTheManifestThatIsWrittenInPart() throws IOException {
    var rows = new TreeMap<Integer, Integer>();
    Path database = root.resolve("database");
    try (Backend backend = open(database, true)) {
      write(backend, rows, new SplittableRandom(1));
      backend.compact(FIRST, LAST);
    }
    Path manifest = database.resolve(Files.readString(database.resolve("CURRENT")).strip());
    byte[] whole = Files.readAllBytes(manifest);
    Files.write(manifest, Arrays.copyOf(whole, whole.length - 1));
    Path links = Files.createDirectory(root.resolve("links"));
    var image = new LevelDbImage(database, links);
    var pauses = new AtomicInteger();

    image.take(() -> {
      if (pauses.incrementAndGet() == 1000) {
        assertThatNoException().isThrownBy(() -> Files.write(manifest, whole));
      }
    });

    assertThat(pauses).hasValue(1000);
    assertThat(read(copy(links, image.finish()), true)).isEqualTo(rows);
  }

  /// @param rows the hash of each value by its key
  private static void write(Backend into, Map<Integer, Integer> rows, SplittableRandom random) {
    for (int i = 0; i < 20; i++) {
      int number = random.nextInt(100);
      // Zeros, as in the unused end of a log.
      byte[] value = new byte[random.nextInt(random.nextBoolean() ? 40_000 : 10)];
      if (random.nextInt(4) == 0) {
        into.write(sink -> sink.delete(key(number)), false);
        rows.remove(number);
      } else {
        into.write(sink -> sink.put(key(number), value), false);
        rows.put(number, Arrays.hashCode(value));
      }
    }
  }

  private Path copy(Path links, Map<String, Long> files) throws IOException {
    Path copy = Files.createTempDirectory(root, "copy");
    for (var file : files.entrySet()) {
      Path path = copy.resolve(file.getKey());
      try (var in = Files.newInputStream(links.resolve(file.getKey()))) {
        Files.write(path, in.readNBytes(file.getValue().intValue()));
      }
      assertThat(isIntact(path)).as(file.getKey()).isTrue();
      if (file.getKey().startsWith("MANIFEST")) {
        Files.writeString(copy.resolve("CURRENT"), file.getKey() + "\n");
      }
    }
    return copy;
  }

  private static boolean isIntact(Path file) throws IOException {
    return file.toString().endsWith(".sst")
        ? LevelDbCheck.isIntactTable(file)
        : LevelDbCheck.isIntactLog(file);
  }

  private static Map<Integer, Integer> read(Path directory, boolean isNative) {
    var rows = new TreeMap<Integer, Integer>();
    try (Backend backend = open(directory, isNative)) {
      backend.scan(
          FIRST,
          (key, value) -> rows.put(ByteBuffer.wrap(key).getInt(), Arrays.hashCode(value)) == null);
    }
    return rows;
  }

  private Path only(String glob) throws IOException {
    try (var files = Files.newDirectoryStream(root, glob)) {
      return files.iterator().next();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"*.sst", "*.log", "MANIFEST-*"})
  void everyChangedByteIsFound(String glob) throws IOException {
    try (Backend backend = open(root, true)) {
      backend.write(sink -> sink.put(key(1), new byte[20]), false);
      backend.compact(FIRST, LAST);
      backend.write(sink -> sink.put(key(2), new byte[20]), false);
    }
    Path file = only(glob);
    byte[] bytes = Files.readAllBytes(file);
    assertThat(isIntact(file)).isTrue();
    for (int at = 0; at < bytes.length; at++) {
      // The footer of a table is padded with zeros that nothing reads.
      if (!glob.equals("*.sst") || at < bytes.length - 48 || bytes[at] != 0) {
        byte[] changed = bytes.clone();
        changed[at] ^= (byte) (1 << (at % 7));
        assertThat(isIntact(Files.write(file, changed))).as("byte %d", at).isFalse();
      }
    }
    assertThat(isIntact(Files.write(file, Arrays.copyOf(bytes, bytes.length - 1)))).isFalse();
  }

  @Test
  void aCorruptRowInAnIntactBlockIsFound() throws IOException {
    try (var db = PlainLevelDb.factory().open(root.toFile(), DbOptions.of(64))) {
      db.put(key(1), new byte[20]);
      JavaLevelDb.compact(db, FIRST, LAST);
    }
    assertThat(isIntact(only("*.sst"))).isFalse();
  }
}
