package sampo.tools.copy;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.LeaseGrantRequest;
import sampo.etcd.etcdserverpb.LeaseGrpc;
import sampo.etcd.etcdserverpb.LeaseKeepAliveRequest;
import sampo.etcd.etcdserverpb.LeaseLeasesRequest;
import sampo.etcd.etcdserverpb.LeaseRevokeRequest;
import sampo.etcd.etcdserverpb.LeaseStatus;
import sampo.etcd.etcdserverpb.LeaseTimeToLiveRequest;
import sampo.etcd.etcdserverpb.LeaseTimeToLiveResponse;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchGrpc;
import sampo.etcd.etcdserverpb.WatchRequest;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.net.GrpcErrors;
import sampo.net.RetryPolicy;
import sampo.tools.client.Connection;
import sampo.tools.client.WatchFeed;

/// A client of the source or the target. A failed call is [retried][Retry] at the next member, so
/// every request must be idempotent. All calls require a leader: a member that is cut off rejects
/// them, and closes its streams. Thread-safe.
final class ClusterClient implements AutoCloseable {

  /// The limit is above the largest request that a member can be set to accept (64 MiB).
  private static final CallOptions OPTIONS =
      Connection.requiringLeader(CallOptions.DEFAULT.withMaxInboundMessageSize(68 << 20));

  /// Long, because each attempt ends with the timeout of its request.
  private static final Duration DIAL_TIMEOUT = Duration.ofSeconds(30);

  /// The number of responses of a watch that are buffered here. The cluster keeps the others.
  private static final int MAX_BUFFERED = 16;

  private final String name;
  private final Connection cluster;
  private final AtomicInteger failovers = new AtomicInteger();

  /// @param name "the source" or "the target", for messages
  ClusterClient(String name, ClusterEndpoints at) {
    this.name = name;
    this.cluster = new Connection(at.members(), at.dial(), DIAL_TIMEOUT, at.timeout());
  }

  /// @throws CopyFailed if the cluster rejects the request, or stays unavailable
  <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
    var retry = new Retry();
    while (true) {
      int member = member();
      try {
        return cluster.at(endpoint(member), method, request, OPTIONS);
      } catch (StatusRuntimeException e) {
        if (!retry.backOff(e.getStatus())) {
          throw failure(e.getStatus());
        }
        leave(member);
      }
    }
  }

  /// @return null if the cluster rejects the call with the error `expected`
  <Q, R> @Nullable R callUnless(EtcdError expected, MethodDescriptor<Q, R> method, Q request) {
    try {
      return call(method, request);
    } catch (CopyFailed rejected) {
      if (rejected.is(expected)) {
        return null;
      }
      throw rejected;
    }
  }

  /// Identifies the member in use. The number changes with every failover.
  private int member() {
    return failovers.get();
  }

  /// Fails over to the next member, unless this one was left already.
  private void leave(int member) {
    failovers.compareAndSet(member, member + 1);
  }

  /// The changes of all keys after a revision. The feed throws [CopyFailed], with
  /// [EtcdError#COMPACTED] if the next changes were compacted.
  ///
  /// @param withPrevious whether events have the previous key-value
  WatchFeed changesAfter(long revision, boolean withPrevious) {
    var feed =
        new WatchFeed(
            WatchCreateRequest.newBuilder()
                .setKey(KeyRange.ZERO_BYTE)
                .setRangeEnd(KeyRange.ZERO_BYTE)
                .setStartRevision(revision + 1)
                .setPrevKv(withPrevious)
                .setFragment(true)
                .build());
    feed.start(new WatchFailover(), MAX_BUFFERED);
    return feed;
  }

  /// Retries a watch like a call. The retries start again after each complete revision.
  private final class WatchFailover implements WatchFeed.Failover {
    private int member;
    private @Nullable Retry retry;
    private long retriedAfter;

    @Override
    public ClientCall<WatchRequest, WatchResponse> nextStream() {
      member = member();
      return cluster.newStream(endpoint(member), WatchGrpc.getWatchMethod(), OPTIONS);
    }

    @Override
    public void onEnd(Status cause, long revision) {
      if (retry == null || revision > retriedAfter) {
        retry = new Retry();
        retriedAfter = revision;
      }
      if (!retry.backOff(cause)) {
        throw failure(cause);
      }
      leave(member);
      // This call finds a member that has a leader.
      if (revision() == revision) {
        retry = null;
      }
    }
  }

  private String endpoint(int member) {
    return cluster.endpoints().get(Math.floorMod(member, cluster.endpoints().size()));
  }

  /// The timeout of one request.
  Duration timeout() {
    return cluster.commandTimeout();
  }

  /// The current revision, by a linearizable read.
  long revision() {
    var one = RangeRequest.newBuilder().setKey(ImportMarker.KEY).setCountOnly(true).build();
    return call(KVGrpc.getRangeMethod(), one).getHeader().getRevision();
  }

  /// The ids of all leases. etcd lists them from local state, so a linearizable read at the same
  /// member comes first.
  Set<Long> leaseIds() {
    while (true) {
      int member = member();
      long _ = revision();
      var list = call(LeaseGrpc.getLeaseLeasesMethod(), LeaseLeasesRequest.getDefaultInstance());
      if (member == member()) {
        return list.getLeasesList().stream().map(LeaseStatus::getID).collect(Collectors.toSet());
      }
    }
  }

  /// The granted TTL of the response is 0 if there is no such lease.
  LeaseTimeToLiveResponse timeToLive(long id, boolean keys) {
    return call(
        LeaseGrpc.getLeaseTimeToLiveMethod(),
        LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(keys).build());
  }

  /// @return the granted TTL; 0 if the lease exists already
  long grant(long id, long ttl) {
    var granted =
        callUnless(
            EtcdError.LEASE_EXISTS,
            LeaseGrpc.getLeaseGrantMethod(),
            LeaseGrantRequest.newBuilder().setID(id).setTTL(ttl).build());
    return granted == null ? 0 : granted.getTTL();
  }

  /// @return false if the lease has expired, or does not exist
  boolean renew(long id) {
    var request = LeaseKeepAliveRequest.newBuilder().setID(id).build();
    return call(LeaseGrpc.getLeaseKeepAliveMethod(), request).getTTL() > 0;
  }

  /// @return false if the lease does not exist
  boolean revoke(long id) {
    var request = LeaseRevokeRequest.newBuilder().setID(id).build();
    return callUnless(EtcdError.LEASE_NOT_FOUND, LeaseGrpc.getLeaseRevokeMethod(), request) != null;
  }

  CopyFailed failure(Status status) {
    String text = status.getDescription() == null ? "" : ": " + status.getDescription();
    String line = text.lines().findFirst().orElse("");
    if (isAboutUser(status)) {
      return new CopyFailed(
          name + " refuses a request" + line + "; log in there as a user with the role root",
          status);
    }
    return new CopyFailed(
        RetryPolicy.IMPORT.isRetryable(status)
            ? name + " does not answer" + line + "; start the import again to go on"
            : name + " refuses a request" + (line.isEmpty() ? ": " + status.getCode() : line),
        status);
  }

  private static boolean isAboutUser(Status status) {
    return Stream.of(EtcdError.USER_EMPTY, EtcdError.AUTH_FAILED, EtcdError.PERMISSION_DENIED)
        .anyMatch(error -> GrpcErrors.is(error, status));
  }

  @Override
  public void close() {
    cluster.close();
  }
}
