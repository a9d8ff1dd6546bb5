package sampo.monitoring.insight;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.util.List;
import org.jspecify.annotations.Nullable;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.util.text.Characters;

/// The keys of a request, as far as the statistics need them.
///
/// @param key the key, or what all keys of the range begin with; cut if it is long
/// @param writes whether the request may write
public record TouchedKeys(ByteString key, boolean writes) {

  /// The prefix of the keys, as text in quotes.
  String prefixText() {
    var prefix = KeyPrefix.of(key);
    return '"' + (prefix.isValidUtf8() ? Characters.visible(prefix.toStringUtf8()) : "") + '"';
  }

  /// The keys of a request; null if it has none. A transaction counts for the first key that it
  /// writes, otherwise for the first that it reads or compares.
  static @Nullable TouchedKeys of(Message request) {
    return switch (request) {
      case RangeRequest range -> of(range.getKey(), range.getRangeEnd(), false);
      case PutRequest put -> new TouchedKeys(KeyPrefix.copy(put.getKey()), true);
      case DeleteRangeRequest range -> of(range.getKey(), range.getRangeEnd(), true);
      case TxnRequest txn -> of(txn);
      default -> null;
    };
  }

  private static TouchedKeys of(ByteString key, ByteString rangeEnd, boolean writes) {
    return new TouchedKeys(KeyPrefix.common(key, rangeEnd), writes);
  }

  private static @Nullable TouchedKeys of(TxnRequest txn) {
    TouchedKeys read = null;
    for (var branch : List.of(txn.getSuccessList(), txn.getFailureList())) {
      for (RequestOp operation : branch) {
        var keys = of(operation);
        if (keys != null && keys.writes) {
          return keys;
        }
        read = read == null ? keys : read;
      }
    }
    return read != null || txn.getCompareCount() == 0
        ? read
        : new TouchedKeys(KeyPrefix.copy(txn.getCompare(0).getKey()), false);
  }

  private static @Nullable TouchedKeys of(RequestOp operation) {
    return switch (operation.getRequestCase()) {
      case REQUEST_RANGE -> of(operation.getRequestRange());
      case REQUEST_PUT -> of(operation.getRequestPut());
      case REQUEST_DELETE_RANGE -> of(operation.getRequestDeleteRange());
      case REQUEST_TXN -> of(operation.getRequestTxn());
      case REQUEST_NOT_SET -> null;
    };
  }
}
