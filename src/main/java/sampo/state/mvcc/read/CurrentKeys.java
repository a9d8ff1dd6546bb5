package sampo.state.mvcc.read;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import sampo.etcd.KeyRange;
import sampo.state.mvcc.index.IndexNode;

/// The sizes of the keys that exist, without their history: what no compaction can free. They come
/// from the sums of the index, in logarithmic time. Immutable.
public final class CurrentKeys {

  private final IndexNode index;

  public CurrentKeys(IndexNode index) {
    this.index = index;
  }

  public boolean contains(ByteString key) {
    var history = index.get(key.toByteArray());
    return history != null && history.live();
  }

  /// The bytes of the row of a key; 0 if it does not exist.
  public long bytesOf(ByteString key) {
    var history = index.get(key.toByteArray());
    var current = history == null ? null : history.newest();
    return current == null ? 0 : current.bytes();
  }

  public long bytes(Resource resource) {
    return switch (resource) {
      case QUOTA -> index.currentBytes(null, null);
      case INDEX -> index.currentMemory();
    };
  }

  /// The bytes of the rows of the keys with a prefix.
  public long bytesBelow(ByteString prefix) {
    var span = KeyRange.of(prefix, KeyRange.endOfPrefix(prefix)).toSpan();
    return index.currentBytes(span.fromBytes(), span.toBytes());
  }

  public long countBelow(ByteString prefix) {
    var span = KeyRange.of(prefix, KeyRange.endOfPrefix(prefix)).toSpan();
    return index.count(span.fromBytes(), span.toBytes(), Long.MAX_VALUE);
  }

  /// Keys in their order, each of which stands for an equal share of a resource.
  ///
  /// @param maxBytes the length at which keys are cut
  public List<ByteString> sample(Resource resource, int count, int maxBytes) {
    var keys = new ArrayList<ByteString>();
    long all = bytes(resource);
    for (int i = 0; i < count && all > 0; i++) {
      long offset = (long) ((i + 0.5) / count * all);
      byte[] key =
          switch (resource) {
            case QUOTA -> index.keyAtByte(offset);
            case INDEX -> index.keyAtMemory(offset);
          };
      keys.add(ByteString.copyFrom(key, 0, Math.min(key.length, maxBytes)));
    }
    return keys;
  }
}
