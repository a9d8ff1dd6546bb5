package sampo.backup.file;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HashSet;
import java.util.function.Function;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import sampo.backup.bolt.BoltCursor;
import sampo.backup.bolt.BoltException;
import sampo.backup.bolt.BoltFile;
import sampo.etcd.authpb.Role;
import sampo.etcd.authpb.User;
import sampo.etcd.mvccpb.KeyValue;
import sampo.raft.Lineage;
import sampo.raft.Recovered;
import sampo.state.lease.LeaseTable;
import sampo.state.mvcc.IndexEstimate;
import sampo.state.mvcc.RestoredRows;
import sampo.state.mvcc.Throttle;
import sampo.storage.Backend;

/// A backup that etcd or Sampo has made, or the database of an etcd.
final class EtcdFile extends BackupFile {

  private static final int BLOCK_BYTES = 512;
  private static final int DIGEST_BYTES = 32;
  private static final int COPY_BYTES = 1 << 20;

  private final FileChannel file;
  private final String name;
  private final Digest check;
  private final BoltFile bolt;

  /// The SHA-256 of the file without the digest at its end; null until it is needed.
  private byte @Nullable [] digest;

  /// @param name names the file in messages
  EtcdFile(FileChannel file, String name, Digest check) throws IOException {
    this.file = file;
    this.name = name;
    this.check = check;
    try {
      this.bolt = BoltFile.open(file);
    } catch (BoltException damage) {
      throw explain(damage);
    }
  }

  private IOException explain(BoltException damage) {
    return damaged(String.valueOf(damage.getMessage()));
  }

  private IOException damaged(String what) {
    return new IOException(name + " is no backup, or a damaged one: " + what);
  }

  @Override
  public Content verify(Throttle throttle) throws IOException {
    checkDigest(throttle);
    try {
      var reading = new Reading(null, throttle);
      reading.readAll();
      var status =
          new Status(
              (int) reading.hash.getValue(),
              reading.lastRow,
              reading.countKeys(),
              bolt.bytes(),
              reading.version);
      return new Content(
          status,
          reading.revision,
          reading.compacted,
          reading.rows,
          reading.rowBytes,
          file.size(),
          reading.index.bytes() + reading.leaseBytes);
    } catch (BoltException damage) {
      throw explain(damage);
    }
  }

  @Override
  public void restore(Backend into, long bump) throws IOException {
    var rows = new RestoredRows(into);
    try {
      var reading = new Reading(rows, Throttle.FULL);
      reading.readAll();
      rows.lineage(reading.restoredLineage());
      long revision = Math.addExact(reading.revision, bump);
      rows.finish(revision, bump > 0 ? revision : reading.compacted);
    } catch (BoltException damage) {
      throw explain(damage);
    }
  }

  @Override
  public Origin origin() throws IOException {
    long clusterId = 0;
    Lineage child = Lineage.NONE;
    var memberIds = new HashSet<Long>();
    try {
      for (var row = bolt.rows(Bucket.CLUSTER.name()); row.next(); ) {
        if (Arrays.equals(row.key(), Bucket.CLUSTER_ID) && row.value().length == Long.BYTES) {
          clusterId = ByteBuffer.wrap(row.value()).getLong();
        } else if (Arrays.equals(row.key(), Bucket.LINEAGE)) {
          child = lineage(row);
        }
      }
      for (var row = bolt.rows("members"); row.next(); ) {
        memberIds.add(Long.parseUnsignedLong(new String(row.key(), StandardCharsets.UTF_8), 16));
      }
    } catch (BoltException | NumberFormatException corrupt) {
      throw damaged(String.valueOf(corrupt.getMessage()));
    }
    return new Origin(clusterId, memberIds, child);
  }

  private static Lineage lineage(BoltCursor row) throws BoltException {
    try {
      return Lineage.of(ByteString.copyFrom(row.value()));
    } catch (IOException unreadable) {
      throw row.damaged("the lineage is unreadable");
    }
  }

  @Override
  public boolean isDatabase() throws IOException {
    return !hasDigest(file.size());
  }

  @Override
  public long consistentIndex() throws IOException {
    for (var row = bolt.rows(Bucket.META.name()); row.next(); ) {
      if (Arrays.equals(row.key(), Bucket.CONSISTENT_INDEX) && row.value().length == Long.BYTES) {
        return ByteBuffer.wrap(row.value()).getLong();
      }
    }
    return 0;
  }

  // -- the digest

  /// etcd's tools tell in the same way whether a file has a digest.
  private static boolean hasDigest(long size) {
    return size % BLOCK_BYTES == DIGEST_BYTES;
  }

