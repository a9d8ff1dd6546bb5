package sampo.service.space;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import sampo.config.SpaceSettings;
import sampo.etcd.EtcdError;
import sampo.fairness.Flow;
import sampo.monitoring.insight.LimitedPrefix;
import sampo.raft.proposal.SpaceCost;
import sampo.raft.proposal.wire.ProposalOrBuilder;
import sampo.service.request.MemberContext;
import sampo.service.request.Quota;
import sampo.service.request.RaftRequests;
import sampo.service.space.SpaceCompaction.Need;
import sampo.state.mvcc.View;
import sampo.state.mvcc.read.Resource;

/// Acts before the [Quota] stops all writes, and ends its alarm. Thread-safe.
///
/// Kubernetes writes a key before each compaction, and the NOSPACE alarm rejects that write. So
/// while the alarm is on, a member of such a store compacts in its place. With `--protect-quota`:
///
/// 1. The leader compacts before history fills the store.
/// 2. A write that may create keys in a full prefix is rejected ([PrefixLimits]).
/// 3. A write for which only history leaves no room waits, and its member compacts.
/// 4. If that takes too long, or current keys fill the store, the [Quota] raises the alarm.
public final class SpaceGuard implements RaftRequests.SpaceCheck {

  private static final ByteString KUBERNETES_KEY = ByteString.copyFromUtf8("compact_rev_key");

  private final MemberContext member;
  private final Quota quota;
  private final Space space;
  private final boolean protects;
  private final boolean checksPrefixes;
  private final PrefixLimits prefixes;
  private final SpaceCompaction compaction;
  private final List<Waiter> waiters = new ArrayList<>();
  private boolean isStopped;

  /// Whether the alarm has met Kubernetes' write. Its key is missing in the first minutes.
  private volatile boolean hasSeenKubernetes;

  /// The cost of the last write that did not fit, for which a compaction should make room.
  private volatile long wanted;

  private volatile long lastRoomNanos;

  private record Waiter(long cost, long sinceNanos, CompletableFuture<Boolean> turn) {}

  /// @param swept completes when this member has removed all compacted revisions
  /// @param archived as [sampo.state.mvcc.StoreTail#expedite]
  public SpaceGuard(
      MemberContext member,
      Quota quota,
      Space space,
      SpaceSettings settings,
      Supplier<CompletionStage<Void>> swept,
      LongUnaryOperator archived) {
    this.member = member;
    this.quota = quota;
    this.space = space;
    this.protects = settings.protectsQuota();
    this.checksPrefixes = protects || !settings.prefixQuotas().isEmpty();
    this.prefixes = new PrefixLimits(space, protects, settings.prefixQuotas(), member.time());
    this.compaction = new SpaceCompaction(member.views(), swept, archived);
    this.lastRoomNanos = member.time().nanoTime();
  }

  @Override
  public @Nullable CompletableFuture<Optional<EtcdError>> check(
      RaftRequests requests, ProposalOrBuilder request, Flow flow) {
    boolean isAlarmed = quota.isAlarmed();
    if (isAlarmed && isOfKubernetes(request)) {
      hasSeenKubernetes = true;
    }
    if (!checksPrefixes && !isAlarmed) {
      return quota.check(requests, request, flow);
    }
    var write = new Write(requests, request, flow, member.time().nanoTime());
    return prefixes.exceededBy(request, view()) == null
        ? checkRoom(write)
        // This member may lag behind the creation of the key, or behind deletions.
        : requests.confirm().thenCompose(_ -> checkAgain(write));
  }

  private record Write(
      RaftRequests requests, ProposalOrBuilder request, Flow flow, long sinceNanos) {}

