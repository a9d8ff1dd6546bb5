package sampo.tools.probe;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import sampo.etcd.etcdserverpb.LeaseGrantRequest;
import sampo.etcd.etcdserverpb.LeaseGrpc;
import sampo.etcd.etcdserverpb.LeaseKeepAliveResponse;
import sampo.etcd.etcdserverpb.LeaseRevokeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.PutResponse;
import sampo.tools.verify.leases.LeaseHistory;
import sampo.tools.verify.leases.LeaseOperation;

/// A client that uses one lease after another, at changing members:
///
/// 1. It grants a lease and attaches some keys to it.
/// 2. It renews the lease for a while. In between, it puts keys with this lease, without a lease,
///    or with `ignore_lease`.
/// 3. It revokes the lease at once, or while it uses the next one, or lets it expire.
final class LeaseClient implements Runnable {

  /// The longest TTL. Only a change of the leader can extend a lease further.
  static final Duration LONGEST_TTL = Duration.ofSeconds(4);

  private static final int SHORTEST_LIFE_SECONDS = 1;
  private static final int MAX_KEYS = 3;
  private static final int KEYS = 4;
  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final long PAUSE_NANOS = Duration.ofMillis(200).toNanos();

  private record Lease(long id, List<LeaseOperation> operations) {

    Lease(long id) {
      this(id, new ArrayList<>());
    }

    LeaseHistory history() {
      return new LeaseHistory(id, operations);
    }
  }

  /// Creates the record of a put.
  private interface PutRecord {
    LeaseOperation of(long sent, ByteString key, ByteString value, OptionalLong revision);
  }

  private final int number;
  private final Keys keys;
  private final Plan plan;
  private final Duration longestUse;
  private final Endpoints endpoints;
  private final Recorder recorder;
  private final Queue<LeaseHistory> histories;
  private final BooleanSupplier isStopped;
  private final RandomGenerator random;
  private @Nullable KeepAliveStream keepAlives;
  private @Nullable Lease previous;
  private int member;
  private int values;

  /// @param histories accepts the history of each lease
  LeaseClient(
      int number,
      Plan plan,
      Duration longestUse,
      Endpoints endpoints,
      Recorder recorder,
      Queue<LeaseHistory> histories,
      BooleanSupplier isStopped) {
    this.number = number;
    this.keys = Keys.leased(plan);
    this.plan = plan;
    this.longestUse = longestUse;
    this.endpoints = endpoints;
    this.recorder = recorder;
    this.histories = histories;
    this.isStopped = isStopped;
    this.random = new SplittableRandom(~plan.seed() - number);
    this.member = number;
  }

