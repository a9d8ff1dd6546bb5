package sampo.backup.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sampo.backup.bolt.Samples;
import sampo.backup.file.BackupFile.Digest;
import sampo.etcd.mvccpb.KeyValue;

/// A file that is no whole backup is refused, and the message says what it is.
final class BackupFileTest {

  @TempDir private Path folder;
  private Path file;

  @BeforeEach
  void unpack() throws IOException {
    file = Samples.etcd("3.7-full.db", folder);
  }

  private static void assertRefused(Path file, Digest digest, String why) {
    assertThatThrownBy(
            () -> {
              try (var backup = BackupFile.open(file, digest)) {
                backup.verify();
              }
            })
        .isInstanceOf(IOException.class)
        .hasMessageContaining(file.toString())
        .hasMessageContaining(why);
  }

  @Test
  void aChangedValueIsFoundByTheDigest() throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    int at = new String(bytes, StandardCharsets.ISO_8859_1).indexOf("plain");
    bytes[at] = 'P';
    Files.write(file, bytes);
    assertRefused(file, Digest.REQUIRED, "its SHA-256 is another");
    assertRefused(file, Digest.CHECKED, "its SHA-256 is another");
    try (var backup = BackupFile.open(file, Digest.IGNORED)) {
      assertThat(backup.verify().status().keys()).isEqualTo(9);
    }
  }

  @Test
  void aFileThatWasCutOffIsRefused() throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    Files.write(file, Arrays.copyOf(bytes, 20_000));
    assertRefused(file, Digest.IGNORED, "the file ends too early");
    Files.write(file, Arrays.copyOf(bytes, bytes.length - 32));
    assertRefused(file, Digest.REQUIRED, "has no digest at its end");
    try (var backup = BackupFile.open(file, Digest.CHECKED)) {
      assertThat(backup.verify().revision()).isEqualTo(17);
    }
  }

  @Test
  void whatIsNoBackupIsNamed() throws IOException {
    assertRefused(folder.resolve("none"), Digest.REQUIRED, "there is no file");
    assertRefused(Files.createFile(folder.resolve("empty")), Digest.REQUIRED, "is empty");
    assertRefused(folder, Digest.REQUIRED, "is a folder");
    Files.createDirectories(folder.resolve("data/member/snap"));
    Files.createFile(folder.resolve("data/member/snap/db"));
    assertRefused(folder.resolve("data"), Digest.REQUIRED, "is the data folder of an etcd");
    Path text = Files.writeString(folder.resolve("text"), "key: value\n");
    assertRefused(text, Digest.REQUIRED, "the file does not begin as one of bbolt");
  }

  /// A small file must not keep its reader busy for long: here all buckets have the pages of one.
  @Test
  void sharedPagesAreNotReadAgainAndAgain() throws IOException {
    var content = new TreeMap<String, SortedMap<byte[], byte[]>>();
    for (int i = 0; i < 9; i++) {
      var rows = new TreeMap<byte[], byte[]>(Arrays::compareUnsigned);
      rows.put(new byte[] {1}, new byte[i == 0 ? 50_000 : 1]);
      content.put("bucket" + i, rows);
    }
    Samples.write(content, file);
    var bytes = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.LITTLE_ENDIAN);
    int root = (int) bytes.getLong(32) * 4096;
    for (int i = 0; i < 9; i++) {
      int element = root + 16 + 16 * i;
      bytes.putLong(element + bytes.getInt(element + 4) + "bucket0".length(), 2);
    }
    Files.write(file, bytes.array());
    assertRefused(file, Digest.IGNORED, "the rows have more bytes than the file");
  }

  /// `sampo snapshot` has little memory, and a value can have 64 MiB.
  @Test
  void aLargeValueIsInMemoryOnce() throws IOException {
    int large = 16 << 20;
    var rows = new TreeMap<byte[], byte[]>(Arrays::compareUnsigned);
    var pair = KeyValue.newBuilder().setVersion(1).setKey(ByteString.copyFromUtf8("key"));
    rows.put(
        Bucket.revision(2, false),
        pair.setValue(ByteString.copyFrom(new byte[large])).build().toByteArray());
    Samples.write(Map.of("key", rows), file);
    var thread = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = thread.getCurrentThreadAllocatedBytes();
    try (var backup = BackupFile.open(file, Digest.IGNORED)) {
      assertThat(backup.verify().status().keys()).isEqualTo(1);
    }
    assertThat(thread.getCurrentThreadAllocatedBytes() - before)
        .isBetween((long) large, 3L * large / 2);
  }

  /// Each counter counts a part of the keys.
  @Test
  void keysAreCountedInParts() {
    var random = new Random(1);
    var known = new HashSet<ByteString>();
    var whole = new LiveKeys(0, 1);
    var first = new LiveKeys(0, 2);
    var second = new LiveKeys(1, 2);
    for (int i = 0; i < 50_000; i++) {
      var key = ByteString.copyFromUtf8("/registry/" + random.nextInt(10_000));
      boolean exists = random.nextInt(3) > 0;
      if (exists) {
        known.add(key);
      } else {
        known.remove(key);
      }
      whole.set(key, exists);
      first.set(key, exists);
      second.set(key, exists);
    }
    assertThat(whole.count()).isEqualTo(known.size());
    assertThat(first.count()).isBetween(known.size() / 3L, known.size() * 2L / 3);
    assertThat(first.count() + second.count()).isEqualTo(known.size());
  }
}