  private static boolean isOfKubernetes(ProposalOrBuilder request) {
    return request.getTxn().getSuccessList().stream()
        .anyMatch(op -> op.getRequestPut().getKey().equals(KUBERNETES_KEY));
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
    if (cost == 0 || quota.fits(cost)) {
      // Not [Quota#check]: it would raise the alarm if the store has grown since.
      return quota.checkMachine(write.request, cost);
    }
    if (mayWait(cost, write.sinceNanos)) {
      var turn = enqueue(cost, write.sinceNanos);
      compact(write.requests);
      if (quota.fits(cost)) {
        release(write.requests); // a compaction has ended before this write was in the queue
      }
      return turn.thenCompose(_ -> checkAgain(write));
    }
    wanted = cost;
    // The rest of the reserve still serves smaller writes, which the alarm would stop.
    return prefixes.runaways(view()).isEmpty()
        ? quota.check(write.requests, write.request, write.flow)
        : rejected(EtcdError.NO_SPACE);
  }

  private static CompletableFuture<Optional<EtcdError>> rejected(EtcdError error) {
    return CompletableFuture.completedFuture(Optional.of(error));
  }

  private boolean mayWait(long cost, long sinceNanos) {
    return protects
        && !quota.isAlarmed()
        && member.time().nanoTime() - sinceNanos < member.limits().requestTimeout().toNanos() / 2
        && space.fill(view(), Resource.QUOTA).canMakeRoomFor(space.fraction(Resource.QUOTA, cost))
        && space.fill(view(), Resource.INDEX).canMakeRoomFor(0);
  }

  private synchronized CompletableFuture<Boolean> enqueue(long cost, long sinceNanos) {
    if (isStopped || waiters.size() >= member.limits().maxPending()) {
      var error = isStopped ? EtcdError.STOPPED : EtcdError.TOO_MANY_REQUESTS;
      return CompletableFuture.failedFuture(error.exception());
    }
    wanted = Math.max(wanted, cost);
    waiters.add(new Waiter(cost, sinceNanos, new CompletableFuture<>()));
    return waiters.getLast().turn;
  }

  /// Must be called several times a second, in place of [Quota#tick].
  public void tick(RaftRequests requests) {
    if (protects) {
      prefixes.logRunaways(view());
    }
    if (protects || quota.isAlarmed()) {
      release(requests);
    }
    // Writes in flight can take the store above its limit until the compaction is done.
    if (!mayWait(0, lastRoomNanos)) {
      quota.tick(requests, protects || (quota.isAlarmed() && isKubernetes(view())));
    }
  }

  /// Continues the writes that have room or may not wait longer, and compacts if that is needed.
  private void release(RaftRequests requests) {
    if (quota.fits(0)) {
      lastRoomNanos = member.time().nanoTime();
    }
    var due = new ArrayList<Waiter>();
    synchronized (this) {
      waiters.removeIf(
          one -> (quota.fits(one.cost) || !mayWait(one.cost, one.sinceNanos)) && due.add(one));
      if (!quota.isAlarmed()) {
        wanted = waiters.stream().mapToLong(Waiter::cost).max().orElse(0);
      }
    }
    due.forEach(one -> one.turn.complete(true));
    compact(requests);
  }

  private void compact(RaftRequests requests) {
    if (member.hasLeader()) {
      compaction.run(requests, this::need, () -> release(requests));
    }
  }

  private Need need(View view) {
    Fill store = space.fill(view, Resource.QUOTA);
    Fill index = space.fill(view, Resource.INDEX);
    Fill written = store.with(space.fraction(Resource.QUOTA, wanted));
    if (!quota.isAlarmed()) {
      // A follower may have a smaller heap than the leader.
      boolean acts = protects && (member.isLeader() || !quota.fits(wanted));
      return acts && (written.needsEarlyCompaction() || index.needsEarlyCompaction())
          ? Need.PROTECTION
          : Need.NONE;
    }
    double level = quota.managedLowWater();
    boolean endsAlarm =
        store.current() < level
            && index.current() < Quota.MANAGED_LOW_WATER
            && (store.historyCrowds(level)
                || written.used() >= 1
                || index.historyCrowds(Quota.MANAGED_LOW_WATER));
    if (endsAlarm && isKubernetes(view)) {
      return Need.KUBERNETES;
    }
    return endsAlarm && protects ? Need.PROTECTION : Need.NONE;
  }

  private boolean isKubernetes(View view) {
    return hasSeenKubernetes || view.current().contains(KUBERNETES_KEY);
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
