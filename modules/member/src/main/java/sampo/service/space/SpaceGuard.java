package sampo.service.space;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.config.SpaceSettings;
import sampo.etcd.EtcdError;
import sampo.fairness.Flow;
import sampo.monitoring.insight.Diagnosis;
import sampo.monitoring.insight.LimitedPrefix;
import sampo.raft.proposal.SpaceCost;
import sampo.raft.proposal.wire.ProposalOrBuilder;
import sampo.service.request.MemberContext;
import sampo.service.request.Quota;
import sampo.service.request.RaftRequests;
import sampo.service.space.CompactionRule.Mandate;
import sampo.state.mvcc.View;

/// Acts before the [Quota] stops all writes, and ends its alarm. Thread-safe.
///
/// It tells the [Compactor] which write lacks room. With `--protect-quota`:
///
/// 1. The compactor acts shortly before history fills the quota, the index or the disk.
/// 2. A write that may create keys in a full prefix is rejected ([PrefixLimits]).
/// 3. A write for which only history leaves no room waits, and its member compacts.
/// 4. If that takes too long, or current keys fill the store, the [Quota] raises the alarm.
///
/// Without the flag, steps 3 and 4 apply while the store has history beyond a periodic retention.
///
/// With `--reserved-prefixes`, the [ReservedRoom] decides before step 3, and step 4 rejects a write
/// without the alarm: while that is on, no member applies any write that adds data.
public final class SpaceGuard implements RaftRequests.SpaceCheck {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.quota");

  private final MemberContext member;
  private final Quota quota;
  private final Compactor.Disk disk;
  private final boolean protects;
  private final boolean checksPrefixes;
  private final ReservedRoom reserved;
  private final PrefixLimits prefixes;
  private final Compactor compactor;
  private final List<Waiter> waiters = new ArrayList<>();
  private boolean isStopped;

  /// The cost of the last write that was rejected for lack of room, and its time.
  private long rejectedCost;

  private long rejectedNanos;
  private volatile long lastRoomNanos;

  /// Whether the log says that only the reserved room is left.
  private boolean isLoggedAsFull;

  private record Waiter(long cost, long sinceNanos, CompletableFuture<Boolean> turn) {}

  public SpaceGuard(
      MemberContext member,
      Quota quota,
      Space space,
      SpaceSettings settings,
      Compactor.Sources sources) {
    this.member = member;
    this.quota = quota;
    this.disk = sources.disk();
    this.protects = settings.protectsQuota();
    this.checksPrefixes = protects || !settings.prefixQuotas().isEmpty();
    this.reserved = new ReservedRoom(space, settings.reservedPrefixes());
    this.prefixes = new PrefixLimits(reserved, protects, settings.prefixQuotas(), member.time());
    this.compactor = new Compactor(member, quota, space, settings, sources, this::wanted);
    this.lastRoomNanos = member.time().nanoTime();
  }

  @Override
  public @Nullable CompletableFuture<Optional<EtcdError>> check(
      RaftRequests requests, ProposalOrBuilder request, Flow flow) {
    boolean isAlarmed = quota.isAlarmed();
    if (isAlarmed) {
      noteKubernetes(request);
    } else if (!checksPrefixes && !compactor.hasDatedHistory()) {
      var rejected = quota.check(requests, request, flow);
      if (rejected != null) {
        noteRejected(request);
      }
      return rejected;
    }
    var write = new Write(requests, request, flow, member.time().nanoTime());
    return prefixes.exceededBy(request, view()) == null
        ? checkRoom(write)
        // This member may lag behind the creation of the key, or behind deletions.
        : requests.confirm().thenCompose(_ -> checkAgain(write));
  }

  private record Write(
      RaftRequests requests, ProposalOrBuilder request, Flow flow, long sinceNanos) {}

  private void noteKubernetes(ProposalOrBuilder request) {
    if (request.getTxn().getSuccessList().stream()
        .anyMatch(op -> op.getRequestPut().getKey().equals(Compactor.KUBERNETES_KEY))) {
      compactor.sawKubernetes();
    }
  }

  private synchronized void noteRejected(ProposalOrBuilder request) {
    noteKubernetes(request);
    rejectedCost = SpaceCost.of(request);
    rejectedNanos = member.time().nanoTime();
  }

  /// The cost of the write for which a compaction should make room; 0 for none.
  private synchronized long wanted() {
    long age = member.time().nanoTime() - rejectedNanos;
    if (age >= member.limits().requestTimeout().toNanos() && !quota.isAlarmed()) {
      rejectedCost = 0;
    }
    return waiters.stream().mapToLong(Waiter::cost).reduce(rejectedCost, Math::max);
  }

  private CompletableFuture<Optional<EtcdError>> checkAgain(Write write) {
    var full = prefixes.exceededBy(write.request, view());
    if (full != null) {
      prefixes.rejected(full, write.flow);
      return rejected(EtcdError.PREFIX_FULL);
    }
    var result = checkRoom(write);
    return result == null ? CompletableFuture.completedFuture(Optional.empty()) : result;
  }

