package sampo.backup.archive;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import sampo.storage.Backend;
import sampo.storage.JavaLevelDb;
import sampo.storage.NativeLevelDb;
import sampo.storage.NativeLibrary;

/// Sorted rows in a temporary directory that only this user can read, and that [#close] deletes.
final class ScratchRows implements Closeable {

  private static final int BATCH_BYTES = 2 << 20;

  /// The approximate memory of a row beside its bytes.
  private static final int ROW_BYTES = 128;

  @SuppressWarnings("ArrayRecordComponent") // a carrier that is never compared
  record Row(byte[] key, byte[] value) {}

  @FunctionalInterface
  interface Visitor {
    void visit(byte[] key, byte[] value) throws IOException;
  }

  private final Path directory;
  private final Backend backend;

  /// The changes that are not written yet; null values are deletions. A key that changes often is
  /// written once.
  private final Map<ByteBuffer, byte @Nullable []> waiting = new HashMap<>();

  private long waitingBytes;

  ScratchRows(Path parent) throws IOException {
    directory = Files.createTempDirectory(parent, "sampo-past");
    try {
      Path rows = directory.resolve("rows");
      backend =
          NativeLibrary.load(directory.resolve("native"))
              ? NativeLevelDb.open(rows)
              : JavaLevelDb.open(rows);
    } catch (RuntimeException failed) {
      delete();
      throw failed;
    }
  }

  /// @param value null to delete the row
  void set(byte[] key, byte @Nullable [] value) {
    waiting.put(ByteBuffer.wrap(key), value);
    waitingBytes += ROW_BYTES + (long) key.length + (value == null ? 0 : value.length);
    if (waitingBytes >= BATCH_BYTES) {
      flush();
    }
  }

  boolean contains(byte[] key) {
    var wrapped = ByteBuffer.wrap(key);
    return (waiting.containsKey(wrapped) ? waiting.get(wrapped) : backend.get(key)) != null;
  }

  @SuppressWarnings("ByteBufferBackingArray") // each buffer wraps a whole array
  private void flush() {
    if (!waiting.isEmpty()) {
      backend.write(
          sink ->
              waiting.forEach((key, value) -> {
                if (value == null) {
                  sink.delete(key.array());
                } else {
                  sink.put(key.array(), value);
                }
              }),
          false);
    }
    waiting.clear();
    waitingBytes = 0;
  }

  /// The rows with a prefix from the key `from` on, until they have about `maxBytes`.
  List<Row> page(byte[] prefix, byte[] from, int maxBytes) {
    flush();
    var page = new ArrayList<Row>();
    var bytes = new long[1];
    backend.scan(
        from,
        (key, value) -> {
          int length = prefix.length;
          if (key.length < length || !Arrays.equals(key, 0, length, prefix, 0, length)) {
            return false;
          }
          page.add(new Row(key, value));
          bytes[0] += ROW_BYTES + (long) key.length + value.length;
          return bytes[0] < maxBytes;
        });
    return page;
  }

  /// Visits the rows with a prefix, whose keys it omits. The visitor may set rows.
  void visit(byte[] prefix, Visitor visitor) throws IOException {
    for (var page = page(prefix, prefix, BATCH_BYTES); !page.isEmpty(); ) {
      for (Row row : page) {
        visitor.visit(Arrays.copyOfRange(row.key, prefix.length, row.key.length), row.value);
      }
      byte[] last = page.getLast().key;
      page = page(prefix, Arrays.copyOf(last, last.length + 1), BATCH_BYTES);
    }
  }

  @Override
  public void close() throws IOException {
    try {
      backend.close();
    } finally {
      delete();
    }
  }

  private void delete() throws IOException {
    if (Files.exists(directory)) {
      try (Stream<Path> files = Files.walk(directory)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.deleteIfExists(file);
        }
      }
    }
  }
}
