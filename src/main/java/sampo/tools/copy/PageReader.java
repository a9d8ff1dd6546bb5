package sampo.tools.copy;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import sampo.etcd.KeyRange;
import sampo.etcd.PageBounds;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.mvccpb.KeyValue;

/// Reads keys in pages of about 1 MiB, whatever the size of their values is.
final class PageReader {

  private static final long PAGE_BYTES = 1 << 20;
  private static final long MAX_KEYS = 5_000;

  /// @param next the start of the next page; null after the last one
  /// @param count the number of keys in the range that was requested
  record Page(List<KeyValue> keyValues, @Nullable ByteString next, long count) {}

  private final ClusterClient cluster;
  private final boolean keysOnly;
  private long limit = 16;

  PageReader(ClusterClient cluster, boolean keysOnly) {
    this.cluster = cluster;
    this.keysOnly = keysOnly;
  }

  /// The key-values of a range at the current revision, of which one page is in memory.
  ///
  /// @param end as `range_end`
  Iterator<KeyValue> scan(ByteString from, ByteString end) {
    var bounds = new PageBounds(end);
    return new AbstractIterator<>() {
      private Iterator<KeyValue> page = Collections.emptyIterator();
      private @Nullable ByteString next = from;

      @Override
      protected @Nullable KeyValue computeNext() {
        while (!page.hasNext()) {
          if (next == null) {
            return endOfData();
          }
          var read = read(next, end, bounds, 0);
          page = read.keyValues().iterator();
          next = read.next();
        }
        return page.next();
      }
    };
  }

  /// Reads the first keys of a range. Only the last page can be empty.
  ///
  /// @param bounds the same for all pages of a scan
  /// @param revision 0 for the current one
  Page read(ByteString from, ByteString end, PageBounds bounds, long revision) {
    while (true) {
      var bound = bounds.endOfPage(from, limit);
      var response = request(from, bound, revision);
      var found = response.getKvsList();
      var keys = Lists.transform(found, KeyValue::getKey);
      bounds.update(from, bound, limit, keys, response.getCount());
      if (!found.isEmpty()) {
        long fitting = found.size() * PAGE_BYTES / response.getSerializedSize();
        long growth = response.getMore() ? 4 : 1;
        limit = Math.clamp(fitting, 1, Math.min(growth * limit, MAX_KEYS));
      }
      if (response.getMore() && !found.isEmpty()) {
        return new Page(found, keys.getLast().concat(KeyRange.ZERO_BYTE), response.getCount());
      }
      if (bound.equals(end) || !found.isEmpty()) {
        return new Page(found, bound.equals(end) ? null : bound, response.getCount());
      }
      from = bound;
    }
  }

  private RangeResponse request(ByteString from, ByteString end, long revision) {
    var request =
        RangeRequest.newBuilder()
            .setKey(from)
            .setRangeEnd(end)
            .setRevision(revision)
            .setKeysOnly(keysOnly);
    while (true) {
      try {
        return cluster.call(KVGrpc.getRangeMethod(), request.setLimit(limit).build());
      } catch (CopyFailed rejected) {
        if (!rejected.isResponseTooLarge() || limit == 1) {
          throw rejected;
        }
        limit = Math.max(1, limit / 8);
      }
    }
  }
}