  private void checkDigest(Throttle throttle) throws IOException {
    long size = file.size();
    if (check == Digest.IGNORED || (check == Digest.CHECKED && !hasDigest(size))) {
      return;
    }
    if (!hasDigest(size)) {
      throw new IOException(
          "%s has no digest at its end: if it is the copied database of a member (member/snap/db),"
                  .formatted(name)
              + " give --skip-hash-check; otherwise it is not whole");
    }
    digest = computeDigest(throttle);
    if (!Arrays.equals(read(file, size - DIGEST_BYTES, DIGEST_BYTES), digest)) {
      throw damaged("its SHA-256 is another, so some bytes have changed");
    }
  }

  @Override
  public byte[] digest() throws IOException {
    if (digest == null) {
      digest = computeDigest(Throttle.FULL);
    }
    return digest.clone();
  }

  private byte[] computeDigest(Throttle throttle) throws IOException {
    long size = file.size();
    MessageDigest sha = sha256();
    var buffer = ByteBuffer.allocate(COPY_BYTES);
    long end = hasDigest(size) ? size - DIGEST_BYTES : size;
    for (long at = 0; at < end; at += buffer.limit()) {
      long begun = System.nanoTime();
      if (file.read(buffer.clear().limit((int) Math.min(end - at, COPY_BYTES)), at) < 0) {
        throw damaged("it has become shorter");
      }
      sha.update(buffer.flip());
      throttle.rest(System.nanoTime() - begun);
    }
    return sha.digest();
  }

  // -- the rows

  /// One pass over all rows, which checks them.
  private final class Reading {
    private final @Nullable RestoredRows into;
    private final Throttle throttle;
    final CRC32C hash = new CRC32C();
    private final LiveKeys keys = new LiveKeys(0, 1);
    final IndexEstimate index = new IndexEstimate();
    private Lineage child = Lineage.NONE;
    long leaseBytes;
    String version = "";
    long rows;
    long rowBytes;

    /// The revision of the last row of the bucket `key`.
    long lastRow;

    /// The store revision.
    long revision = 1;

    /// The last revision before which some may be missing; -1 if all are there.
    long compacted = -1;

    /// @param into receives the rows; null to check them only
    Reading(@Nullable RestoredRows into, Throttle throttle) {
      this.into = into;
      this.throttle = throttle;
    }

    void readAll() throws IOException {
      readMeta();
      long begun = System.nanoTime();
      long rested = 0;
      for (String bucket : bolt.buckets()) {
        hash.update(bucket.getBytes(StandardCharsets.UTF_8));
        for (var row = bolt.rows(bucket); row.next(); rows++) {
          hash.update(row.key());
          hash.update(row.value());
          rowBytes += row.key().length + row.value().length;
          if (rowBytes > bolt.bytes()) {
            // Otherwise a small file could keep its reader busy for days.
            throw row.damaged("the rows have more bytes than the file, so some pages are shared");
          }
          readRow(bucket, row);
          if (rowBytes - rested > COPY_BYTES) {
            rested = rowBytes;
            throttle.rest(System.nanoTime() - begun);
            begun = System.nanoTime();
          }
        }
      }
      revision = Math.max(revision, lastRow);
    }

    /// A compaction that was begun counts as completed, because etcd completes it after its next
    /// start.
    private void readMeta() throws IOException {
      for (var row = bolt.rows(Bucket.META.name()); row.next(); ) {
        if (Arrays.equals(row.key(), Bucket.STORAGE_VERSION)) {
          version = new String(row.value(), StandardCharsets.UTF_8);
        } else if (Arrays.equals(row.key(), Bucket.FINISHED_COMPACTION)
            || Arrays.equals(row.key(), Bucket.SCHEDULED_COMPACTION)) {
          if (!Bucket.isRevision(row.value())) {
            throw row.damaged("the revision of a compaction has an unknown form");
          }
          compacted = Math.max(compacted, Bucket.main(row.value()));
        }
      }
      revision = Math.max(revision, compacted);
    }

    private void readRow(String bucket, BoltCursor row) throws IOException {
      switch (bucket) {
        case "key" -> readRevision(row);
        case "lease" -> readLease(row);
        case "auth" -> readAuth(row);
        case "authUsers", "sampoLongUsers" ->
            readNamed(Bucket.USERS, row, User.parser(), User::getNameBytes);
        case "authRoles", "sampoLongRoles" ->
            readNamed(Bucket.ROLES, row, Role.parser(), Role::getNameBytes);
        case "cluster" -> readCluster(row);
        default -> {}
      }
    }

    private void readCluster(BoltCursor row) throws IOException {
      if (Arrays.equals(row.key(), Bucket.LINEAGE)) {
        child = lineage(row);
      }
    }

