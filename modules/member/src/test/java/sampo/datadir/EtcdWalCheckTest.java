package sampo.datadir;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sampo.backup.bolt.Samples;
import sampo.backup.file.BackupFile;

/// A database of etcd beside WALs of each shape. Indexes are relative to its last entry.
final class EtcdWalCheckTest {

  private static final int PUT = 4;
  private static final int DELETE = 5;
  private static final int AUTHENTICATE = 1012;

  @TempDir private Path member;
  private long applied;
  private int files;

  @BeforeEach
  void copyDatabase() throws IOException {
    Files.createDirectory(member.resolve("wal"));
    Path database = Files.createDirectory(member.resolve("snap")).resolve("db");
    Files.move(Samples.etcd("3.4.db", member), database);
    try (var file = BackupFile.open(database, BackupFile.Digest.IGNORED)) {
      applied = file.consistentIndex();
    }
  }

  private static ByteString message(int numberField, long number, int field, ByteString bytes) {
    return UnknownFieldSet.newBuilder()
        .addField(numberField, UnknownFieldSet.Field.newBuilder().addVarint(number).build())
        .addField(field, UnknownFieldSet.Field.newBuilder().addLengthDelimited(bytes).build())
        .build()
        .toByteString();
  }

  private Path addFile(int first, int... requests) throws IOException {
    var bytes = ByteBuffer.allocate(1000);
    for (int i = 0; i < requests.length; i++) {
      var entry = message(3, applied + first + i, 4, message(1, 7, requests[i], ByteString.EMPTY));
      var record = message(1, EtcdWal.ENTRY, 3, entry);
      bytes.putLong(Long.reverseBytes(record.size())).put(record.toByteArray());
    }
    Path file = member.resolve("wal/%016x-%016x.wal".formatted(files++, applied + first));
    return Files.write(file, Arrays.copyOf(bytes.array(), bytes.position()));
  }

  private String line() {
    return EtcdWalCheck.ofMember(member).line();
  }

  @Test
  void onlyWritesAfterTheDatabaseAreMissing() throws IOException {
    addFile(-1, PUT, PUT, AUTHENTICATE);
    assertThat(line()).contains("has all writes");
    addFile(2, PUT, PUT, PUT);
    assertThat(line()).contains("(puts: 3)", "snapshot save");
    addFile(3, DELETE);
    assertThat(line()).as("replaced entries").contains("(deletions: 1, puts: 1)");
  }

  @Test
  void aWalThatDoesNotFitProvesNothing() throws IOException {
    assertThat(line()).contains("may lack", "--wal-dir");
    addFile(-2, PUT);
    assertThat(line()).contains("may lack", "the WAL ends at");
    addFile(5, AUTHENTICATE);
    assertThat(line()).contains("may lack", "entries %d to %d".formatted(applied + 1, applied + 4));
  }

  @Test
  void aTornOrCorruptWalMayHideWrites() throws IOException {
    Path file = addFile(0, PUT, PUT, PUT);
    byte[] bytes = Files.readAllBytes(file);
    Files.write(file, Arrays.copyOf(bytes, bytes.length - 3));
    assertThat(line()).contains("(puts: 1)", "More may be missing");
    Arrays.fill(bytes, bytes.length / 3, 2 * bytes.length / 3, (byte) 0);
    Files.write(file, bytes);
    assertThat(line()).contains("may lack", "torn or corrupt");
  }
}
