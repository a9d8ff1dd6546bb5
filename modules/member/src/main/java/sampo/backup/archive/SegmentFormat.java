package sampo.backup.archive;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import sampo.state.lease.LeaseTable;

/// The constants of the bytes of a segment. They are released: a new layout needs a new [#VERSION],
/// and the others stay readable. `src/test/resources/golden` has an example of each.
///
/// A segment is `SAMPOARC`, a frame with the header, and a gzip member for each part. A part is
/// frames with its name and its records. A label ends after the header. The numbers of a frame are
/// big-endian. Those in records are varints, and strings and bytes follow their length.
///
/// ```
/// frame   length (4 bytes), its complement (4), CRC32C of the records of this and all
///         earlier frames of the part (4), records
/// header  format (2), cluster id (8 bytes, little-endian), name of the file, lineage
/// ```
///
/// The records of a part come in this order, each beginning with its type:
///
/// - 1, the time of consecutive revisions: the bytes of a `TimeMark`.
/// - 2 and 3, a put or a deletion of a row of a table: index, revision, time, table, key, and the
///   value of a put.
/// - 4, the changes of tables are unknown, and all their rows follow: a time after those changes.
/// - 5, such a row, as of the end of the segment: table, key, value.
/// - 6 and 7, a put or a deletion of a key: its number in the revision, of which 0 begins the next
///   revision, and the `mvccpb.KeyValue`.
/// - 8, the end.
///
/// The tables are `auth`, `authRoles`, `authUsers` and `leases`, with the rows of the store, and
/// `compaction`, whose one row has an empty key and the compact revision (8 bytes).
final class SegmentFormat {

  static final ByteString MAGIC = ByteString.copyFrom("SAMPOARC", StandardCharsets.US_ASCII);
  static final int VERSION = 2;

  /// The layout of Sampo 0.3: no lineage, and one part that is not compressed. Its records follow
  /// the name in the header.
  static final int UNSTAMPED_VERSION = 1;

  /// The tables that are archived: those that a backup has.
  static final List<String> TABLES = List.of("auth", "authRoles", "authUsers", LeaseTable.TABLE);

  // The types of records, in the order in which they follow the header.
  static final int MARK = 1;
  static final int ROW_PUT = 2;
  static final int ROW_DELETE = 3;
  static final int ALL_TABLES = 4;
  static final int TABLE_ROW = 5;
  static final int KEY_PUT = 6;
  static final int KEY_DELETE = 7;
  static final int END = 8;

  /// The size of etcd's key of a revision, without the `t` of a deletion.
  static final int REVISION_BYTES = 17;

  private SegmentFormat() {}

  /// etcd's key of a revision.
  static byte[] revisionKey(long main, long sub, boolean isDeletion) {
    var key = ByteBuffer.allocate(REVISION_BYTES + (isDeletion ? 1 : 0));
    key.putLong(main).put((byte) '_').putLong(sub);
    return isDeletion ? key.put((byte) 't').array() : key.array();
  }

  static long main(byte[] revisionKey) {
    return ByteBuffer.wrap(revisionKey).getLong(0);
  }

  static long sub(byte[] revisionKey) {
    return ByteBuffer.wrap(revisionKey).getLong(Long.BYTES + 1);
  }

  static boolean isDeletion(byte[] revisionKey) {
    return revisionKey.length > REVISION_BYTES;
  }
}
