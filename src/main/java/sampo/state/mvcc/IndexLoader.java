package sampo.state.mvcc;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import java.io.IOException;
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
/// above that of the store. If the index outgrows the heap, it fails with [IndexTooLarge], which
/// names the memory that all rows need.
final class IndexLoader implements Backend.Visitor {

  private static final int KEY = tag(KeyValue.KEY_FIELD_NUMBER, true);
  private static final int CREATE = tag(KeyValue.CREATE_REVISION_FIELD_NUMBER, false);
  private static final int VERSION = tag(KeyValue.VERSION_FIELD_NUMBER, false);
  private static final int LEASE = tag(KeyValue.LEASE_FIELD_NUMBER, false);

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");

  private final StoreHead head;

  /// All keys read so far.
  private final IndexEdit index;

  /// The newest revision read so far. At first, the last revision whose rows may be missing.
  private long newest;

  private @Nullable Damaged damage;

  private final long maxBytes;

  /// The rows that were read after the index had reached [#maxBytes]; null until then.
  private @Nullable IndexEstimate excess;

  private IndexLoader(StoreHead head, IndexNode known, long newest, long maxBytes) {
    this.maxBytes = maxBytes;
    this.head = head;
    this.index = new IndexEdit(known);
    this.newest = newest;
  }

  /// @param head the head that the rows must lead to
  /// @param durable the head of the last synced write; the rows of later compactions are not
  ///   deleted yet
  /// @throws Damaged if rows are missing or unreadable
  static IndexNode load(Backend backend, StoreHead head, StoreHead durable, long maxBytes)
      throws Damaged {
    return new IndexLoader(
            head, IndexNode.empty(), Math.max(1, durable.compactRevision()), maxBytes)
        .load(backend, RowKey.FIRST_REVISION);
  }

  /// Builds the index from a checkpoint and the rows after it.
  ///
  /// @param checkpoint a checkpoint of these rows: not newer than them, and with the same compact
  ///   revision
  /// @throws Damaged if rows are missing or unreadable
  static IndexNode load(
      Backend backend, StoreHead head, IndexCheckpoint.Content checkpoint, long maxBytes)
      throws Damaged {
    return new IndexLoader(head, checkpoint.index(), checkpoint.revision(), maxBytes)
        .load(backend, RowKey.of(checkpoint.revision() + 1));
  }

  private IndexNode load(Backend backend, byte[] firstRow) throws Damaged {
    backend.scan(firstRow, this);
    if (damage != null) {
      throw damage;
    }
    if (newest != head.revision()) {
      throw damaged("revision " + (newest + 1) + " is missing");
    }
    if (excess != null) {
      throw new IndexTooLarge(new HeapNeed(index.root().memory + excess.bytes()));
    }
    return index.root();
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
      return;
    }
    KeyHistory known = index.get(key);
    index.put(key, known == null ? next : append(known, next));
    if (index.root().retainedMemory() > maxBytes) {
      excess = new IndexEstimate();
      LOGGER.warn(
          "the heap is full at revision {} of {}; the other rows are read to find out how much"
              + " memory the index needs",
          newest,
          head.revision());
    }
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
