package sampo.backup.undo;

import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.Pager;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.TxnResponse;

/// The requests that an undo sends to a cluster, as one user. The methods block, are thread-safe,
/// and fail with an [EtcdException] if the cluster rejects a request.
public interface Keyspace {

  /// Reads a range. Fails with REQUEST_TOO_LARGE if the response is too large; see [#pager].
  RangeResponse range(RangeRequest request);

  /// Reads ranges in pages of about 1 MiB.
  default Pager pager(int firstKeys) {
    return new Pager(
        new Pager.Sizes(firstKeys, 4, 2000, 1 << 20),
        this::range,
        failure ->
            failure instanceof EtcdException rejected
                && rejected.error() == EtcdError.REQUEST_TOO_LARGE);
  }

  /// Runs a transaction. Its compares guard its writes, so it may be retried.
  TxnResponse txn(TxnRequest request);

  boolean leaseExists(long id);
}
