package sampo.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.iq80.leveldb.DB;
import org.iq80.leveldb.impl.FileChannelLogWriter;
import org.iq80.leveldb.impl.InternalKey;
import org.iq80.leveldb.impl.ValueType;
import org.iq80.leveldb.impl.VersionEdit;
import org.iq80.leveldb.util.Slices;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// LevelDB's manifest and `LOG` depend on the data, and not on the uptime.
final class MetadataFilesTest {

  /// A growth with which each check finds the files too large.
  static final long ALWAYS = Integer.MIN_VALUE;

  private static final byte[] KEY = {1};
  private static final byte[] LAST = {-1};

  @TempDir private Path directory;
  @TempDir private Path links;

  private final AtomicInteger openings = new AtomicInteger();
  private boolean failsToOpen;

  private Backend open(boolean isNative, long growthBytes) {
    return LevelDb.open(
        (files, options) -> {
          if (failsToOpen) {
            throw new IOException("the disk fails");
          }
          openings.incrementAndGet();
          return isNative
              ? NativeLevelDb.openFiles(files, options)
              : JavaLevelDb.openFiles(files, options);
        },
        directory,
        DbOptions.of(DbOptions.OPEN_TABLES),
        isNative ? DB::compactRange : JavaLevelDb::compact,
        growthBytes);
  }

  private static void putAndCompact(Backend backend, byte[] key, int value) {
    backend.write(sink -> sink.put(key, new byte[] {(byte) value}), false);
    backend.compact(KEY, LAST);
  }

  private Path manifest() throws IOException {
    return directory.resolve(Files.readString(directory.resolve("CURRENT")).strip());
  }

