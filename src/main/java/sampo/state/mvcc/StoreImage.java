package sampo.state.mvcc;

import java.util.Arrays;
import sampo.storage.Backend;

/// All rows of a store as they were after one applied entry, in parts: the revisions of keys, and
/// each table. Close it soon: until then it keeps deleted rows on disk.
///
/// Only one thread at a time may use it.
public final class StoreImage implements AutoCloseable {

  private final CommittedState state;
  private final Backend.Cursor rows;
  private byte[] part = RowKey.FIRST_REVISION;

  private StoreImage(CommittedState state, Backend.Cursor rows) {
    this.state = state;
    this.rows = rows;
  }

  /// Takes the state and the rows of the same commit. They differ if a commit comes in between; the
  /// next attempt follows at once, because an attempt takes less time than a commit.
  static StoreImage of(Store store) {
    while (true) {
      CommittedState state = store.view().state();
      Backend.Cursor rows = store.cursor();
      if (BackupSource.readHead(rows).equals(state.head())) {
        return new StoreImage(state, rows);
      }
      rows.close();
    }
  }

  public long revision() {
    return state.revision();
  }

  /// The index of the last entry that is applied.
  public long appliedIndex() {
    return state.head().appliedIndex();
  }

  /// The revision of the last compaction; -1 if there was none.
  public long compactRevision() {
    return state.compactRevision();
  }

  /// The most revisions that [#visit] can find. Some of them may have been removed by a compaction.
  public long revisions() {
    return state.index().revisions();
  }

  /// The size of these rows, keys and values as [#visit] shows them.
  public long revisionBytes() {
    return state.index().weight - state.index().revisions();
  }

  /// Moves to the first revision. The keys of its rows are those of etcd: the store revision (8
  /// bytes), `_`, the position among its changes (8 bytes), and `t` for a deletion. The values are
  /// of the type `mvccpb.KeyValue`.
  public void seekRevisions() {
    part = RowKey.FIRST_REVISION;
    rows.seek(part);
  }

  /// Moves to the first row of a table.
  public void seekTable(String table) {
    part = RowKey.table(table);
    rows.seek(part);
  }

  /// Visits the next rows of the current part.
  ///
  /// @return false if there are no more
  public boolean visit(Backend.Visitor visitor) {
    var ended = new boolean[1];
    boolean more =
        rows.visit((row, value) -> {
          ended[0] = !isInPart(row);
          return !ended[0]
              && visitor.visit(Arrays.copyOfRange(row, part.length, row.length), value);
        });
    return more && !ended[0];
  }

  private boolean isInPart(byte[] row) {
    return row.length >= part.length && Arrays.equals(row, 0, part.length, part, 0, part.length);
  }

  @Override
  public void close() {
    rows.close();
  }
}
