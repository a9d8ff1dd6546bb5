package sampo.state.apply;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.List;
import sampo.raft.EntryId;
import sampo.raft.proposal.ProposalKind;
import sampo.state.mvcc.Batch;
import sampo.state.mvcc.RowKey;
import sampo.state.mvcc.Store;

/// The entries of the log that no member could apply because of a bug. They had no effect. The
/// newest ones are kept in a table of the store, which is the same on all members.
///
/// A later release in which the bug is fixed applies such an entry if it rebuilds a store from the
/// log. That store then differs from the others, and has to be replaced by one of theirs.
public final class RefusedEntries {

  /// The table of the store with the refused entries, by index.
  static final String TABLE = "refused";

  private static final int MAX = 100;

  private RefusedEntries() {}

  /// Records a refused entry.
  ///
  /// @param kind the kind of its proposal; UNKNOWN if it is unreadable
  /// @param bug the failure. Only its type is recorded, because all members must record the same.
  public static void add(
      Store store, Batch batch, EntryId entry, ProposalKind kind, Throwable bug) {
    var rows = store.rows(TABLE);
    rows.stream()
        .limit(Math.max(0, rows.size() + 1 - MAX))
        .forEach(row -> batch.deleteRow(TABLE, row.key()));
    var text = "term %d: %s, %s".formatted(entry.term(), kind, bug.getClass().getName());
    batch.putRow(TABLE, RowKey.ofId(entry.index()), ByteString.copyFromUtf8(text));
  }

  /// The index of the newest refused entry; 0 if there is none.
  public static long last(Store store) {
    var rows = store.rows(TABLE);
    return rows.isEmpty() ? 0 : index(rows.getLast());
  }

  /// Describes the refused entries after an index, oldest first.
  public static List<String> after(Store store, long index) {
    return store.rows(TABLE).stream()
        .filter(row -> index(row) > index)
        .map(RefusedEntries::describe)
        .toList();
  }

  private static long index(Store.Row row) {
    return row.key().asReadOnlyByteBuffer().getLong();
  }

  private static String describe(Store.Row row) {
    return "refused log entry %d of %s"
        .formatted(index(row), row.value().toString(StandardCharsets.UTF_8));
  }
}
