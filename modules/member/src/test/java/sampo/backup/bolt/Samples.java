package sampo.backup.bolt;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.GZIPInputStream;

/// Files of etcd, and random content for files of bbolt.
public final class Samples {

  private Samples() {}

  /// Unpacks a file of `modules/member/src/test/resources/etcd`, which etcd has written.
  public static Path etcd(String name, Path folder) throws IOException {
    Path file = folder.resolve(name);
    try (var packed =
        new GZIPInputStream(Samples.class.getResourceAsStream("/etcd/" + name + ".gz"))) {
      Files.copy(packed, file);
    }
    return file;
  }

  /// The rows of each bucket.
  public static SortedMap<String, SortedMap<byte[], byte[]>> random(Random random) {
    var buckets = new TreeMap<String, SortedMap<byte[], byte[]>>();
    int count = random.nextInt(12);
    for (int i = 0; i < count; i++) {
      buckets.put("bucket" + random.nextInt(1000), rows(random));
    }
    return buckets;
  }

  /// Mostly small rows, and sometimes large keys and values, so that all kinds of pages occur.
  private static SortedMap<byte[], byte[]> rows(Random random) {
    var rows = new TreeMap<byte[], byte[]>(Arrays::compareUnsigned);
    int count = 1 << random.nextInt(13);
    int longestKey = random.nextInt(8) == 0 ? Page.MAX_KEY_BYTES : 1 << random.nextInt(8);
    int longestValue = 1 << random.nextInt(16);
    for (long bytes = 0, i = random.nextInt(2); i < count && bytes < 3 << 20; i++) {
      byte[] key = new byte[1 + random.nextInt(longestKey)];
      byte[] value = new byte[random.nextInt(longestValue)];
      random.nextBytes(key);
      random.nextBytes(value);
      rows.put(key, value);
      bytes += key.length + value.length;
    }
    return rows;
  }

  /// Writes a file with a [BoltWriter].
  ///
  /// @return the length that the writer has announced
  public static long write(Map<String, SortedMap<byte[], byte[]>> buckets, Path file)
      throws IOException {
    var sizes = new TreeMap<String, BoltWriter.Size>();
    buckets.forEach((name, rows) -> {
      var size = BoltWriter.Size.EMPTY;
      for (var row : rows.entrySet()) {
        size = size.plus(row.getKey(), row.getValue());
      }
      sizes.put(name, size);
    });
    try (OutputStream out = Files.newOutputStream(file)) {
      var writer = new BoltWriter(sizes, bytes -> write(out, bytes));
      buckets.forEach((name, rows) -> {
        writer.begin(name);
        rows.forEach(writer::row);
        writer.end();
      });
      writer.finish();
      return writer.length();
    }
  }

  private static void write(OutputStream out, byte[] bytes) {
    try {
      out.write(bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
