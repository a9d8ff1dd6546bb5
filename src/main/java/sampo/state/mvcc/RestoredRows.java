package sampo.state.mvcc;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import sampo.raft.Lineage;
import sampo.raft.Recovered;
import sampo.storage.Backend;

/// Writes the rows of a backup into an empty backend, in writes of bounded size that are not
/// synced. The store can be opened once [#finish] has written its head.
public final class RestoredRows {

  /// A write is full when its rows have this size. One row can make it larger.
  private static final int WRITE_BYTES = 256 << 10;

  /// The entry of a new cluster's log that stands for the content of a backup. No leader has
  /// written it, so it has term 0. The log begins after it: a member without this store cannot
  /// begin with the first entry of the log, but takes the store of another member.
  private static final Store.Installed CONTENT = new Store.Installed(1, 0);

  private final Backend into;
  private final List<byte[][]> waiting = new ArrayList<>();
  private long waitingBytes;

  public RestoredRows(Backend into) {
    this.into = into;
  }

  /// Adds a revision of a key.
  ///
  /// @param key the key of the row as etcd has it, see [StoreImage#seekRevisions]
  public void revision(byte[] key, byte[] value) {
    byte[] row = new byte[RowKey.FIRST_REVISION.length + key.length];
    row[0] = RowKey.FIRST_REVISION[0];
    System.arraycopy(key, 0, row, 1, key.length);
    row(row, value);
  }

  /// Adds a row of a table.
  public void row(String table, ByteString key, ByteString value) {
    row(RowKey.inTable(table, key), value.toByteArray());
  }

  /// Sets the lineage with which the new store begins.
  public void lineage(Lineage lineage) {
    if (!lineage.equals(Lineage.NONE)) {
      row(RowKey.LINEAGE, lineage.toBytes().toByteArray());
    }
  }

  /// Records the restore in a store that is finished. Of the time in the backup and the given one,
  /// the later one counts: an idle cluster keeps the state of its last write.
  public void describe(Recovered restore) throws IOException {
    byte[] row = into.get(RowKey.LINEAGE);
    Lineage lineage = row == null ? Lineage.NONE : Lineage.of(ByteString.copyFrom(row));
    Recovered saved = lineage.recovered();
    long millis = Math.max(restore.stateMillis(), saved == null ? 0 : saved.stateMillis());
    var described = lineage.with(new Recovered(restore.kind(), restore.revision(), millis));
    into.write(sink -> sink.put(RowKey.LINEAGE, described.toBytes().toByteArray()), true);
  }

  /// Adds a row of any kind.
  void row(byte[] key, byte[] value) {
    waiting.add(new byte[][] {key, value});
    waitingBytes += key.length + value.length;
    if (waitingBytes >= WRITE_BYTES) {
      flush();
    }
  }

  private void flush() {
    into.write(sink -> waiting.forEach(row -> sink.put(row[0], row[1])), false);
    waiting.clear();
    waitingBytes = 0;
  }

  /// Makes the rows the store of a new cluster, which has applied the first entry of its log.
  ///
  /// @param revision the store revision, not below that of any row
  /// @param compactRevision the revision of the last compaction; -1 if there was none. All later
  ///   revisions must be there
  public void finish(long revision, long compactRevision) {
    finish(new StoreHead(revision, compactRevision, CONTENT.index(), CONTENT.term()));
  }

  /// Makes a copy of another member's database a store of this member, as [BackupStream#install]
  /// does with rows.
  ///
  /// @param appliedIndex the last entry that the other member's store had applied
  /// @return that entry; null if the copy ends with another one, and then nothing is written
  public Store.@Nullable Installed adopt(long appliedIndex) {
    byte[] row = into.get(RowKey.HEAD);
    StoreHead head = row == null ? StoreHead.FRESH : StoreHead.of(row);
    if (head.appliedIndex() != appliedIndex) {
      return null;
    }
    finish(head);
    return Store.Installed.of(head);
  }

  /// The revision of a store that is finished.
  public long storeRevision() {
    return StoreHead.of(Objects.requireNonNull(into.get(RowKey.HEAD))).revision();
  }

  /// Writes the head of the store and makes everything durable.
  void finish(StoreHead head) {
    flush();
    into.write(
        sink -> {
          sink.put(RowKey.HEAD, head.toBytes());
          sink.put(RowKey.DURABLE, head.toBytes());
          sink.put(RowKey.INSTALLED, head.toBytes());
        },
        true);
  }
}
