package sampo.state.mvcc;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;
import sampo.etcd.mvccpb.KeyValue;
import sampo.state.mvcc.index.IndexLeaf;
import sampo.state.mvcc.index.KeyHistory;
import sampo.state.mvcc.index.KeyRevision;

/// A change of one key in an open batch, which becomes a row of the store.
sealed interface Change {

  ByteString key();

  /// The store revision of the change.
  long main();

  /// The position among the changes of the same store revision.
  int sub();

  /// The revision of the key that this change makes.
  KeyRevision keyRevision();

  /// The value of the row.
  KeyValue row();

  /// The history of the key before the change, to undo it; null if there was none.
  @Nullable KeyHistory before();

  /// The lease of the key before the change; 0 for none.
  default long leaseBefore() {
    var before = before();
    KeyRevision newest = before == null ? null : before.newest();
    return newest == null ? 0 : newest.lease();
  }

  /// A key has a new value.
  record Put(KeyValue pair, KeyRevision keyRevision, @Nullable KeyHistory before)
      implements Change {

    @Override
    public ByteString key() {
      return pair.getKey();
    }

    @Override
    public long main() {
      return keyRevision.main();
    }

    @Override
    public int sub() {
      return keyRevision.sub();
    }

    @Override
    public KeyValue row() {
      return pair;
    }
  }

  /// A key is deleted.
  sealed interface Deletion extends Change {

    @Override
    default KeyRevision keyRevision() {
      ByteString key = key();
      int bytes =
          key.isEmpty() ? 0 : CodedOutputStream.computeBytesSize(KeyValue.KEY_FIELD_NUMBER, key);
      return KeyRevision.tombstone(main(), sub(), RowKey.weight(true, bytes));
    }

    @Override
    default KeyValue row() {
      return KeyValue.newBuilder().setKey(key()).build();
    }
  }

  /// A key is deleted by its name.
  record KeyDeletion(ByteString key, long main, int sub, @Nullable KeyHistory before)
      implements Deletion {}

  /// A key is deleted with its range. One request can delete as many keys as the store has, so this
  /// only refers to the slot that the key had in the index before.
  record RangeDeletion(IndexLeaf leaf, int slot, long main, int sub) implements Deletion {

    @Override
    public ByteString key() {
      return UnsafeByteOperations.unsafeWrap(leaf.key(slot));
    }

    @Override
    public KeyHistory before() {
      return leaf.history(slot);
    }
  }
}
