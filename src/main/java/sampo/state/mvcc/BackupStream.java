package sampo.state.mvcc;

import java.io.IOException;
import java.io.InputStream;
import sampo.storage.Backend;
import sampo.storage.Crc32cDigest;

/// A backup ([BackupFormat]) that another member of the same cluster sends, because its log no
/// longer has the entries that this member needs.
public final class BackupStream {

  private final BackupReader reader;

  /// @param in the bytes of a backup that [Store#snapshot] has made, and nothing else. They are
  ///   read once
  public BackupStream(InputStream in) {
    this.reader = new BackupReader(in, "the received snapshot", new Crc32cDigest());
  }

  /// Writes the whole store into an empty backend. It has the tables, the revisions and the applied
  /// entry of the other member, and [Store#installedAt] returns that entry.
  ///
  /// The head is written last, after the checksum of the whole snapshot has been verified. Without
  /// it the backend is no store: if this method fails or the process ends before, the rows must be
  /// deleted.
  ///
  /// @return the entry up to which the store has applied the log
  /// @throws IOException if the stream fails, or the backup is damaged; the message is one line for
  ///   the operator
  public Store.Installed install(Backend into) throws IOException {
    var rows = new RestoredRows(into);
    StoreHead head = reader.read(rows::row).head();
    rows.finish(head);
    return Store.Installed.of(head);
  }
}
