package sampo.backup.archive;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import sampo.backup.file.BackupFile;
import sampo.etcd.KeyRange;
import sampo.etcd.mvccpb.KeyValue;
import sampo.history.PastKeys;
import sampo.raft.Lineage;
import sampo.state.lease.Lease;
import sampo.state.lease.LeaseTable;
import sampo.state.mvcc.IndexEstimate;
import sampo.state.mvcc.RestoredRows;
import sampo.state.mvcc.RowKey;
import sampo.storage.Backend;

/// The keys, leases, users and roles of one [Point], in a temporary database that [#close] deletes.
/// Its size does not depend on the heap. It keeps no revision that a compaction has removed, so the
/// same point has the same rows from whichever backup and member it was reached.
public final class PastState implements PastKeys {

  /// By key: the last put before [#floor], as etcd's key of the revision and the key-value.
  private static final byte LATEST = 'a';

  /// By etcd's key of the revision: the key-values from [#floor] on.
  private static final byte HISTORY = 'b';

  /// By generation, table, 0 and key: the rows of tables.
  private static final byte TABLE = 't';

  private static final int PAGE_BYTES = 2 << 20;

  /// The TTL of a lease that the archive knows only from its keys.
  static final long UNKNOWN_TTL_SECONDS = 60;

  private final ScratchRows rows;
  private final KeyRange.Span keys;
  private final long revision;
  private final Lineage lineage;
  private final List<String> warnings = new ArrayList<>();

  /// The first revision that is kept with its history.
  private long floor = Long.MAX_VALUE;

  private long compactRevision = -1;
  private @Nullable Instant written;

  /// Counts up to drop all rows of tables at once.
  private int generation;

  private byte @Nullable [] nextPage = {LATEST};

  /// The size of the state, and what identifies it.
  ///
  /// @param bytes the size of the rows
  /// @param indexBytes an estimate of the memory of its keys and revisions in a member
  public record Summary(
      long revision,
      long compactRevision,
      long rows,
      long bytes,
      long indexBytes,
      ByteString digest) {}

  /// @param keys the keys to keep
  /// @param lineage that of a store that is restored from it
  PastState(Path scratch, KeyRange keys, long revision, Lineage lineage) throws IOException {
    this.lineage = lineage;
    this.rows = new ScratchRows(scratch);
    this.keys = keys.toSpan();
    this.revision = revision;
  }

  /// Keeps the revisions from a compaction on. To be called before any is added.
  void keepHistory(long compacted) {
    compactRevision = compacted;
    floor = compacted;
  }

  /// Adds a revision, in the order of the store. Those after the state are ignored.
  void add(byte[] revisionKey, byte[] value, ByteString key) {
    long main = SegmentFormat.main(revisionKey);
    if (main > revision || !keys.contains(key)) {
      return;
    }
    if (main >= floor) {
      rows.set(join(new byte[] {HISTORY}, revisionKey), value);
    } else {
      byte[] row = join(new byte[] {LATEST}, key.toByteArray());
      rows.set(row, SegmentFormat.isDeletion(revisionKey) ? null : join(revisionKey, value));
    }
  }

  /// Sets a row of a table.
  ///
  /// @param value null to delete it
  void set(String table, ByteString key, @Nullable ByteString value) {
    if (value != null && table.equals(LeaseTable.TABLE)) {
      // The id of the granting proposal belongs to the old log, and no backup has it.
      var lease = Lease.of(key, value);
      value = new Lease(lease.id(), 0, lease.ttl(), lease.remaining()).row();
    }
    if (SegmentFormat.TABLES.contains(table)) {
      rows.set(tableRow(table, key), value == null ? null : value.toByteArray());
    }
  }

  void clearTables() {
    generation++;
  }

  private byte[] tables() {
    return ByteBuffer.allocate(1 + Integer.BYTES).put(TABLE).putInt(generation).array();
  }

  private byte[] tableRow(String table, ByteString key) {
    return join(join(tables(), (table + '\0').getBytes(StandardCharsets.UTF_8)), key.toByteArray());
  }

