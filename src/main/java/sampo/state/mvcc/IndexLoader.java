package sampo.state.mvcc;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.etcd.mvccpb.KeyValue;
import sampo.memory.HeapNeed;
import sampo.memory.IndexTooLarge;
import sampo.state.mvcc.index.IndexEdit;
import sampo.state.mvcc.index.IndexNode;
import sampo.state.mvcc.index.KeyHistory;
import sampo.state.mvcc.index.KeyRevision;
import sampo.storage.Backend;

/// Builds the index by one pass over the rows, without keeping values in memory.
///
/// It also verifies that no row is missing, for example after a crash of the machine: each revision
/// that cannot have been removed by a compaction must have its first row, and no revision may be
/// above that of the store. If the index outgrows the heap, the revisions that are compacted
/// already are removed. If that does not help, it fails with [IndexTooLarge], which names the
/// memory that all rows need.
final class IndexLoader implements Backend.Visitor {

  private static final int KEY = tag(KeyValue.KEY_FIELD_NUMBER, true);
  private static final int CREATE = tag(KeyValue.CREATE_REVISION_FIELD_NUMBER, false);
  private static final int VERSION = tag(KeyValue.VERSION_FIELD_NUMBER, false);
  private static final int LEASE = tag(KeyValue.LEASE_FIELD_NUMBER, false);

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");

  private static final int ROWS_PER_SLICE = 10_000;

  /// A sweep visits the whole index, so it counts only if it frees this share of it.
  private static final double WORTH_A_SWEEP = 0.02;

  /// @param maxBytes the most memory of the index
  /// @param leaseBytes computes the memory of the leases without their keys, for a rejection
  record Room(long maxBytes, LongSupplier leaseBytes) {}

  private final Backend backend;
  private final StoreHead head;
  private final StoreHead durable;
  private final Room room;

  /// All keys read so far.
  private IndexEdit index = new IndexEdit(IndexNode.empty());

  /// The newest revision read so far. At first, the last revision whose rows may be missing.
  private long newest;

  private @Nullable Damaged damage;

  /// The row at which the next scan begins; null if none is needed.
  private byte @Nullable [] nextRow = RowKey.FIRST_REVISION;

  /// The rows that were read after the index had filled its room; null until then.
  private @Nullable IndexEstimate excess;

  /// The memory in their leases of the keys that these rows create.
  private long excessLeased;

  /// @param head the head that the rows must lead to
  /// @param durable the head of the last synced write; the rows of later compactions are not
  ///   deleted yet
  IndexLoader(Backend backend, StoreHead head, StoreHead durable, Room room) {
    this.backend = backend;
    this.head = head;
    this.durable = durable;
    this.room = room;
    this.newest = Math.max(1, durable.compactRevision());
  }

  /// Begins with a checkpoint, if it can be used. No other reference to its index remains, because
  /// the heap may have no room for two.
  IndexLoader from(@Nullable IndexCheckpoint checkpoint) {
    var content = checkpoint == null ? null : checkpoint.read(room.maxBytes(), this::fits);
    if (content != null) {
      index = new IndexEdit(content.index());
      newest = content.revision();
      nextRow = RowKey.of(newest + 1);
    }
    return this;
  }

  /// Whether a checkpoint can be used. After a later compaction it may contain deleted rows. And if
  /// it is newer than the last synced batch, rows that it contains may have been lost in a crash,
  /// which only a full read can detect.
  private boolean fits(long revision, long compactRevision) {
    return revision <= durable.revision() && compactRevision == head.compactRevision();
  }

  /// @throws Damaged if rows are missing or unreadable
  IndexNode load() throws Damaged {
    for (byte[] from = nextRow; from != null; from = nextRow) {
      nextRow = null;
      backend.scan(from, this);
      if (damage != null) {
        throw damage;
      }
      if (isFull()) {
        makeRoom();
      }
    }
    if (newest != head.revision()) {
      throw damaged("revision " + (newest + 1) + " is missing");
    }
    if (excess != null) {
      throw new IndexTooLarge(new HeapNeed(index.root().memory + excess.bytes() + leaseBytes()));
    }
    return index.root();
  }

  private boolean isFull() {
    return excess == null && index.root().retainedMemory() > room.maxBytes();
  }

