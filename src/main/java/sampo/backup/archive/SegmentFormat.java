package sampo.backup.archive;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import sampo.state.lease.LeaseTable;

/// The constants of the bytes of a segment, which docs/internals/data-files.md describes. They are
/// released: a new layout needs a new [#VERSION], and the others stay readable.
final class SegmentFormat {

  static final ByteString MAGIC = ByteString.copyFrom("SAMPOARC", StandardCharsets.US_ASCII);
  static final int VERSION = 2;

  /// The layout of Sampo 0.3: no lineage, and one part that is not compressed.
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
