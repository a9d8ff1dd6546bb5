package sampo.state.mvcc.read;

import com.google.protobuf.MessageLite;
import sampo.etcd.mvccpb.KeyValue;
import sampo.state.mvcc.index.KeyRevision;

/// Reads the key-values that the index refers to.
@FunctionalInterface
public interface Rows {

  /// The bytes of the key of a row, which [KeyRevision#bytes] includes.
  int ROW_KEY_BYTES = 18;

  /// The key-value of a key at one of its revisions, which must not be a tombstone.
  KeyValue keyValue(byte[] key, KeyRevision keyRevision);

  /// As [#keyValue], for a read of so many rows that caching them would only evict others.
  default KeyValue scan(byte[] key, KeyRevision keyRevision) {
    return keyValue(key, keyRevision);
  }

  /// The row as it is stored. It can be longer than its key-value if another program encoded it.
  default MessageLite stored(byte[] key, KeyRevision keyRevision) {
    return keyValue(key, keyRevision);
  }
}
