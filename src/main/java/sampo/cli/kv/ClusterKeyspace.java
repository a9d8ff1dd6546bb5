package sampo.cli.kv;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import sampo.cli.connect.Connection;
import sampo.cli.connect.ResponseLimit;
import sampo.cli.process.CommandFailed;
import sampo.cli.process.NoMemberResponds;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.LeaseGrpc;
import sampo.etcd.etcdserverpb.LeaseLeasesRequest;
import sampo.etcd.etcdserverpb.LeaseStatus;
import sampo.etcd.etcdserverpb.LeaseTimeToLiveRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.TxnResponse;
import sampo.net.RetryPolicy;
import sampo.undo.Keyspace;

/// The keys of Sampo or etcd over gRPC. Once the cluster has responded, requests are retried
/// through elections and overload.
final class ClusterKeyspace implements Keyspace {

  private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(30);
  private static final int MAX_PAGE_BYTES = 8 << 20;

  /// After so many lookups of single leases, all leases are listed once.
  private static final int MAX_LOOKUPS = 100;

  private final Connection cluster;
  private volatile boolean hasResponded;
  private int lookups;
  private @Nullable Set<Long> leases;

  ClusterKeyspace(Connection cluster) {
    this.cluster = cluster;
  }

  @Override
  public RangeResponse range(RangeRequest request) {
    if (request.getLimit() <= 1) {
      return call(KVGrpc.getRangeMethod(), request);
    }
    try {
      return ResponseLimit.lowered(MAX_PAGE_BYTES, () -> call(KVGrpc.getRangeMethod(), request));
    } catch (EtcdException rejected) {
      if (rejected.error() != EtcdError.REQUEST_TOO_LARGE) {
        throw rejected;
      }
      return range(request.toBuilder().setLimit(Math.ceilDiv(request.getLimit(), 8)).build());
    }
  }

  @Override
  public TxnResponse txn(TxnRequest request) {
    return call(KVGrpc.getTxnMethod(), request);
  }

  @Override
  public synchronized boolean leaseExists(long id) {
    if (++lookups == MAX_LOOKUPS) {
      leases = listLeases();
    }
    if (leases != null) {
      return leases.contains(id);
    }
    var request = LeaseTimeToLiveRequest.newBuilder().setID(id).build();
    var lease = call(LeaseGrpc.getLeaseTimeToLiveMethod(), request);
    return lease.getGrantedTTL() > 0 && lease.getTTL() >= 0;
  }

  /// Null if the user may not list them.
  private @Nullable Set<Long> listLeases() {
    try {
      return call(LeaseGrpc.getLeaseLeasesMethod(), LeaseLeasesRequest.getDefaultInstance())
          .getLeasesList()
          .stream()
          .map(LeaseStatus::getID)
          .collect(Collectors.toSet());
    } catch (EtcdException denied) {
      return null;
    }
  }

  /// Sends a request that may be sent twice. Fails with an [EtcdException] for etcd's errors, and
  /// with REQUEST_TOO_LARGE for a message above a limit of gRPC.
  <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
    long deadline = System.nanoTime() + RETRY_TIMEOUT.toNanos();
    while (true) {
      try {
        R response = cluster.read(method, request);
        hasResponded = true;
        return response;
      } catch (StatusRuntimeException | NoMemberResponds failed) {
        RuntimeException reason =
            failed instanceof StatusRuntimeException status ? translated(status) : failed;
        if (!hasResponded
            || System.nanoTime() > deadline
            || (reason instanceof EtcdException known
                && known.error() == EtcdError.REQUEST_TOO_LARGE)
            || !Connection.isRetryable(RetryPolicy.CLIENT_RECIPE, failed)) {
          throw reason;
        }
        backOff();
      }
    }
  }

  private static RuntimeException translated(StatusRuntimeException failed) {
    String text = String.valueOf(failed.getStatus().getDescription());
    if (failed.getStatus().getCode() == Status.Code.RESOURCE_EXHAUSTED
        && text.matches("(?s).*(larger than max|exceeds maximum size).*")) {
      return EtcdError.REQUEST_TOO_LARGE.exception();
    }
    return EtcdError.ofText(text).<RuntimeException>map(EtcdError::exception).orElse(failed);
  }

  static void backOff() {
    try {
      Connection.pause();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new CommandFailed(CommandFailed.INTERRUPTED, "interrupted");
    }
  }
}