  @Override
  public void run() {
    try {
      while (!isStopped.getAsBoolean()) {
        Lease lease = new Lease(random.nextLong(1, Long.MAX_VALUE));
        if (grant(lease)) {
          use(lease);
          completePrevious();
          previous = lease;
        } else {
          histories.add(lease.history());
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      completePrevious();
      closeStream();
    }
  }

  /// Hands over the history of the previous lease, which is complete now.
  private void completePrevious() {
    if (previous != null) {
      histories.add(previous.history());
      previous = null;
    }
  }

  private void use(Lease lease) throws InterruptedException {
    int count = 1 + random.nextInt(MAX_KEYS);
    for (int i = 0; i < count; i++) {
      attach(lease);
    }
    long until = recorder.now() + random.nextLong(longestUse.toNanos());
    boolean isAlive = true;
    while (isAlive && recorder.now() < until && !isStopped.getAsBoolean()) {
      isAlive = renew(lease);
      changeRandomly(lease);
      LockSupport.parkNanos(PAUSE_NANOS + random.nextLong(PAUSE_NANOS));
    }
    if (isAlive && random.nextBoolean()) {
      revoke(lease);
    }
  }

  /// Does something with the keys, or revokes the previous lease. Most leases are still alive when
  /// the next one begins, so that a key may move from one to the other.
  private void changeRandomly(Lease lease) throws InterruptedException {
    switch (random.nextInt(10)) {
      case 0, 1 -> attach(lease);
      case 2 -> put(lease, Keys.put(anyKey(), value()), LeaseOperation.Detached::new);
      case 3 ->
          put(
              lease,
              Keys.put(anyKey(), value()).toBuilder().setIgnoreLease(true).build(),
              LeaseOperation.Kept::new);
      case 4 -> {
        if (previous != null) {
          revoke(previous);
        }
      }
      default -> {}
    }
  }

  private boolean grant(Lease lease) {
    long seconds = random.nextLong(SHORTEST_LIFE_SECONDS, LONGEST_TTL.toSeconds() + 1);
    LeaseGrantRequest request =
        LeaseGrantRequest.newBuilder().setID(lease.id()).setTTL(seconds).build();
    long sent = recorder.now();
    try {
      Duration ttl = Duration.ofSeconds(stub().leaseGrant(request).getTTL());
      lease.operations().add(new LeaseOperation.Granted(sent, Duration.ofSeconds(seconds), ttl));
      lease.operations().add(new LeaseOperation.Confirmed(sent, recorder.now(), ttl));
      return true;
    } catch (StatusRuntimeException failure) {
      changeMember();
      return false;
    }
  }

  private void attach(Lease lease) {
    put(
        lease,
        Keys.put(anyKey(), value()).toBuilder().setLease(lease.id()).build(),
        LeaseOperation.Attached::new);
  }

  /// Returns one of a few keys, which are used with one lease after another.
  private ByteString anyKey() {
    return keys.named(number + "." + random.nextInt(KEYS));
  }

  private String value() {
    return number + "." + values++;
  }

  private void put(Lease lease, PutRequest put, PutRecord record) {
    long sent = recorder.now();
    OptionalLong revision = OptionalLong.empty();
    try {
      Message response = endpoints.call(endpoint(), put, plan.deadline());
      revision = OptionalLong.of(((PutResponse) response).getHeader().getRevision());
    } catch (StatusRuntimeException failure) {
      boolean isKeyNotFound = failure.getStatus().getCode() == Status.Code.INVALID_ARGUMENT;
      if (!isKeyNotFound) {
        addFailure(failure, sent, lease);
      }
    }
    lease.operations().add(record.of(sent, put.getKey(), put.getValue(), revision));
  }

  private boolean renew(Lease lease) throws InterruptedException {
    if (keepAlives == null) {
      keepAlives = KeepAliveStream.open(endpoints.channel(endpoint()));
    }
    long sent = recorder.now();
    Optional<LeaseKeepAliveResponse> response = keepAlives.renew(lease.id(), TIMEOUT);
    long received = recorder.now();
    if (response.isEmpty()) {
      keepAlives
          .end()
          .ifPresent(end ->
              lease
                  .operations()
                  .add(new LeaseOperation.StreamClosed(sent, end.getCode().toString())));
      changeMember();
      return true;
    }
    long seconds = response.get().getTTL();
    lease
        .operations()
        .add(
            seconds > 0
                ? new LeaseOperation.Confirmed(sent, received, Duration.ofSeconds(seconds))
                : new LeaseOperation.NotFound(sent, received));
    return seconds > 0;
  }

  /// Revokes a lease. If this succeeds, the client renews the lease once more: the response must
  /// have TTL 0, and the stream must stay open for the next lease.
  private void revoke(Lease lease) throws InterruptedException {
    long sent = recorder.now();
    try {
      long revision =
          stub()
              .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease.id()).build())
              .getHeader()
              .getRevision();
      lease
          .operations()
          .add(new LeaseOperation.Revoked(sent, recorder.now(), OptionalLong.of(revision)));
      var _ = renew(lease);
    } catch (StatusRuntimeException failure) {
      if (!addFailure(failure, sent, lease)) {
        lease
            .operations()
            .add(new LeaseOperation.Revoked(sent, Long.MAX_VALUE, OptionalLong.empty()));
      }
    }
  }

  private boolean addFailure(StatusRuntimeException failure, long sent, Lease lease) {
    boolean isNotFound = failure.getStatus().getCode() == Status.Code.NOT_FOUND;
    if (isNotFound) {
      lease.operations().add(new LeaseOperation.NotFound(sent, recorder.now()));
    } else {
      changeMember();
    }
    return isNotFound;
  }

  private LeaseGrpc.LeaseBlockingStub stub() {
    return LeaseGrpc.newBlockingStub(endpoints.channel(endpoint()))
        .withDeadlineAfter(plan.deadline().toNanos(), TimeUnit.NANOSECONDS);
  }

  private String endpoint() {
    return endpoints.names().get(member % endpoints.names().size());
  }

  private void changeMember() {
    closeStream();
    endpoints.redial(endpoint());
    member++;
    LockSupport.parkNanos(PAUSE_NANOS);
  }

  private void closeStream() {
    if (keepAlives != null) {
      keepAlives.close();
      keepAlives = null;
    }
  }
}
