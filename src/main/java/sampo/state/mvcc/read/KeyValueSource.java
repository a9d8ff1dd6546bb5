package sampo.state.mvcc.read;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import java.util.List;
import org.jspecify.annotations.Nullable;
import sampo.etcd.mvccpb.KeyValue;

/// The key-values of a response, which are read once and in order. Their size is known before the
/// first is read. Used by one thread at a time.
public interface KeyValueSource {

  /// The size of all key-values as a repeated field of protobuf, in bytes.
  long bytes();

  /// The next key-value; null after the last. May block.
  @Nullable KeyValue next();

  /// As [#next], as a message that has exactly the size which [#bytes] has counted.
  default @Nullable MessageLite nextEncoded() {
    return next();
  }

  /// The size of a message as a field: with its tag and its length.
  static long fieldBytes(long messageBytes) {
    return 1 + CodedOutputStream.computeUInt64SizeNoTag(messageBytes) + messageBytes;
  }

  /// Key-values that are in memory.
  static KeyValueSource of(List<KeyValue> all) {
    long bytes = all.stream().mapToLong(one -> fieldBytes(one.getSerializedSize())).sum();
    var rest = all.iterator();
    return new KeyValueSource() {
      @Override
      public long bytes() {
        return bytes;
      }

      @Override
      public @Nullable KeyValue next() {
        return rest.hasNext() ? rest.next() : null;
      }
    };
  }
}
