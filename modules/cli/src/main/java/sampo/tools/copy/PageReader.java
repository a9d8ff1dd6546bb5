package sampo.tools.copy;

import com.google.common.collect.AbstractIterator;
import com.google.protobuf.ByteString;
import java.util.Collections;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;
import sampo.etcd.Pager;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.mvccpb.KeyValue;

/// Reads keys in pages of about 1 MiB, whatever the size of their values is.
final class PageReader {

  private static final Pager.Sizes SIZES = new Pager.Sizes(16, 4, 5_000, 1 << 20);

  private final Pager pager;
  private final boolean keysOnly;

  PageReader(ClusterClient cluster, boolean keysOnly) {
    this.keysOnly = keysOnly;
    this.pager =
        new Pager(
            SIZES,
            request -> cluster.call(KVGrpc.getRangeMethod(), request),
            failure -> failure instanceof CopyFailed rejected && rejected.isResponseTooLarge());
  }

  /// The key-values of a range at the current revision, of which one page is in memory.
  ///
  /// @param end as `range_end`
  Iterator<KeyValue> scan(ByteString from, ByteString end) {
    return new AbstractIterator<>() {
      private Iterator<KeyValue> page = Collections.emptyIterator();
      private @Nullable ByteString next = from;

      @Override
      protected @Nullable KeyValue computeNext() {
        while (!page.hasNext()) {
          if (next == null) {
            return endOfData();
          }
          var read = read(next, end, 0);
          page = read.response().getKvsList().iterator();
          next = read.next();
        }
        return page.next();
      }
    };
  }

  /// Reads the first keys of a range. Only the last page can be empty.
  ///
  /// @param revision 0 for the current one
  Pager.Page read(ByteString from, ByteString end, long revision) {
    var rest = RangeRequest.newBuilder().setKey(from).setRangeEnd(end);
    return pager.read(rest.setRevision(revision).setKeysOnly(keysOnly).build());
  }
}
