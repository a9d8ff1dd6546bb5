package sampo.cli.kv;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import sampo.backup.past.HistoryRequests;
import sampo.cli.process.CommandFailed;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.etcdserverpb.ClusterGrpc;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.LeaseGrpc;
import sampo.etcd.etcdserverpb.LeaseLeasesRequest;
import sampo.etcd.etcdserverpb.LeaseStatus;
import sampo.etcd.etcdserverpb.LeaseTimeToLiveRequest;
import sampo.etcd.etcdserverpb.Member;
import sampo.etcd.etcdserverpb.MemberListRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.TxnResponse;
import sampo.history.wire.FindRevisionRequest;
import sampo.history.wire.FindRevisionResponse;
import sampo.history.wire.HistoryGrpc;
import sampo.history.wire.TimeMarksRequest;
import sampo.history.wire.TimeMarksResponse;
import sampo.net.GrpcErrors;
import sampo.net.RetryPolicy;
import sampo.tools.client.Connection;

/// The keys of Sampo or etcd over gRPC. Once the cluster has responded, requests are retried
/// through elections and overload.
final class ClusterKeyspace implements HistoryRequests {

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
    int maxBytes = request.getLimit() <= 1 ? Connection.MAX_RESPONSE_BYTES : MAX_PAGE_BYTES;
    return call(() -> cluster.read(KVGrpc.getRangeMethod(), request, maxBytes));
  }

  @Override
  public TxnResponse txn(TxnRequest request) {
    return call(KVGrpc.getTxnMethod(), request);
  }

  @Override
  public @Nullable FindRevisionResponse findRevision(FindRevisionRequest request) {
    try {
      return call(HistoryGrpc.getFindRevisionMethod(), request);
    } catch (StatusRuntimeException failed) {
      if (failed.getStatus().getCode() != Status.Code.UNIMPLEMENTED) {
        throw failed;
      }
      return null;
    }
  }

  @Override
  public TimeMarksResponse timeMarks(TimeMarksRequest request) {
    return call(HistoryGrpc.getTimeMarksMethod(), request);
  }

  List<Long> memberIds() {
    var members = call(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance());
    return members.getMembersList().stream().map(Member::getID).toList();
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

  private <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
    return call(() -> cluster.read(method, request));
  }

  /// Sends a request that may be sent twice. Fails with an [EtcdException] for etcd's errors, and
  /// with REQUEST_TOO_LARGE for a message above a limit of gRPC.
  private <R> R call(Supplier<R> request) {
    long deadline = System.nanoTime() + RETRY_TIMEOUT.toNanos();
    try {
      R response =
          Connection.retry(
              request,
              failed ->
                  hasResponded
                      && System.nanoTime() <= deadline
                      && Connection.isRetryable(RetryPolicy.CLIENT_RECIPE, failed));
      hasResponded = true;
      return response;
    } catch (StatusRuntimeException failed) {
      throw translated(failed);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new CommandFailed(CommandFailed.INTERRUPTED, "interrupted");
    }
  }

  private static RuntimeException translated(StatusRuntimeException failed) {
    var status = failed.getStatus();
    if (GrpcErrors.exceedsRemoteLimit(status) || GrpcErrors.exceedsLocalLimit(status)) {
      return EtcdError.REQUEST_TOO_LARGE.exception();
    }
    return GrpcErrors.of(status).<RuntimeException>map(EtcdError::exception).orElse(failed);
  }
}
