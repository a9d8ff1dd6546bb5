package sampo.backup.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import sampo.etcd.EtcdVersion;
import sampo.state.apply.AlarmMachine;
import sampo.state.apply.MemberTable;
import sampo.state.mvcc.Backup;
import sampo.state.mvcc.Throttle;
import sampo.storage.Backend;

/// A backup in the format that Sampo 0.1 has written, which is also that of the stores that members
/// send each other.
final class ReleasedFile extends BackupFile {

  private static final byte[] MAGIC = "SAMPOBAK".getBytes(StandardCharsets.US_ASCII);

  /// The tables that are only valid in the old cluster.
  private static final Set<String> OLD_CLUSTER = Set.of(MemberTable.TABLE, AlarmMachine.TABLE);

  /// The memory in the index of a row with a key of a usual length.
  private static final long INDEX_BYTES_OF_ROW = 80;

  private final FileChannel file;
  private final Backup backup;

  /// @param name names the file in messages
  ReleasedFile(FileChannel file, String name) {
    this.file = file;
    this.backup = new Backup(file, name);
  }

  static boolean isOne(byte[] begin) {
    return startsWith(begin, MAGIC);
  }

  @Override
  public Content verify(Throttle throttle) throws IOException {
    Backup.Content found = backup.verify();
    int hash = ByteBuffer.wrap(digest()).getInt();
    return new Content(
        new Status(hash, found.revision(), found.rows(), found.bytes(), EtcdVersion.STORAGE),
        found.revision(),
        found.compactRevision(),
        found.rows(),
        found.bytes(),
        found.bytes(),
        found.rows() * INDEX_BYTES_OF_ROW);
  }

  @Override
  public byte[] digest() throws IOException {
    return backup.digest();
  }

  @Override
  public void restore(Backend into, long bump) throws IOException {
    var _ = backup.restore(into, bump, OLD_CLUSTER);
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
