package sampo.state.mvcc;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import sampo.state.mvcc.index.KeyRevision;

/// The keys of the rows in the backend. The first byte is the type of the row:
///
/// - `k` main `_` sub, followed by `t` for a tombstone: a revision of a key. Both numbers have 8
///   bytes, big-endian, so that rows are in the order in which they were written. Apart from the
///   first byte this is etcd's layout (`server/storage/mvcc/revision.go`). The value is a
///   `mvccpb.KeyValue`.
/// - `s`: the [StoreHead] of the last batch. `sd`: the one of the last synced batch. `si`: the one
///   that the store had when it was received from another member. These rows belong to one member
///   and are in no backup.
/// - `sl`: the [sampo.raft.Lineage], then the [sampo.raft.TermMarks].
/// - `sm` number: a row of [RevisionTimes].
/// - `t` table 0 key: a row of a table beside the keys.
///
/// The rows of the head sort after those of revisions. LevelDB can then move files of old revisions
/// to a lower level without rewriting them together with the head.
public final class RowKey {

  /// The row of the [StoreHead].
  static final byte[] HEAD = {'s'};

  /// The row of the [StoreHead] of the last synced batch.
  static final byte[] DURABLE = {'s', 'd'};

  /// The row of the [StoreHead] that was received from another member. It exists only in stores
  /// that [BackupStream] has installed.
  static final byte[] INSTALLED = {'s', 'i'};

  /// The row of the lineage. It sorts before the times: from there on, an older release that sends
  /// its store stops at the first row that it does not know.
  static final byte[] LINEAGE = {'s', 'l'};

  /// The prefix of the rows of revisions.
  static final byte[] FIRST_REVISION = {'k'};

  /// The prefix of the rows of [RevisionTimes]. They sort before the tables, so that no release
  /// includes them in a hash.
  static final byte[] FIRST_TIME = {'s', 'm'};

  /// The prefix of the rows of tables.
  static final byte[] FIRST_TABLE = {'t'};

  private static final int MAIN = 1;
  private static final int SUB = MAIN + Long.BYTES + 1;
  private static final int LENGTH = SUB + Long.BYTES;

  private RowKey() {}

  static byte[] of(KeyRevision keyRevision) {
    byte[] key = new byte[keyRevision.isTombstone() ? LENGTH + 1 : LENGTH];
    ByteBuffer.wrap(key)
        .put((byte) 'k')
        .putLong(keyRevision.main())
        .put((byte) '_')
        .putLong(keyRevision.sub());
    if (keyRevision.isTombstone()) {
      key[LENGTH] = 't';
    }
    return key;
  }

  /// The key of the first row of a store revision.
  static byte[] of(long main) {
    return of(new KeyRevision(0, main, 0, 1, 0));
  }

  /// The size of the row of a revision, key and value.
  static int weight(boolean tombstone, int valueBytes) {
    return (tombstone ? LENGTH + 1 : LENGTH) + valueBytes;
  }

  static boolean isRevision(byte[] row) {
    return row[0] == 'k';
  }

  static boolean isTime(byte[] row) {
    return row.length > 1 && row[0] == FIRST_TIME[0] && row[1] == FIRST_TIME[1];
  }

  /// Whether a row that begins with `k` has the format of [#of].
  static boolean isWellFormed(byte[] row) {
    return (row.length == LENGTH || isTombstone(row)) && row[SUB - 1] == '_';
  }

  static boolean isTombstone(byte[] row) {
    return row.length == LENGTH + 1 && row[LENGTH] == 't';
  }

  static long main(byte[] row) {
    return ByteBuffer.wrap(row).getLong(MAIN);
  }

  static int sub(byte[] row) {
    return Math.toIntExact(ByteBuffer.wrap(row).getLong(SUB));
  }

  /// The prefix of the rows of a table.
  static byte[] table(String table) {
    return ("t" + table + '\0').getBytes(StandardCharsets.UTF_8);
  }

  /// The key of a table row for an id: 8 bytes, big-endian, so that rows are in the order of the
  /// ids as unsigned numbers.
  public static ByteString ofId(long id) {
    return ByteString.copyFrom(ByteBuffer.allocate(Long.BYTES).putLong(id).flip());
  }

  /// The key of a table row for a type and an id: 4 and 8 bytes, big-endian.
  public static ByteString ofId(int type, long id) {
    var key = ByteBuffer.allocate(Integer.BYTES + Long.BYTES).putInt(type).putLong(id);
    return ByteString.copyFrom(key.flip());
  }

  static byte[] inTable(String table, ByteString key) {
    return ByteString.copyFrom(table(table)).concat(key).toByteArray();
  }
}
