package torture;

import static java.util.concurrent.TimeUnit.MICROSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.LeaseGrantRequest;
import sampo.etcd.etcdserverpb.LeaseGrpc;
import sampo.etcd.etcdserverpb.LeaseRevokeRequest;
import sampo.etcd.etcdserverpb.LeaseTimeToLiveRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.v3lockpb.LockGrpc;
import sampo.etcd.v3lockpb.LockRequest;
import sampo.etcd.v3lockpb.LockResponse;

/// Clients of the Lock service that repeat and abandon their calls at any member, while they wait
/// and while they hold. Each turn has a new lease. A lease that was told that it holds must keep
/// its key as long as it lives.
final class LockCallers {

  private static final int CALLERS = 2;
  private static final int TTL_SECONDS = 6;
  private static final int TIMEOUT_SECONDS = 3;
  private static final int REPEATS = 3;

  private final Supplier<List<Channel>> members;
  private final ByteString name;
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final AtomicLong turns = new AtomicLong();
  private final AtomicLong repeats = new AtomicLong();
  private final Queue<String> violations = new ConcurrentLinkedQueue<>();
  private final List<Thread> threads;

  /// Starts the clients.
  LockCallers(Supplier<List<Channel>> members, String name, long seed) {
    this.members = members;
    this.name = ByteString.copyFromUtf8(name);
    threads =
        IntStream.range(0, CALLERS)
            .mapToObj(i -> Thread.startVirtualThread(() -> run(new SplittableRandom(seed + i))))
            .toList();
  }

  private void run(RandomGenerator random) {
    try {
      while (!stopped.await(random.nextInt(500_000), MICROSECONDS)) {
        attempt(() -> grant(random)).ifPresent(lease -> takeTurn(lease, random));
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private long grant(RandomGenerator random) {
    return leases(random)
        .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(TTL_SECONDS).build())
        .getID();
  }

  private void takeTurn(long lease, RandomGenerator random) {
    var request = LockRequest.newBuilder().setName(name).setLease(lease).build();
    sendAndAbandon(request, random);
    var lock = LockGrpc.newBlockingStub(any(random)).withDeadlineAfter(TIMEOUT_SECONDS, SECONDS);
    attempt(() -> lock.lock(request))
        .ifPresent(held -> {
          sendAndAbandon(request, random);
          var _ = attempt(() -> check(lease, held, random));
        });
    var revoke = LeaseRevokeRequest.newBuilder().setID(lease).build();
    var _ = attempt(() -> leases(random).leaseRevoke(revoke));
  }

  /// Sends calls whose deadlines are from 0.5 to 64 ms away, and waits for all but the last.
  private void sendAndAbandon(LockRequest request, RandomGenerator random) {
    for (int i = 1; i <= REPEATS; i++) {
      repeats.incrementAndGet();
      long micros = 500L << random.nextInt(8);
      var call = LockGrpc.newBlockingStub(any(random)).withDeadlineAfter(micros, MICROSECONDS);
      Runnable send = () -> attempt(() -> call.lock(request));
      if (i < REPEATS) {
        send.run();
      } else {
        Thread.startVirtualThread(send);
      }
    }
  }

  /// A lease that lives after the read has lived during it.
  private long check(long lease, LockResponse held, RandomGenerator random) {
    var kv = KVGrpc.newBlockingStub(any(random)).withDeadlineAfter(TIMEOUT_SECONDS, SECONDS);
    boolean isKept =
        kv.range(RangeRequest.newBuilder().setKey(held.getKey()).build()).getKvsList().stream()
            .anyMatch(key -> key.getCreateRevision() <= held.getHeader().getRevision());
    var remaining = LeaseTimeToLiveRequest.newBuilder().setID(lease).build();
    if (!isKept && leases(random).leaseTimeToLive(remaining).getTTL() > 0) {
      violations.add(
          "an abandoned call has deleted %s, which held the lock at revision %d"
              .formatted(held.getKey().toStringUtf8(), held.getHeader().getRevision()));
    }
    return turns.incrementAndGet();
  }

  private LeaseGrpc.LeaseBlockingStub leases(RandomGenerator random) {
    return LeaseGrpc.newBlockingStub(any(random)).withDeadlineAfter(TIMEOUT_SECONDS, SECONDS);
  }

  private Channel any(RandomGenerator random) {
    var all = members.get();
    return all.get(random.nextInt(all.size()));
  }

  /// Any call may fail under faults.
  private static <T> Optional<T> attempt(Supplier<T> call) {
    try {
      return Optional.of(call.get());
    } catch (StatusRuntimeException failed) {
      return Optional.empty();
    }
  }

  /// Stops the clients.
  ///
  /// @return the violations
  List<String> stop() throws InterruptedException {
    stopped.countDown();
    for (var thread : threads) {
      thread.join();
    }
    return List.copyOf(violations);
  }

  boolean hasHadTurn() {
    return turns.get() > 0;
  }

  /// The counts, for the summary.
  String counts() {
    return String.format(
        Locale.ROOT,
        "%,d turns; %,d more calls with deadlines of at most 64 ms",
        turns.get(),
        repeats.get());
  }
}
