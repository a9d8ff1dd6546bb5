package sampo.storage;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import java.util.function.Supplier;
import org.iq80.leveldb.DBComparator;
import org.iq80.leveldb.Options;
import org.iq80.leveldb.impl.DbImpl;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import sampo.fixture.PlainLevelDb;

/// The Java implementation of LevelDB can delete a table that a reader is about to open: after the
/// reader has chosen the table, a compaction moves its rows to another one.
@Timeout(120)
final class VanishingTableTest {

  @TempDir private Path directory;

  private final Order order = new Order();

  private DbImpl open() throws IOException {
    return (DbImpl)
        PlainLevelDb.factory()
            .open(directory.toFile(), new Options().createIfMissing(true).comparator(order));
  }

  private static void put(Backend backend, String... keys) {
    backend.write(
        sink -> Arrays.stream(keys).forEach(key -> sink.put(bytes(key), bytes("of " + key))),
        false);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(US_ASCII);
  }

  @Test
  void aReaderWhoseTableIsDeletedFindsTheRowInTheNewTable() throws Exception {
    byte[] value = duringACompaction(backend -> backend.get(bytes("k")));
    assertThat(value).isEqualTo(bytes("of k"));
  }

  /// Such a table must not count as damage of the store.
  @Test
  void theSizeOfFilesIsKnownWhileOneIsDeleted() throws Exception {
    long size = duringACompaction(backend -> backend.fileBytes(bytes("b"), bytes("y")));
    assertThat(size).isNotNegative();
  }

  /// Reads while a compaction replaces the table that the reader has chosen.
  private <T> T duringACompaction(Function<Backend, T> reader) throws Exception {
    var db = open();
    try (var backend = LevelDb.open((_, _) -> db, directory, new Options(), JavaLevelDb::compact)) {
      put(backend, "a", "k", "z");
      JavaLevelDb.compact(db, bytes("a"), bytes("z"));

      var read = CompletableFuture.supplyAsync(() -> order.blocking(() -> reader.apply(backend)));
      order.reached.await();
      put(backend, "a", "z");
      JavaLevelDb.compact(db, bytes("a"), bytes("z"));
      order.resume.countDown();

      return read.get();
    }
  }

  @Test
  void aMissingTableIsAnError() throws Exception {
    var db = open();
    try (var backend = LevelDb.open((_, _) -> db, directory, new Options(), JavaLevelDb::compact)) {
      put(backend, "a", "k", "z");
      JavaLevelDb.compact(db, bytes("a"), bytes("z"));
    }
    try (var backend =
        LevelDb.open((_, _) -> open(), directory, new Options(), JavaLevelDb::compact)) {
      for (File table : directory.toFile().listFiles((_, name) -> name.endsWith(".sst"))) {
        assertThat(table.delete()).isTrue();
      }

      assertThatThrownBy(() -> backend.get(bytes("k")))
          .hasMessageContainingAll("is damaged", ".sst");
    }
  }

  /// Orders keys by their bytes, and can block a reader at its first comparison.
  private static final class Order implements DBComparator {

    private final CountDownLatch reached = new CountDownLatch(1);
    private final CountDownLatch resume = new CountDownLatch(1);
    private final ThreadLocal<Boolean> isBlocked = ThreadLocal.withInitial(() -> false);

    <T> T blocking(Supplier<T> read) {
      isBlocked.set(true);
      return read.get();
    }

    @Override
    public int compare(byte[] a, byte[] b) {
      if (isBlocked.get()) {
        isBlocked.set(false);
        reached.countDown();
        try {
          resume.await();
        } catch (InterruptedException e) {
          throw new IllegalStateException(e);
        }
      }
      return Arrays.compareUnsigned(a, b);
    }

    @Override
    public String name() {
      return "bytes";
    }

    @Override
    public byte[] findShortestSeparator(byte[] start, byte[] limit) {
      return start;
    }

    @Override
    public byte[] findShortSuccessor(byte[] key) {
      return key;
    }
  }
}
