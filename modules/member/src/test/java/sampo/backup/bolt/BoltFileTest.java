package sampo.backup.bolt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Files of bbolt have the rows that were written to them, and damaged ones are refused in words.
final class BoltFileTest {

  @TempDir private Path folder;

  /// The hash that `etcdutl snapshot status` prints, over the names of all buckets and all rows.
  private static String hash(Path file) throws IOException {
    var crc = new CRC32C();
    try (var bolt = BoltFile.open(FileChannel.open(file))) {
      for (String bucket : bolt.buckets()) {
        crc.update(bucket.getBytes(StandardCharsets.UTF_8));
        for (var rows = bolt.rows(bucket); rows.next(); ) {
          crc.update(rows.key());
          crc.update(rows.value());
        }
      }
    }
    return Long.toHexString(crc.getValue());
  }

  @ParameterizedTest
  @CsvSource({
    "3.7-full.db, 6f0c2459",
    "3.7-compacted.db, d127eda8",
    "3.7-bumped.db, c2062c4d",
    "3.4.db, b0e7f612"
  })
  void filesOfEtcdAreReadWhole(String name, String hash) throws IOException {
    assertThat(hash(Samples.etcd(name, folder))).isEqualTo(hash);
  }

  @Test
  void anyContentIsReadAsItWasWritten() throws IOException {
    for (int seed = 0; seed < 40; seed++) {
      var content = Samples.random(new Random(seed));
      Path file = folder.resolve("written");
      assertThat(Samples.write(content, file)).as("seed %d", seed).isEqualTo(Files.size(file));
      try (var bolt = BoltFile.open(FileChannel.open(file))) {
        assertThat(bolt.bytes()).isEqualTo(Files.size(file));
        assertThat(bolt.buckets()).isEqualTo(content.keySet());
        for (var bucket : content.entrySet()) {
          var rows = bolt.rows(bucket.getKey());
          for (var row : bucket.getValue().entrySet()) {
            assertThat(rows.next()).as("seed %d", seed).isTrue();
            assertThat(rows.key()).isEqualTo(row.getKey());
            assertThat(rows.value()).isEqualTo(row.getValue());
          }
          assertThat(rows.next()).isFalse();
        }
      }
    }
  }

  /// bbolt keeps up to four rows in one page, however large they are. The file is sparse.
  @Test
  void aPageCanHaveAnySize() throws IOException {
    int size = 20 << 20;
    int rows = 4;
    long pages = 3 + (long) rows * size / 4096 + 1;
    var begin = ByteBuffer.allocate(4 * 4096).order(ByteOrder.LITTLE_ENDIAN);
    new Meta(4096, 2, pages, 1).to(begin.position(16));
    begin.position(2 * 4096).putLong(2).putShort((short) Page.LEAF).putShort((short) 1).putInt(0);
    begin.putInt(Page.BUCKET).putInt(16).putInt(1).putInt(16).put((byte) 'b').putLong(3);
    begin.position(3 * 4096).putLong(3).putShort((short) Page.LEAF).putShort((short) rows);
    begin.putInt((int) pages - 4);
    for (int i = 0; i < rows; i++) {
      begin.putInt(0).putInt(16 * (rows - i) + i * size).putInt(1).putInt(size - 1);
    }
    long first = begin.position();
    Path file = folder.resolve("large");
    try (var out = new RandomAccessFile(file.toFile(), "rw")) {
      out.write(begin.array());
      out.setLength(pages * 4096);
      for (int i = 1; i <= rows; i++) {
        out.seek(first + (long) i * size - 1);
        out.write(i); // the last byte of a value
        out.write(i); // the next key
      }
      try (var bolt = BoltFile.open(FileChannel.open(file))) {
        var row = bolt.rows("b");
        for (int i = 0; i < rows; i++) {
          assertThat(row.next()).isTrue();
          assertThat(row.key()).containsExactly(i);
          assertThat(row.value().length).isEqualTo(size - 1);
          assertThat(row.value()[size - 2]).isEqualTo((byte) (i + 1));
        }
        assertThat(row.next()).isFalse();
      }
      out.seek(3 * 4096 + 16 + 12);
      out.writeInt(Integer.reverseBytes(3 * size));
    }
    assertThatThrownBy(() -> hash(file)).hasMessageContaining("overlap the next row");
  }

