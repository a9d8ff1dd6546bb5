package sampo.backup.undo;

import java.util.List;
import sampo.etcd.KeyRange;
import sampo.etcd.Pager;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.mvccpb.KeyValue;
import sampo.history.PastKeys;

/// The key-values of a range at one revision of the cluster's store, in pages of about 1 MiB.
/// [#next] fails with COMPACTED once that revision is compacted.
public final class StoredKeys implements PastKeys {

  private static final int FIRST_KEYS = 16;

  private final Pager pager;
  private final RangeRequest.Builder rest;
  private boolean isDone;

  /// @param revision 0 for the one that is current when the first page is read
  public StoredKeys(Keyspace keyspace, KeyRange range, long revision) {
    pager = keyspace.pager(FIRST_KEYS);
    rest = RangeRequest.newBuilder().setRevision(revision);
    rest.setKey(range.toSpan().from()).setRangeEnd(range.rangeEnd());
  }

  /// The revision of the pages; 0 before the first one if none was given.
  long revision() {
    return rest.getRevision();
  }

  @Override
  public List<KeyValue> next() {
    if (isDone) {
      return List.of();
    }
    var page = pager.read(rest.build());
    if (revision() == 0) {
      rest.setRevision(page.response().getHeader().getRevision());
    }
    if (page.next() == null) {
      isDone = true;
    } else {
      rest.setKey(page.next());
    }
    return page.response().getKvsList();
  }
}
