package sampo.state.mvcc;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import sampo.storage.Backend;

/// A backup file ([BackupFormat]), to be verified or restored.
public final class Backup {

  private final FileChannel file;
  private final String name;

  /// @param file stays open
  /// @param name names the file in messages
  public Backup(FileChannel file, String name) {
    this.file = file;
    this.name = name;
  }

  /// The content of a backup.
  ///
  /// @param revision the store revision
  /// @param compactRevision the revision of the last compaction; -1 if there was none
  /// @param rows the number of rows, those of tables included
  /// @param bytes the size of the file
  public record Content(long revision, long compactRevision, long rows, long bytes) {}

  /// Reads the whole file and verifies all checksums.
  ///
  /// @throws IOException if the file is damaged or no backup; the message is one line for the
  ///   operator
  public Content verify() throws IOException {
    return read((_, _) -> {});
  }

  /// The SHA-256 at the end of the file, which identifies the backup.
  public byte[] digest() throws IOException {
    file.position(file.size() - BackupFormat.DIGEST_BYTES);
    return Channels.newInputStream(file).readNBytes(BackupFormat.DIGEST_BYTES);
  }

  /// Writes the content of the backup into an empty backend. The resulting store belongs to a new
  /// cluster, and has applied the first entry of its log.
  ///
  /// @param bump the number of revisions to skip, so that a client which saw revisions after the
  ///   backup never sees the same revision with another content. All revisions up to there count as
  ///   compacted. 0 to skip none
  /// @param without tables that belong to the old cluster and are left out
  /// @throws IOException if the file is damaged; the message is one line for the operator, and the
  ///   backend is unusable
  public Content restore(Backend into, long bump, Set<String> without) throws IOException {
    var rows = new RestoredRows(into);
    List<byte[]> omitted = without.stream().map(RowKey::table).toList();
    Content content =
        read((key, value) -> {
          if (omitted.stream().noneMatch(table -> startsWith(key, table))) {
            rows.row(key, value);
          }
        });
    long revision = Math.addExact(content.revision(), bump);
    rows.finish(revision, bump > 0 ? revision : content.compactRevision());
    return content;
  }

  private static boolean startsWith(byte[] key, byte[] prefix) {
    return key.length >= prefix.length
        && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
  }

  private Content read(BackupReader.Rows rows) throws IOException {
    var in = new BufferedInputStream(Channels.newInputStream(file.position(0)), 1 << 16);
    var reader = new BackupReader(in, name, BackupSource.sha256());
    long size = file.size();
    if (size % BackupFormat.BLOCK != BackupFormat.DIGEST_BYTES) {
      throw reader.damaged("its length of " + size + " bytes is not that of a whole backup");
    }
    BackupReader.Summary all = reader.read(rows);
    StoreHead head = all.head();
    return new Content(head.revision(), head.compactRevision(), all.rows(), all.bytes());
  }
}
