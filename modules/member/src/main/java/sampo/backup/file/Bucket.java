package sampo.backup.file;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import sampo.backup.bolt.BoltWriter;
import sampo.state.lease.Lease;
import sampo.state.lease.LeaseTable;

/// A bucket of etcd, and the table of the store with the same content.
///
/// @param table empty if the store has none
record Bucket(String name, String table) {

  static final Bucket KEY = new Bucket("key", "");
  static final Bucket META = new Bucket("meta", "");
  static final Bucket CLUSTER = new Bucket("cluster", "");
  static final Bucket LEASE = new Bucket("lease", LeaseTable.TABLE);
  static final Bucket AUTH = new Bucket("auth", "auth");
  static final Bucket USERS = new Bucket("authUsers", "authUsers");
  static final Bucket ROLES = new Bucket("authRoles", "authRoles");

  /// The users and roles whose names are too long for keys of bbolt, by a running number. Sampo 0.2
  /// has accepted such names. A file has these buckets only if they have rows; etcd ignores them.
  static final Bucket LONG_USERS = new Bucket("sampoLongUsers", USERS.table);

  static final Bucket LONG_ROLES = new Bucket("sampoLongRoles", ROLES.table);

  /// The buckets whose rows come from tables.
  static final List<Bucket> TABLES = List.of(LEASE, AUTH, USERS, ROLES, LONG_USERS, LONG_ROLES);

  /// The buckets that a new cluster begins without rows.
  private static final List<Bucket> OF_ONE_CLUSTER =
      Stream.of("alarm", "cluster", "members", "members_removed")
          .map(name -> new Bucket(name, ""))
          .toList();

  static final byte[] AUTH_ENABLED = ascii("authEnabled");
  static final byte[] AUTH_REVISION = ascii("authRevision");

  /// The row of [#CLUSTER] with the id of a cluster of Sampo, in 8 bytes. etcd ignores it.
  static final byte[] CLUSTER_ID = ascii("sampoClusterId");

  /// The row of [#CLUSTER] with the lineage of a store that is restored from the backup.
  static final byte[] LINEAGE = ascii("sampoLineage");

  static final byte[] CONF_STATE = ascii("confState");
  static final byte[] FINISHED_COMPACTION = ascii("finishedCompactRev");
  static final byte[] SCHEDULED_COMPACTION = ascii("scheduledCompactRev");
  static final byte[] CONSISTENT_INDEX = ascii("consistent_index");
  static final byte[] STORAGE_VERSION = ascii("storageVersion");

  private static final int REVISION_BYTES = 17;

  /// A higher one would leave no room for later revisions.
  private static final long MAX_REVISION = Long.MAX_VALUE - (1 << 20);

  private static final int ID = 1 << 3;
  private static final int TTL = 2 << 3;
  private static final int REMAINING = 3 << 3;

  static Stream<Bucket> all() {
    return Stream.of(Stream.of(KEY, META), TABLES.stream(), OF_ONE_CLUSTER.stream())
        .flatMap(buckets -> buckets);
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  // -- revisions, the keys of the bucket `key`

  /// The first row of a store revision, or the first deletion in it.
  static byte[] revision(long main, boolean deletion) {
    var key = ByteBuffer.allocate(deletion ? REVISION_BYTES + 1 : REVISION_BYTES);
    key.putLong(main).put((byte) '_').putLong(0);
    return deletion ? key.put((byte) 't').array() : key.array();
  }

  /// Whether a row of the bucket `key` has the key of a revision.
  static boolean isRevision(byte[] key) {
    return (key.length == REVISION_BYTES || isDeletion(key))
        && key[Long.BYTES] == '_'
        && main(key) >= 0
        && main(key) <= MAX_REVISION
        && sub(key) >= 0
        && sub(key) <= Integer.MAX_VALUE;
  }

  static boolean isDeletion(byte[] key) {
    return key.length == REVISION_BYTES + 1 && key[REVISION_BYTES] == 't';
  }

  static long main(byte[] key) {
    return ByteBuffer.wrap(key).getLong(0);
  }

  static long sub(byte[] key) {
    return ByteBuffer.wrap(key).getLong(Long.BYTES + 1);
  }

  // -- the rows of tables

  boolean isForLongNames() {
    return equals(LONG_USERS) || equals(LONG_ROLES);
  }

  /// The key in the bucket for a row of the table; null if the row belongs to another bucket.
  ///
  /// @param number the position of the row in the table
  byte @Nullable [] keyFor(byte[] key, long number) {
    boolean isLong = key.length > BoltWriter.MAX_KEY_BYTES;
    if (isLong != isForLongNames()) {
      return null;
    }
    return isLong ? ByteBuffer.allocate(Long.BYTES).putLong(number).array() : key;
  }

  /// The value in the bucket for a row of the table.
  byte[] fromTable(byte[] key, byte[] value) {
    return this == LEASE
        ? encode(Lease.of(ByteString.copyFrom(key), ByteString.copyFrom(value)))
        : value;
  }

  private static byte[] encode(Lease lease) {
    var bytes = new byte[3 * 11];
    var out = CodedOutputStream.newInstance(bytes);
    try {
      out.writeInt64(1, lease.id());
      out.writeInt64(2, lease.ttl());
      if (lease.remaining() != 0) {
        out.writeInt64(3, lease.remaining());
      }
    } catch (IOException inMemory) {
      throw new UncheckedIOException(inMemory);
    }
    return Arrays.copyOf(bytes, out.getTotalBytesWritten());
  }

  /// Parses a row of the bucket `lease`.
  ///
  /// @return null for id 0, which means no lease
  static @Nullable Lease lease(byte[] value) throws IOException {
    long id = 0;
    long ttl = 0;
    long remaining = 0;
    var in = CodedInputStream.newInstance(value);
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (tag) {
        case ID -> id = in.readInt64();
        case TTL -> ttl = in.readInt64();
        case REMAINING -> remaining = in.readInt64();
        default -> in.skipField(tag);
      }
    }
    return id == 0 ? null : new Lease(id, 0, ttl, remaining);
  }
}