  /// Removes now what the member would remove after its startup. The rows that are not read yet are
  /// newer, so they cannot make a compacted revision visible.
  private void makeRoom() {
    var sweep = new CompactionSweep();
    CompactionSweep.Slice slice;
    do {
      slice = sweep.next(index.root(), durable.compactRevision(), ROWS_PER_SLICE);
      if (!slice.trims().isEmpty()) {
        // Synced, because later slices may remove newer revisions of the same keys.
        backend.write(slice::deleteRows, true);
        slice.trim(index);
      }
    } while (sweep.done(slice));
    if (index.root().retainedMemory() > room.maxBytes() * (1 - WORTH_A_SWEEP)) {
      excess = new IndexEstimate();
      LOGGER.warn(
          "the heap is full at revision {} of {}; the other rows are read to find out how much"
              + " memory the index needs",
          newest,
          head.revision());
    }
  }

  /// An estimate of the memory of the leases and their keys.
  private long leaseBytes() {
    long[] bytes = {room.leaseBytes().getAsLong() + excessLeased};
    IndexNode.CursorVisitor count =
        at -> {
          bytes[0] += at.lease() == 0 ? 0 : KeysByLease.memoryOf(at.key().length);
          return true;
        };
    index.root().scan(null, null, Long.MAX_VALUE, false, count);
    return bytes[0];
  }

  /// Compactions remove the oldest revisions of a key first, so there is no gap between those left.
  private static KeyHistory append(KeyHistory known, KeyRevision next) throws Damaged {
    KeyRevision before = known.get(known.size() - 1);
    if (!next.follows(before)) {
      throw damaged("a revision between " + before.main() + " and " + next.main() + " is missing");
    }
    return known.append(next);
  }

  @Override
  public boolean visit(byte[] row, byte[] value) {
    if (!RowKey.isRevision(row)) {
      return false;
    }
    if (isFull()) {
      nextRow = row;
      return false;
    }
    try {
      add(row, value);
      return true;
    } catch (Damaged e) {
      damage = e;
      return false;
    }
  }

  private void add(byte[] row, byte[] value) throws Damaged {
    if (!RowKey.isWellFormed(row)) {
      throw damaged("a row of unknown form");
    }
    long main = RowKey.main(row);
    int sub = RowKey.sub(row);
    checkOrder(main, sub);
    try {
      add(main, sub, RowKey.isTombstone(row), row.length + value.length, value);
    } catch (IOException e) {
      throw damaged("revision " + main + " is unreadable: " + e.getMessage());
    }
  }

  private void checkOrder(long main, int sub) throws Damaged {
    if (main > head.revision()) {
      throw damaged("revision " + main + " is beyond the last, " + head.revision());
    }
    if (main > newest) {
      if (main != newest + 1 || sub != 0) {
        throw damaged("revision " + (newest + 1) + " is missing");
      }
      newest = main;
    }
  }

  private void add(long main, int sub, boolean tombstone, int bytes, byte[] value)
      throws IOException, Damaged {
    // Protobuf omits an empty key. The store accepts one, though the services reject it.
    byte[] key = {};
    long create = 0;
    long version = 0;
    long lease = 0;
    CodedInputStream in = CodedInputStream.newInstance(value);
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      if (tag == KEY) {
        key = in.readByteArray();
      } else if (tag == CREATE) {
        create = in.readInt64();
      } else if (tag == VERSION) {
        version = in.readInt64();
      } else if (tag == LEASE) {
        lease = in.readInt64();
      } else {
        in.skipField(tag);
      }
    }
    if (tombstone != (version == 0)) {
      throw new InvalidProtocolBufferException("version " + version);
    }
    add(key, new KeyRevision(sub, main, create, version, lease, bytes));
  }

  private void add(byte[] key, KeyRevision next) throws Damaged {
    if (excess != null) {
      excess.add(key);
      excessLeased +=
          next.lease() != 0 && next.version() == 1 ? KeysByLease.memoryOf(key.length) : 0;
      return;
    }
    KeyHistory known = index.get(key);
    index.put(key, known == null ? next : append(known, next));
  }

  private static Damaged damaged(String what) {
    return new Damaged("store damaged: " + what);
  }

  /// The rows do not match the head of the store.
  static final class Damaged extends Exception {
    private static final long serialVersionUID = 1L;

    Damaged(String message) {
      super(message);
    }
  }

  private static int tag(int field, boolean bytes) {
    int type = bytes ? WireFormat.WIRETYPE_LENGTH_DELIMITED : WireFormat.WIRETYPE_VARINT;
    return field << 3 | type;
  }
}
