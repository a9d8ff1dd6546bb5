package sampo.undo;

import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.TxnResponse;

/// The requests that an undo sends to a cluster, as one user. The methods block, are thread-safe,
/// and fail with an [sampo.etcd.EtcdException] if the cluster rejects a request.
public interface Keyspace {

  /// Reads a range. To bound its size, the response may have `more` and fewer keys than the limit.
  RangeResponse range(RangeRequest request);

  /// Runs a transaction. Its compares guard its writes, so it may be retried.
  TxnResponse txn(TxnRequest request);

  boolean leaseExists(long id);
}
