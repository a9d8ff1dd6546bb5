package sampo.tools.verify;

import com.google.protobuf.ByteString;
import java.util.Comparator;
import sampo.etcd.etcdserverpb.Compare;
import sampo.etcd.etcdserverpb.Compare.CompareTarget;
import sampo.etcd.mvccpb.KeyValue;

/// Evaluates the compares of a transaction.
final class Compares {

  static final Comparator<ByteString> BYTE_ORDER = ByteString.unsignedLexicographicalComparator();

  private Compares() {}

  /// Returns whether a compare holds for every existing key of its range. If there is no such key,
  /// version, revisions and lease count as 0, and a compare of the value does not hold.
  static boolean holds(KvState state, Compare compare) {
    var pairs = state.range(compare.getKey(), compare.getRangeEnd(), state.revision());
    if (pairs.isEmpty()) {
      return compare.getTarget() != CompareTarget.VALUE
          && holds(compare, KeyValue.getDefaultInstance());
    }
    return pairs.stream().allMatch(pair -> holds(compare, pair));
  }

  private static boolean holds(Compare compare, KeyValue pair) {
    var sign = sign(compare, pair);
    return switch (compare.getResult()) {
      case EQUAL -> sign == 0;
      case NOT_EQUAL -> sign != 0;
      case GREATER -> sign > 0;
      case LESS -> sign < 0;
      case UNRECOGNIZED -> throw new IllegalArgumentException("unknown compare result");
    };
  }

  /// Compares the stored field with the operand. An operand of another type counts as 0.
  private static int sign(Compare compare, KeyValue pair) {
    return switch (compare.getTarget()) {
      case VERSION -> Long.compare(pair.getVersion(), compare.getVersion());
      case CREATE -> Long.compare(pair.getCreateRevision(), compare.getCreateRevision());
      case MOD -> Long.compare(pair.getModRevision(), compare.getModRevision());
      case VALUE -> BYTE_ORDER.compare(pair.getValue(), compare.getValue());
      case LEASE -> Long.compare(pair.getLease(), compare.getLease());
      case UNRECOGNIZED -> throw new IllegalArgumentException("unknown compare target");
    };
  }
}