  /// @param key the name of the table, 0, and the key in the table
  static SegmentReader.TableRow tableRow(byte[] key, byte[] value) {
    int end = 0;
    while (end < key.length - 1 && key[end] != 0) {
      end++;
    }
    return new SegmentReader.TableRow(
        new String(key, 0, end, StandardCharsets.UTF_8),
        ByteString.copyFrom(key, end + 1, key.length - end - 1),
        UnsafeByteOperations.unsafeWrap(value));
  }

  private static byte[] join(byte[] first, byte[] second) {
    byte[] both = Arrays.copyOf(first, first.length + second.length);
    System.arraycopy(second, 0, both, first.length, second.length);
    return both;
  }

  /// Adds the leases that keys have and the table lacks, without which these keys would never
  /// expire.
  void addMissingLeases() throws IOException {
    visitRevisions((_, value) -> {
      long id = SegmentReader.parse(value).getLease();
      if (id != 0 && !rows.contains(tableRow(LeaseTable.TABLE, RowKey.ofId(id)))) {
        var lease = new Lease(id, 0, UNKNOWN_TTL_SECONDS, 0);
        set(LeaseTable.TABLE, lease.rowKey(), lease.row());
      }
    });
  }

  void writtenAt(Instant time) {
    written = time;
  }

  /// The time of its revision, if the segments that were read have it.
  public Optional<Instant> written() {
    return Optional.ofNullable(written);
  }

  void warn(String warning) {
    warnings.add(warning);
  }

  /// The warnings for the user about this state.
  public List<String> warnings() {
    return List.copyOf(warnings);
  }

  /// Visits etcd's keys of all revisions, and their key-values.
  private void visitRevisions(ScratchRows.Visitor visitor) throws IOException {
    int length = SegmentFormat.REVISION_BYTES;
    rows.visit(
        new byte[] {LATEST},
        (_, both) ->
            visitor.visit(
                Arrays.copyOf(both, length), Arrays.copyOfRange(both, length, both.length)));
    rows.visit(new byte[] {HISTORY}, visitor);
  }

  /// Reads all rows.
  ///
  /// @param clusterId becomes part of the digest
  public Summary summary(long clusterId) throws IOException {
    MessageDigest sha = BackupFile.sha256();
    var numbers = ByteBuffer.allocate(3 * Long.BYTES);
    sha.update(numbers.putLong(clusterId).putLong(revision).putLong(compactRevision).flip());
    var sums = new long[2];
    ScratchRows.Visitor count =
        (key, value) -> {
          sha.update(numbers.clear().putInt(key.length).putInt(value.length).flip());
          sha.update(key);
          sha.update(value);
          sums[0]++;
          sums[1] += key.length + (long) value.length;
        };
    var index = new IndexEstimate();
    visitRevisions((key, value) -> {
      count.visit(key, value);
      index.add(SegmentReader.parse(value).getKey().toByteArray());
    });
    rows.visit(tables(), count);
    long compacted = floor == Long.MAX_VALUE ? revision : compactRevision;
    return new Summary(
        revision, compacted, sums[0], sums[1], index.bytes(), ByteString.copyFrom(sha.digest()));
  }

  /// As [BackupFile#restore]. With a `bump` of 0, the state must have been loaded with its history.
  public void restore(Backend into, long bump) throws IOException {
    var restored = new RestoredRows(into);
    restored.lineage(lineage);
    visitRevisions(restored::revision);
    rows.visit(
        tables(),
        (key, value) -> {
          var row = tableRow(key, value);
          restored.row(row.table(), row.key(), row.value());
        });
    long bumped = Math.addExact(revision, bump);
    restored.finish(bumped, bump > 0 ? bumped : compactRevision);
  }

  /// The next key-values of a state that was loaded without its history.
  @Override
  public List<KeyValue> next() throws InvalidProtocolBufferException {
    if (nextPage == null) {
      return List.of();
    }
    List<ScratchRows.Row> found = rows.page(new byte[] {LATEST}, nextPage, PAGE_BYTES);
    nextPage = found.isEmpty() ? null : join(found.getLast().key(), new byte[1]);
    var page = new ArrayList<KeyValue>();
    int skipped = SegmentFormat.REVISION_BYTES;
    for (var row : found) {
      page.add(KeyValue.parser().parseFrom(row.value(), skipped, row.value().length - skipped));
    }
    return List.copyOf(page);
  }

  @Override
  public void close() throws IOException {
    rows.close();
  }
}