  /// bbolt uses the other meta page, whatever the page size is.
  @ParameterizedTest
  @ValueSource(ints = {0, 4096})
  void oneMetaPageIsEnough(int damaged) throws IOException {
    Path file = changed("3.7-full.db", bytes -> bytes.put(damaged + 50, (byte) 7));
    assertThat(hash(file)).isEqualTo("6f0c2459");
  }

  private Path changed(String name, Consumer<ByteBuffer> change) throws IOException {
    Path file = Samples.etcd(name, folder);
    var bytes = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.LITTLE_ENDIAN);
    change.accept(bytes);
    return Files.write(file, Arrays.copyOf(bytes.array(), bytes.limit()));
  }

  private void assertRefused(String why, Consumer<ByteBuffer> change) throws IOException {
    Path file = changed("3.7-compacted.db", change);
    assertThatThrownBy(() -> hash(file))
        .isInstanceOf(BoltException.class)
        .hasMessageMatching(why + " \\(at byte \\d+\\)");
    Files.delete(file);
  }

  /// The file has its root bucket in page 2, from byte 8192 on.
  @Test
  void damageIsReportedWithItsPlace() throws IOException {
    assertRefused("the file does not begin as one of bbolt", bytes -> bytes.limit(0));
    assertRefused("the file does not begin as one of bbolt", bytes -> bytes.limit(60));
    assertRefused(
        "the file ends too early: it has had 51 pages of 4096 bytes",
        bytes -> bytes.limit(200_000));
    assertRefused(
        "the file is from a machine with another byte order, and can only be read on such a one",
        bytes -> bytes.putInt(16, Integer.reverseBytes(Meta.MAGIC)).putInt(4096 + 16, 0));
    assertRefused(
        "the file has version 3 of bbolt's format",
        bytes -> bytes.putInt(20, 3).putInt(4096 + 20, 3));
    assertRefused(
        "both meta pages fail their checksums", bytes -> bytes.putInt(24, 3).putInt(4096 + 24, 3));
    assertRefused("page 2 says that it is page 3", bytes -> bytes.putInt(8192, 3));
    assertRefused("page 2 goes on after the end", bytes -> bytes.putInt(8192 + 12, 900));
    assertRefused(
        "a page that is neither branch nor leaf, but 0x10",
        bytes -> bytes.putShort(8200, (short) 16));
    assertRefused(
        "60000 elements do not fit into their page", bytes -> bytes.putShort(8202, (short) 60000));
    assertRefused("a key of 4294967295 bytes", bytes -> bytes.putInt(8192 + 16 + 8, -1));
    assertRefused(
        "70000 bytes lie outside of their page", bytes -> bytes.putInt(8192 + 16 + 12, 70000));
    assertRefused("a row outside of buckets", bytes -> bytes.putInt(8192 + 16, 0));
  }

  /// The second child of a branch page becomes the first one, and a branch page its own child.
  @Test
  void aCycleOfPagesIsNotFollowed() throws IOException {
    assertRefused(
        "page \\d+ is in its tree twice|a key belongs into a later page|keys are not in their order"
            + "|a page begins with a lower key than its branch page says",
        bytes -> {
          int branch = branchPage(bytes);
          bytes.putLong(branch + 16 + 16 + 8, bytes.getLong(branch + 16 + 8));
        });
    assertRefused(
        "page \\d+ is in its tree twice",
        bytes -> {
          int branch = branchPage(bytes);
          bytes.putLong(branch + 16 + 8, branch / 4096);
        });
  }

  /// The top page of the bucket `key`.
  private static int branchPage(ByteBuffer bytes) {
    for (int page = 8192; page < bytes.limit(); page += 4096) {
      if (bytes.getShort(page + 8) == Page.BRANCH && bytes.getInt(page) == page / 4096) {
        return page;
      }
    }
    throw new AssertionError("no branch page");
  }

  /// A changed byte gives other rows or a [BoltException], never another failure.
  @Test
  void anyChangedByteIsHandled() throws IOException {
    var random = new Random(1);
    byte[] good = Files.readAllBytes(Samples.etcd("3.7-compacted.db", folder));
    Path file = folder.resolve("changed");
    int refused = 0;
    for (int i = 0; i < 300; i++) {
      byte[] bytes = good.clone();
      int page = random.nextInt(51) * 4096;
      bytes[page + random.nextInt(60)] = (byte) random.nextInt(256);
      Files.write(file, bytes);
      try {
        hash(file);
      } catch (BoltException expected) {
        refused++;
      }
    }
    assertThat(refused).isBetween(20, 280);
  }
}
