package sampo.tools.verify;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeRequest.SortOrder;
import sampo.etcd.etcdserverpb.RangeRequest.SortTarget;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.mvccpb.KeyValue;

/// Applies the options of a range request to the pairs of its range: filters, order, limit and
/// fields.
final class Selection {

  private Selection() {}

  /// Returns the response without its header.
  ///
  /// @param pairs all existing pairs of the range, in key order
  static RangeResponse.Builder of(RangeRequest request, List<KeyValue> pairs) {
    var response = RangeResponse.newBuilder().setCount(pairs.size());
    if (request.getCountOnly()) {
      return response;
    }
    var limit = request.getLimit() > 0 ? request.getLimit() : Long.MAX_VALUE - 1;
    var chosen = pairs.stream();
    if (request.getSortOrder() == SortOrder.NONE && !hasFilter(request)) {
      chosen = chosen.limit(limit + 1);
    }
    var kept = sorted(request, chosen.filter(pair -> passes(request, pair))).toList();
    response.setMore(kept.size() > limit);
    kept.stream().limit(limit).map(pair -> fields(request, pair)).forEach(response::addKvs);
    return response;
  }

  private static boolean hasFilter(RangeRequest request) {
    return request.getMinModRevision() != 0
        || request.getMaxModRevision() != 0
        || request.getMinCreateRevision() != 0
        || request.getMaxCreateRevision() != 0;
  }

  private static boolean passes(RangeRequest request, KeyValue pair) {
    return within(pair.getModRevision(), request.getMinModRevision(), request.getMaxModRevision())
        && within(
            pair.getCreateRevision(),
            request.getMinCreateRevision(),
            request.getMaxCreateRevision());
  }

  private static boolean within(long revision, long min, long max) {
    return (min == 0 || revision >= min) && (max == 0 || revision <= max);
  }

  /// Without a sort order, the result is in key order, or ascending if the sort target is another
  /// field.
  private static Stream<KeyValue> sorted(RangeRequest request, Stream<KeyValue> pairs) {
    var target = request.getSortTarget();
    if (target == SortTarget.KEY && request.getSortOrder() != SortOrder.DESCEND) {
      return pairs;
    }
    var order = by(target);
    return pairs.sorted(request.getSortOrder() == SortOrder.DESCEND ? order.reversed() : order);
  }

  private static Comparator<KeyValue> by(SortTarget target) {
    return switch (target) {
      case KEY -> Comparator.comparing(KeyValue::getKey, Compares.BYTE_ORDER);
      case VERSION -> Comparator.comparingLong(KeyValue::getVersion);
      case CREATE -> Comparator.comparingLong(KeyValue::getCreateRevision);
      case MOD -> Comparator.comparingLong(KeyValue::getModRevision);
      case VALUE -> Comparator.comparing(KeyValue::getValue, Compares.BYTE_ORDER);
      case UNRECOGNIZED -> throw new IllegalArgumentException("unknown sort target");
    };
  }

  private static KeyValue fields(RangeRequest request, KeyValue pair) {
    return request.getKeysOnly() ? pair.toBuilder().clearValue().build() : pair;
  }
}
