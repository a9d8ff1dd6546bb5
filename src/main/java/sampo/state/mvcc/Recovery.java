package sampo.state.mvcc;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import sampo.state.mvcc.index.IndexNode;
import sampo.storage.Backend;
import sampo.storage.BackendException;
import sampo.storage.IoFailure;

/// The state of a store when it is opened.
///
/// A crash of the machine can lose any batch since the last synced one and still keep later
/// batches, because LevelDB's log is a memory-mapped file whose pages reach the disk in any order.
/// In this case all rows after the last synced batch are deleted, and the Raft log applies them
/// again. Nothing else has to be undone: rows of revisions are never changed, tables change in
/// synced batches only, and a compaction is synced before its rows are deleted.
///
/// @param index the keys
/// @param head the head of the store
/// @param durable the head of the last synced write
record Recovery(IndexNode index, StoreHead head, StoreHead durable) {

  private static final int ROWS_PER_WRITE = 10_000;

  /// @param checkpoint the checkpoint of the index; null if there is none
  /// @throws sampo.memory.IndexTooLarge if the index needs more than its room
  /// @throws BackendException if rows of the last synced batch are missing
  static Recovery of(Backend backend, @Nullable IndexCheckpoint checkpoint, IndexLoader.Room room) {
    StoreHead durable = readHead(backend, RowKey.DURABLE);
    StoreHead last = readHead(backend, RowKey.HEAD);
    try {
      var index = new IndexLoader(backend, last, durable, room).from(checkpoint).load();
      return new Recovery(index, last, durable);
    } catch (IndexLoader.Damaged _) {
      return rolledBack(backend, durable, room);
    }
  }

  private static Recovery rolledBack(Backend backend, StoreHead durable, IndexLoader.Room room) {
    while (removeAfter(backend, durable.revision()) == ROWS_PER_WRITE) {}
    backend.write(sink -> sink.put(RowKey.HEAD, durable.toBytes()), true);
    try {
      return new Recovery(
          new IndexLoader(backend, durable, durable, room).load(), durable, durable);
    } catch (IndexLoader.Damaged e) {
      throw new BackendException(String.valueOf(e.getMessage()), IoFailure.DAMAGED);
    }
  }

  static StoreHead readHead(Backend backend, byte[] row) {
    byte[] value = backend.get(row);
    return value == null ? StoreHead.FRESH : StoreHead.of(value);
  }

  private static int removeAfter(Backend backend, long revision) {
    List<byte[]> rows = new ArrayList<>();
    backend.scan(
        RowKey.of(revision + 1),
        (row, _) -> {
          if (RowKey.isRevision(row)) {
            rows.add(row);
          }
          return RowKey.isRevision(row) && rows.size() < ROWS_PER_WRITE;
        });
    backend.write(sink -> rows.forEach(sink::delete), true);
    return rows.size();
  }
}