    /// etcd keeps the lineage of Sampo's backup, whose time is not that of later revisions.
    Lineage restoredLineage() {
      Recovered saved = child.recovered();
      return saved == null || saved.revision() == revision
          ? child
          : child.with(new Recovered(saved.kind(), revision, 0));
    }

    private void readRevision(BoltCursor row) throws IOException {
      byte[] key = row.key();
      if (!Bucket.isRevision(key)) {
        throw row.damaged("the key of a revision has an unknown form");
      }
      long main = Bucket.main(key);
      if (main > Math.max(lastRow, 1) + 1 && main - 1 > compacted) {
        // Only the keys of one moment were saved.
        compacted = main;
      }
      lastRow = main;
      KeyValue pair = parse(KeyValue.parser(), row);
      boolean deletion = Bucket.isDeletion(key);
      keys.set(pair.getKey(), !deletion);
      if (pair.getKey().isEmpty()) {
        // etcd has skipped revisions, or Sampo has written the last one that was compacted.
        compacted = Math.max(compacted, main);
        return;
      }
      if (deletion ? pair.getVersion() != 0 : pair.getVersion() < 1) {
        throw row.damaged("revision %d has version %d".formatted(main, pair.getVersion()));
      }
      if (into != null) {
        into.revision(key, row.value());
      } else {
        index.add(pair.getKey().toByteArray());
        leaseBytes += pair.getLease() == 0 ? 0 : LeaseTable.memoryOf(pair.getKey());
      }
    }

    private void readLease(BoltCursor row) throws IOException {
      try {
        var lease = Bucket.lease(row.value());
        leaseBytes += LeaseTable.LEASE_BYTES;
        if (into != null && lease != null) {
          into.row(Bucket.LEASE.table(), lease.rowKey(), lease.row());
        }
      } catch (InvalidProtocolBufferException unreadable) {
        throw unreadable(row, unreadable);
      }
    }

    private void readAuth(BoltCursor row) throws IOException {
      boolean isRevision = Arrays.equals(row.key(), Bucket.AUTH_REVISION);
      if (!isRevision && !Arrays.equals(row.key(), Bucket.AUTH_ENABLED)) {
        return;
      }
      if (row.value().length != (isRevision ? Long.BYTES : 1)) {
        throw row.damaged("a number of another size");
      }
      if (into != null) {
        into.row(
            Bucket.AUTH.table(), ByteString.copyFrom(row.key()), ByteString.copyFrom(row.value()));
      }
    }

    /// Reads a user or a role. Its name is the key in the table.
    private <T> void readNamed(
        Bucket bucket, BoltCursor row, Parser<T> parser, Function<T, ByteString> nameOf)
        throws IOException {
      try {
        ByteString value = Utf8Names.inMessage(UnsafeByteOperations.unsafeWrap(row.value()));
        ByteString key = nameOf.apply(parser.parseFrom(value));
        if (key.isEmpty()) {
          throw row.damaged("a user or role without a name");
        }
        if (into != null) {
          into.row(bucket.table(), key, value);
          if (value.size() != row.value().length) {
            LoggerFactory.getLogger(EtcdFile.class)
                .warn(
                    "{} of {} has a name or role that is not UTF-8, which is restored with \\xNN",
                    key.toStringUtf8(),
                    bucket.name());
          }
        }
      } catch (InvalidProtocolBufferException unreadable) {
        throw unreadable(row, unreadable);
      }
    }

    private static <T> T parse(Parser<T> parser, BoltCursor row) throws IOException {
      // A value can have 64 MiB, so it is not copied once more.
      var in = UnsafeByteOperations.unsafeWrap(row.value()).newCodedInput();
      in.enableAliasing(true);
      try {
        T message = parser.parseFrom(in);
        in.checkLastTagWas(0);
        return message;
      } catch (InvalidProtocolBufferException unreadable) {
        throw unreadable(row, unreadable);
      }
    }

    private static BoltException unreadable(BoltCursor row, IOException why) {
      return row.damaged("a value is unreadable: " + why.getMessage());
    }

    /// The number of keys. If there are too many to count them at once, the rows are read again for
    /// each part of them.
    long countKeys() throws IOException {
      if (!keys.isFull()) {
        return keys.count();
      }
      int parts = Math.toIntExact(rows / (LiveKeys.MAX_KEYS / 2) + 1);
      long count = 0;
      for (int part = 0; part < parts; part++) {
        var some = new LiveKeys(part, parts);
        for (var row = bolt.rows(Bucket.KEY.name()); row.next(); ) {
          some.set(parse(KeyValue.parser(), row).getKey(), !Bucket.isDeletion(row.key()));
        }
        count += some.count();
      }
      return count;
    }
  }

  @Override
  public void close() throws IOException {
    bolt.close();
  }
}