  private @Nullable CompletableFuture<Optional<EtcdError>> checkRoom(Write write) {
    long cost = SpaceCost.of(write.request);
    boolean isReserved = cost > 0 && reserved.admits(write.request, cost, view());
    if (cost > 0 && !isReserved && reserved.isFilledTo(ReservedRoom.OPEN, view())) {
      return rejected(EtcdError.NO_SPACE);
    }
    if (cost == 0 || isReserved || fits(cost)) {
      // Not [Quota#check]: it would raise the alarm if the store has grown since.
      var rejected = quota.checkMachine(write.request, cost);
      if (rejected == null || cost == 0) {
        return rejected;
      }
    }
    if (mayWait(cost, write.sinceNanos)) {
      var turn = enqueue(cost, write.sinceNanos);
      compactor.run(write.requests, this::release);
      return turn.thenCompose(_ -> checkAgain(write));
    }
    noteRejected(write.request);
    // The rest of the reserve still serves smaller writes, which the alarm would stop.
    return !reserved.isOn() && prefixes.runaways(view()).isEmpty()
        ? quota.check(write.requests, write.request, write.flow)
        : rejected(EtcdError.NO_SPACE);
  }

  /// No compaction removes the tombstones of the newest revision. If writes in flight have taken
  /// the store beyond its limit, these alone can fill it, and only another revision frees them.
  private boolean fits(long cost) {
    return quota.fits(cost)
        || (reserved.isOn()
            && view().compactRevision() >= view().revision()
            && compactor.canMakeRoomFor(cost));
  }

  private static CompletableFuture<Optional<EtcdError>> rejected(EtcdError error) {
    return CompletableFuture.completedFuture(Optional.of(error));
  }

  private boolean mayWait(long cost, long sinceNanos) {
    // Without the flag, nothing hastens the rewriting that a full disk waits for.
    return (protects || (compactor.hasDatedHistory() && cost <= disk.room()))
        && !quota.isAlarmed()
        && member.time().nanoTime() - sinceNanos < member.limits().requestTimeout().toNanos() / 2
        && compactor.canMakeRoomFor(cost);
  }

  private synchronized CompletableFuture<Boolean> enqueue(long cost, long sinceNanos) {
    if (isStopped || waiters.size() >= member.limits().maxPending()) {
      var error = isStopped ? EtcdError.STOPPED : EtcdError.TOO_MANY_REQUESTS;
      return CompletableFuture.failedFuture(error.exception());
    }
    waiters.add(new Waiter(cost, sinceNanos, new CompletableFuture<>()));
    return waiters.getLast().turn;
  }

  /// Must be called several times a second, in place of [Quota#tick].
  public void tick(RaftRequests requests) {
    if (protects) {
      prefixes.logRunaways(view());
    }
    release();
    compactor.tick(requests, this::release);
    boolean hasRoom = quota.fits(0);
    if (reserved.isOn()) {
      logFullStore();
      quota.tickWithReserve(requests);
    } else if (quota.isAlarmed() || (hasRoom ? !protects : !mayWait(0, lastRoomNanos))) {
      // Writes in flight can take the store above its limit until the compaction is done.
      quota.tick(requests, protects || (quota.isAlarmed() && compactor.mandate() != Mandate.NONE));
    }
  }

  /// The two levels differ, so that leases that come and go do not fill the log.
  private void logFullStore() {
    double level = ReservedRoom.OPEN - (isLoggedAsFull ? Fill.LEAST_GAIN : 0);
    boolean isFull = reserved.isFilledTo(level, view());
    if (isFull && !isLoggedAsFull) {
      LOGGER.warn(
          "current keys fill the store or its index: writes that add data are rejected, except for"
              + " leases and the keys of --reserved-prefixes. Delete keys, or run sampo doctor");
    } else if (!isFull && isLoggedAsFull) {
      LOGGER.info("the store has room for all writes again");
    }
    isLoggedAsFull = isFull;
  }

  /// Adds a finding if only the reserved room is left.
  public void addTo(Diagnosis found) {
    if (reserved.isFilledTo(ReservedRoom.OPEN, view())) {
      found.storeFull();
    }
  }

  /// Continues the writes that have room or may not wait longer.
  private void release() {
    // Not only at ticks: the released writes can take all room of a compaction before the next one.
    if (quota.fits(0)) {
      lastRoomNanos = member.time().nanoTime();
    }
    var due = new ArrayList<Waiter>();
    synchronized (this) {
      long room = waiters.isEmpty() ? 0 : disk.room();
      waiters.removeIf(one -> isDue(one, room) && due.add(one));
    }
    due.forEach(one -> one.turn.complete(true));
  }

  private boolean isDue(Waiter one, long diskRoom) {
    return (one.cost <= diskRoom && fits(one.cost)) || !mayWait(one.cost, one.sinceNanos);
  }

  private View view() {
    return member.views().get();
  }

  /// The prefixes that have run away, or have a quota.
  public List<LimitedPrefix> prefixes() {
    return prefixes.report(view());
  }

  @Override
  public void stop() {
    List<Waiter> left;
    synchronized (this) {
      isStopped = true;
      left = List.copyOf(waiters);
      waiters.clear();
    }
    left.forEach(one -> one.turn.completeExceptionally(EtcdError.STOPPED.exception()));
  }
}
