package sampo.tools.copy;

import com.google.common.collect.Iterators;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.state.lease.LeaseTable;
import sampo.state.mvcc.IndexEstimate;

/// Estimates the memory that the keys and leases of the source take in a member of the target, from
/// their number and the first keys.
final class SourceSize {

  private static final int SAMPLE = 2000;

  private SourceSize() {}

  /// The bytes of the index; 0 if there are too few keys to matter.
  static long indexBytes(ClusterClient source) {
    var all = RangeRequest.newBuilder().setKey(KeyRange.ZERO_BYTE).setRangeEnd(KeyRange.ZERO_BYTE);
    long keys = source.call(KVGrpc.getRangeMethod(), all.setCountOnly(true).build()).getCount();
    if (keys < SAMPLE) {
      return 0;
    }
    var first = new PageReader(source, true).scan(KeyRange.ZERO_BYTE, KeyRange.ZERO_BYTE);
    var index = new IndexEstimate();
    long leased = 0;
    for (var sample = Iterators.limit(first, SAMPLE); sample.hasNext(); ) {
      var one = sample.next();
      index.add(one.getKey().toByteArray());
      leased += one.getLease() == 0 ? 0 : LeaseTable.memoryOf(one.getKey());
    }
    return (index.bytes() + leased) * keys / SAMPLE
        + (long) source.leaseIds().size() * LeaseTable.LEASE_BYTES;
  }
}