  /// The manifest has the first and the last key of each table, so a long key ages it quickly.
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theFilesStayBoundedWhileTheDatabaseIsOpen(boolean isNative) throws IOException {
    byte[] key = new byte[isNative ? 30_000 : 15_000];
    key[0] = 2;
    // After a test that has used the Java library directly, it maps its files in steps of 1 MiB.
    // Without a reopening, its manifest reaches 12 MB here.
    long limit = (isNative ? 5 : 9) << 20;
    try (var backend = isNative ? NativeLevelDb.open(directory) : JavaLevelDb.open(directory)) {
      for (int i = 0; i < 40; i++) {
        putAndCompact(backend, key, i);
        assertThat(backend.get(key)).containsExactly(i);
        try (var files = Files.list(directory)) {
          assertThat(files.mapToLong(file -> file.toFile().length()).sum()).isLessThan(limit);
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void writesAloneLeadToAReopening(boolean isNative) {
    try (var backend = open(isNative, ALWAYS)) {
      for (byte i = 0; i < 20; i++) {
        byte[] key = {i};
        backend.write(sink -> sink.put(key, new byte[1 << 20]), i == 19);
      }
      assertThat(openings).hasValue(2);
      for (byte i = 0; i < 20; i++) {
        assertThat(backend.get(new byte[] {i})).hasSize(1 << 20);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aReopeningFollowsTheEndOfCursorsAndScans(boolean isNative) {
    try (var backend = open(isNative, ALWAYS)) {
      backend.write(sink -> sink.put(KEY, KEY), false);
      try (var cursor = backend.cursor()) {
        putAndCompact(backend, KEY, 2);
        var values = new ArrayList<byte[]>();
        cursor.seek(KEY);
        cursor.visit((_, value) -> values.add(value));
        assertThat(values).containsExactly(KEY);
      }
      backend.scan(
          KEY,
          (_, _) -> {
            putAndCompact(backend, KEY, 3);
            return false;
          });
      assertThat(openings).hasValue(1);
      putAndCompact(backend, KEY, 4);
      assertThat(openings).hasValue(2);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void concurrentCallsSeeEachWrite(boolean isNative) {
    var isDone = new AtomicBoolean();
    try (var backend = open(isNative, ALWAYS)) {
      var calls =
          CompletableFuture.runAsync(() -> {
            for (byte i = 0; !isDone.get(); i++) {
              byte[] value = {i};
              backend.write(sink -> sink.put(KEY, value), false);
              assertThat(backend.get(KEY)).isEqualTo(value);
            }
          });
      for (int i = 0; i < 100 && openings.get() < 10; i++) {
        backend.compact(KEY, LAST);
      }
      isDone.set(true);
      calls.join();
      assertThat(openings).hasValue(10);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anImageIsWholeAcrossReopenings(boolean isNative) throws IOException {
    try (var backend = open(isNative, ALWAYS)) {
      putAndCompact(backend, KEY, 1);
      var image = new LevelDbImage(directory, links);
      image.prepare();
      putAndCompact(backend, KEY, 2);
      image.take();
      backend.compact(KEY, LAST);
      putAndCompact(backend, KEY, 3);
      String manifest = new ArrayList<>(image.finish().keySet()).getLast();
      Files.writeString(links.resolve("CURRENT"), manifest + "\n");
    }
    try (var copy = NativeLevelDb.open(links)) {
      assertThat(copy.get(KEY)).containsExactly(2);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aFailedReopeningIsReportedAndLosesNoRow(boolean isNative) {
    var failures = new ArrayList<BackendException>();
    try (var backend = open(isNative, ALWAYS)) {
      backend.onFailure(failures::add);
      failsToOpen = true;
      assertThatThrownBy(() -> putAndCompact(backend, KEY, 1)).isIn(failures);
      assertThatThrownBy(() -> putAndCompact(backend, KEY, 2)).isIn(failures);
      assertThatThrownBy(() -> backend.get(KEY)).isInstanceOf(BackendException.class);
    }
    failsToOpen = false;
    try (var backend = open(isNative, ALWAYS)) {
      assertThat(backend.get(KEY)).containsExactly(1);
    }
  }

  /// The library would reject the comparator in the old records, which shows that it reads none.
  @Test
  void theNativeLibraryNeverReadsAnAgedManifest() throws IOException {
    try (var backend = NativeLevelDb.open(directory)) {
      putAndCompact(backend, KEY, 1);
      backend.write(sink -> sink.put(LAST, LAST), true);
    }
    age(manifest());
    Files.write(directory.resolve("LOG"), new byte[5 << 20]);
    var options = DbOptions.of(DbOptions.OPEN_TABLES);
    NativeLevelDb.openFiles(directory.toFile(), options).close();
    assertThat(directory.resolve("LOG.old")).as("one attempt to open").hasSize(5 << 20);

    Files.write(directory.resolve("LOG"), new byte[5 << 20]);
    try (var backend = NativeLevelDb.open(directory);
        var files = Files.list(directory)) {
      assertThat(backend.get(KEY)).containsExactly(1);
      assertThat(backend.get(LAST)).isEqualTo(LAST);
      assertThat(files.mapToLong(file -> file.toFile().length()).sum()).isLessThan(1 << 20);
    }
  }

  private static void age(Path manifest) throws IOException {
    var records = new ArrayList<byte[]>();
    var key = new InternalKey(Slices.allocate(10_000), 1, ValueType.VALUE);
    for (int table = 1000; table < 1300; table++) {
      var added = new VersionEdit();
      added.setComparatorName("unknown");
      added.addFile(3, table, 100, key, key);
      var deleted = new VersionEdit();
      deleted.deleteFile(3, table);
      records.add(added.encode().getBytes());
      records.add(deleted.encode().getBytes());
    }
    try (var file = FileChannel.open(manifest)) {
      var _ = new LogFile(file).read(0, records::add);
    }
    var writer = new FileChannelLogWriter(manifest.toFile(), 1);
    for (byte[] record : records) {
      writer.addRecord(Slices.wrappedBuffer(record), false);
    }
    writer.close();
  }
}
