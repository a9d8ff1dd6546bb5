package simulation;

import checkers.Checker;
import checkers.Property;
import com.google.protobuf.ByteString;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.LockRecipe;
import sampo.etcd.etcdserverpb.LeaseGrantRequest;
import sampo.etcd.v3electionpb.CampaignRequest;
import sampo.etcd.v3lockpb.LockRequest;
import sampo.raft.MemberId;
import sampo.state.mvcc.Store;
import sampo.util.threads.Failures;

/// A client with one lease that takes a lock, or wins an election, again and again:
///
/// 1. It sends calls to any member, several at a time, and abandons each after a random time.
/// 2. When one succeeds, it holds, and goes on with step 1 for a while.
/// 3. It abandons all calls, and deletes its key until a member confirms that.
///
/// Its lease never ends. So its key must be the first in every store while it holds, and no call
/// may fail because the key is gone.
final class LockClient implements Checker {

  /// The members, as the client reaches them.
  interface Members {
    /// Passes the services of a random member to `request`, unless that member is down.
    void atAny(Consumer<LockServices> request);
  }

  private static final int MAX_OPEN_CALLS = 3;

  /// The first place of the queue.
  ///
  /// @param created the create revision of the key
  /// @param since the revision of the store that has told the client
  private record Held(long created, long since) {}

  private final SimulatedCluster cluster;
  private final Members members;
  private final RandomGenerator random;
  private final ByteString name;
  private final long lease;
  private final boolean campaigns;
  private final long pause;

  /// The open calls, each with the process that has received it.
  private final Map<CompletableFuture<?>, LockServices> open = new LinkedHashMap<>();

  private @Nullable Held held;

  /// The create revision of the key that the client deletes; 0 in steps 1 and 2.
  private long releasing;

  private long turns;
  private boolean stopped;

  LockClient(
      SimulatedCluster cluster, Members members, ByteString name, long lease, boolean campaigns) {
    this.cluster = cluster;
    this.members = members;
    this.random = cluster.chance().clients();
    this.name = name;
    this.lease = lease;
    this.campaigns = campaigns;
    var weather = cluster.weather();
    // A shorter pause would overload members with slow disks and links.
    var round = weather.network().delay().plus(weather.disk().sync());
    this.pause = weather.settings().heartbeatInterval().plus(round.multipliedBy(8)).toNanos();
  }

  /// The number of times that the client has held and released.
  long turns() {
    return turns;
  }

  void stop() {
    stopped = true;
  }

  /// Takes a step, and more until the client is stopped.
  void act() {
    if (stopped) {
      return;
    }
    if (held != null && random.nextInt(3) == 0) {
      releasing = held.created();
      held = null;
      List.copyOf(open.keySet()).forEach(this::abandon);
    }
    if (releasing != 0) {
      members.atAny(this::release);
    } else if (!isOverloaded()) {
      callTwice();
    }
    cluster.eventQueue().after(Chance.exponential(pause, random), this::act);
  }

  /// Whether the leader has a backlog, which more calls would only prolong until all time out.
  private boolean isOverloaded() {
    var leader = cluster.leader();
    var status = leader == null ? null : leader.status();
    return status != null && cluster.logs().lastIndex(status.self()) - status.commitIndex() > 2;
  }

  /// Sends two calls at nearly the same time.
  void callTwice() {
    members.atAny(this::call);
    cluster.eventQueue().after(anyTime() / 10, () -> members.atAny(this::call));
  }

  /// A time from a part of one round of Raft to many rounds, in nanoseconds.
  private long anyTime() {
    return Chance.exponential((8 * pause) >> random.nextInt(9), random);
  }

  private void call(LockServices at) {
    if (releasing != 0 || open.size() >= MAX_OPEN_CALLS) {
      return;
    }
    cluster.tally().add(held == null ? "lock calls" : "lock calls of the owner");
    var value = ByteString.copyFromUtf8("v" + random.nextInt(2));
    CompletableFuture<?> call =
        campaigns
            ? at.elections()
                .campaign(
                    CampaignRequest.newBuilder()
                        .setName(name)
                        .setLease(lease)
                        .setValue(value)
                        .build(),
                    at.caller())
            : at.locks()
                .lock(LockRequest.newBuilder().setName(name).setLease(lease).build(), at.caller());
    open.put(call, at);
    cluster.note("lease " + lease + " calls at " + at.member());
    cluster.eventQueue().after(anyTime(), () -> abandon(call));
    var _ =
        call.whenComplete((_, failure) -> {
          open.remove(call);
          cluster.note(
              "lease "
                  + lease
                  + " at "
                  + at.member()
                  + ": "
                  + (failure == null ? "holds" : failure));
          if (failure == null) {
            holds(at.store());
          } else {
            failed(Failures.cause(failure), at);
          }
        });
  }

  private void abandon(CompletableFuture<?> call) {
    var at = open.remove(call);
    if (at != null && at.member().store() == at.store()) {
      call.cancel(false);
    }
  }

  private void holds(Store store) {
    if (held == null) {
      var first = store.view().range(LockRecipe.first(name));
      long created = first.getKvsCount() == 0 ? 0 : first.getKvs(0).getCreateRevision();
      held = new Held(created, first.getHeader().getRevision());
    }
    requireFirst(store);
  }

  private void failed(Throwable failure, LockServices at) {
    if (failure instanceof CancellationException) {
      cluster.tally().add("lock calls abandoned");
    } else if (!(failure instanceof EtcdException rejected)) {
      cluster.fail(failure);
    } else if (rejected.error() == EtcdError.LEASE_NOT_FOUND) {
      var grant = LeaseGrantRequest.newBuilder().setID(lease).setTTL(600).build();
      var _ = at.leases().grant(grant, at.caller());
    } else if (rejected.error() == EtcdError.SESSION_EXPIRED
        || rejected.error() == EtcdError.ELECTION_NOT_LEADER) {
      cluster.fail(
          Property.WAITING_CALLS_SURVIVE.violation(
              "a waiting call of lease " + lease + " fails: " + rejected));
    }
  }

  private void release(LockServices at) {
    long created = releasing;
    var _ =
        at.kv()
            .txn(LockRecipe.leave(LockRecipe.keyOf(name, lease), created), at.caller())
            .thenRun(() -> {
              if (created != 0 && releasing == created) {
                releasing = 0;
                turns++;
                cluster.tally().add("locks released");
              }
            });
  }

  @Override
  public void applied(MemberId member, Store store) {
    requireFirst(store);
  }

  private void requireFirst(Store store) {
    var now = held;
    if (now == null || store.view().revision() < now.since()) {
      return;
    }
    var first = store.view().range(LockRecipe.first(name)).getKvsList();
    if (first.stream()
        .noneMatch(key -> key.getLease() == lease && key.getCreateRevision() == now.created())) {
      cluster.fail(
          Property.HOLDER_IS_FIRST.violation(
              "lease " + lease + " was told that it holds, but its key is not the first"));
    }
  }
}
