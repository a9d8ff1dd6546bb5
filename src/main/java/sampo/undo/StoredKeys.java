package sampo.undo;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import java.util.List;
import org.jspecify.annotations.Nullable;
import sampo.etcd.KeyRange;
import sampo.etcd.PageBounds;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.mvccpb.KeyValue;
import sampo.history.PastKeys;

/// The key-values of a range at one revision of the cluster's store, in pages of about 1 MiB.
/// [#next] fails with COMPACTED once that revision is compacted.
public final class StoredKeys implements PastKeys {

  private static final long PAGE_BYTES = 1 << 20;
  private static final long MAX_KEYS = 2000;

  private final Keyspace keyspace;
  private final ByteString end;
  private final PageBounds bounds;
  private long revision;
  private long limit = 16;

  /// The start of the next page; null after the last one.
  private @Nullable ByteString from;

  /// @param revision 0 for the one that is current when the first page is read
  public StoredKeys(Keyspace keyspace, KeyRange range, long revision) {
    this.keyspace = keyspace;
    this.from = range.toSpan().from();
    this.end = range.rangeEnd();
    this.bounds = new PageBounds(end);
    this.revision = revision;
  }

  /// The revision of the pages; 0 before the first one if none was given.
  long revision() {
    return revision;
  }

  @Override
  public List<KeyValue> next() {
    List<KeyValue> page = List.of();
    while (page.isEmpty() && from != null) {
      page = read(from);
    }
    return page;
  }

  private List<KeyValue> read(ByteString first) {
    ByteString bound = bounds.endOfPage(first, limit);
    var request = RangeRequest.newBuilder().setKey(first).setRangeEnd(bound);
    var response = keyspace.range(request.setRevision(revision).setLimit(limit).build());
    revision = revision == 0 ? response.getHeader().getRevision() : revision;
    var found = response.getKvsList();
    bounds.update(
        first, bound, limit, Lists.transform(found, KeyValue::getKey), response.getCount());
    if (!found.isEmpty()) {
      long fitting = found.size() * PAGE_BYTES / response.getSerializedSize();
      limit = Math.clamp(fitting, 1, Math.min(response.getMore() ? 4 * limit : limit, MAX_KEYS));
    }
    if (response.getMore()) {
      from = found.getLast().getKey().concat(KeyRange.ZERO_BYTE);
    } else {
      from = bound.equals(end) ? null : bound;
    }
    return found;
  }
}
