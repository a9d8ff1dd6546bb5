package sampo.service.request;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.AlarmMember;
import sampo.etcd.etcdserverpb.AlarmRequest;
import sampo.etcd.etcdserverpb.AlarmRequest.AlarmAction;
import sampo.etcd.etcdserverpb.AlarmType;
import sampo.fairness.Flow;
import sampo.memory.HeapNeed;
import sampo.raft.proposal.SpaceCost;
import sampo.raft.proposal.wire.Proposal;
import sampo.raft.proposal.wire.ProposalOrBuilder;

/// Limits the size of the store (https://etcd.io/docs/latest/op-guide/maintenance/#space-quota) and
/// the memory of its index, which grows with each revision however small it is.
///
/// 1. A member whose store or index has reached its limit refuses writes that add data. Before the
///    first refusal it raises the NOSPACE alarm, by a proposal through the log. Members may have
///    heaps of different sizes, so each judges for itself.
/// 2. While the alarm is on, no member applies writes that add data.
/// 3. Once enough has been deleted and compacted, the member removes its alarm after
///    [Bounds#alarmHold]. Unlike in etcd, an operator does not have to disarm it. The leader
///    removes the alarms of members that are down.
///
/// A write that was admitted before the store was full succeeds, unless the alarm precedes it in
/// the log. etcd applies it too, but returns an error, which clients take for a write that did not
/// happen.
///
/// Alarms that clients raised remain until clients disarm them. Thread-safe.
///
/// Dependencies: [RaftRequests] asks this class through [RaftRequests.SpaceCheck] whether it may
/// propose a request, and this class proposes alarms through [RaftRequests]. This does not recurse,
/// because an alarm has no cost in [SpaceCost] and is never refused here.
public final class Quota implements RaftRequests.SpaceCheck {

  /// The limits.
  ///
  /// @param bytes the most bytes of live data; no limit if 0 or negative
  /// @param lowWater the bytes of live data below which an alarm is removed
  /// @param alarmHold the time for which there must be room before an alarm is removed. Scripts for
  ///   etcd compact, defragment and disarm, and fail if there is no alarm to disarm.
  public record Bounds(long bytes, long lowWater, Duration alarmHold) {}

  /// The memory of the index of keys and revisions.
  ///
  /// @param used the current bytes
  /// @param limit the most bytes
  /// @param ceiling the bytes at which the heap is exhausted
  /// @param canApply whether the heap has room for the deletions of a request ([DeletionCost])
  public record IndexMemory(
      LongSupplier used, long limit, long ceiling, Predicate<ProposalOrBuilder> canApply) {

    /// The part of the limit below which an alarm is removed.
    private static final double LOW_WATER = 0.9;

    boolean isFull() {
      return used.getAsLong() >= limit;
    }

    boolean isLow() {
      return used.getAsLong() < limit * LOW_WATER;
    }
  }

  /// The alarms that are on.
  ///
  /// @param raised all of them
  /// @param found the ones that members raised themselves
  public record Alarms(Supplier<List<AlarmMember>> raised, Supplier<List<AlarmMember>> found) {}

  /// The low-water mark of a store whose members compact automatically. It needs little room for
  /// history, and its keys may take more than the usual mark.
  public static final double MANAGED_LOW_WATER = 0.98;

  /// The queues of so many members can be in flight when a store becomes full.
  private static final int QUEUES = 8;

  /// The part of the heap beyond its limit that the index can take while clients are still served.
  private static final double SPARE_HEAP = 0.25;

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.quota");

  private final MemberContext member;
  private final Bounds bounds;
  private final LongSupplier used;
  private final IndexMemory index;
  private final LongPredicate disk;
  private final Alarms alarms;
  private final LongPredicate connected;
  private final LongSupplier clock;
  private @Nullable CompletableFuture<?> inFlight;

  /// The last time at which there was not enough room: at a look, or for a write. A large write may
  /// not fit into a store that is below the low-water mark.
  private long lastFull;

  private boolean hasWarned;

  /// @param used the current bytes of live data
  /// @param disk whether the disk of this member has room for a number of bytes
  /// @param connected whether this member hears from the one with an id
  /// @param clock nanoseconds, as [System#nanoTime]
  public Quota(
      MemberContext member,
      Bounds bounds,
      LongSupplier used,
      IndexMemory index,
      LongPredicate disk,
      Alarms alarms,
      LongPredicate connected,
      LongSupplier clock) {
    this.member = member;
    this.bounds = bounds;
    this.used = used;
    this.index = index;
    this.connected = connected;
    this.disk = disk;
    this.alarms = alarms;
    this.clock = clock;
    this.lastFull = clock.getAsLong();
  }

  /// Refuses a write with NO_SPACE if it would exceed the limit, once the alarm has been applied;
  /// and if the disk of this member has no room for it. Requests that add no data pass, except for
  /// a deletion that would exhaust the heap.
  @Override
  public @Nullable CompletableFuture<Optional<EtcdError>> check(
      RaftRequests raftRequests, ProposalOrBuilder request, Flow flow) {
    long cost = SpaceCost.of(request);
    var rejected = checkMachine(request, cost);
    return rejected != null || cost == 0 || fits(cost)
        ? rejected
        : raise(raftRequests).handle((_, _) -> Optional.of(EtcdError.NO_SPACE));
  }

  /// The checks of the heap and the disk, which raise no alarm.
  public @Nullable CompletableFuture<Optional<EtcdError>> checkMachine(
      ProposalOrBuilder request, long cost) {
    if (index.isFull() && !index.canApply.test(request)) {
      return CompletableFuture.completedFuture(Optional.of(EtcdError.DELETES_TOO_MUCH));
    }
    return cost == 0 || disk.test(cost)
        ? null
        : CompletableFuture.completedFuture(Optional.of(EtcdError.NO_SPACE));
  }

  /// Whether the store and the index have room for a write of some bytes.
  public boolean fits(long cost) {
    return hasRoomFor(cost) && !index.isFull();
  }

  /// Whether some member has raised the NOSPACE alarm.
  public boolean isAlarmed() {
    var found = alarms.found().get();
    return !found.isEmpty() && found.stream().anyMatch(one -> one.getAlarm() == AlarmType.NOSPACE);
  }

  /// The fraction of the quota below which the alarm ends if members compact automatically. A
  /// low-water mark that the operator has lowered stays.
  public double managedLowWater() {
    if (bounds.bytes <= 0) {
      return 1;
    }
    double given = (double) bounds.lowWater / bounds.bytes;
    boolean isLowered = bounds.lowWater < (long) (bounds.bytes * IndexMemory.LOW_WATER);
    return isLowered ? given : Math.max(given, MANAGED_LOW_WATER);
  }

  private boolean hasRoomFor(long cost) {
    return bounds.bytes <= 0 || used.getAsLong() + cost < bounds.bytes;
  }

  /// Raises the alarm if the store or its index has become too large, and removes it if there is
  /// room again. Does nothing while no leader is known. Must be called regularly.
  ///
  /// @param isManaged whether the members compact when history fills the store
  public void tick(RaftRequests raftRequests, boolean isManaged) {
    boolean hasRoom =
        isManaged
            ? (bounds.bytes <= 0 || used.getAsLong() < bounds.bytes * managedLowWater())
                && index.used.getAsLong() < index.limit * MANAGED_LOW_WATER
            : used.getAsLong() < bounds.lowWater && index.isLow();
    keepAlarm(raftRequests, index.isFull() || (member.isLeader() && !hasRoomFor(0)), hasRoom);
  }

  /// As [#tick], where room is reserved. The alarm would also stop the reserved writes, so it is
  /// only the last resort against a member that admits too much, such as one with a larger heap.
  public void tickWithReserve(RaftRequests raftRequests) {
    double queues = (double) QUEUES * member.limits().maxQueuedBytes();
    double spare = Math.max(1, SPARE_HEAP * (index.ceiling - index.limit));
    double excess =
        Math.max(
            bounds.bytes <= 0 ? 0 : (used.getAsLong() - bounds.bytes) / queues,
            (index.used.getAsLong() - index.limit) / spare);
    keepAlarm(raftRequests, excess >= 1, excess < 0.5);
  }

  private synchronized void keepAlarm(RaftRequests raftRequests, boolean isFull, boolean hasRoom) {
    warnOfFullIndex();
    if (!member.hasLeader() || (inFlight != null && !inFlight.isDone())) {
      return;
    }
    long now = clock.getAsLong();
    if (!hasRoom) {
      lastFull = now;
    }
    if (isFull) {
      var _ = raise(raftRequests);
    } else if (hasRoom && now - lastFull >= bounds.alarmHold.toNanos()) {
      alarms.found().get().stream()
          .filter(alarm -> alarm.getAlarm() == AlarmType.NOSPACE && mayRemove(alarm))
          .forEach(alarm -> inFlight = propose(raftRequests, AlarmAction.DEACTIVATE, alarm));
    }
  }

  /// Warns once each time that the index becomes full, also if the alarm is on already.
  private void warnOfFullIndex() {
    if (!hasWarned && index.isFull()) {
      hasWarned = true;
      var need = new HeapNeed(index.used.getAsLong());
      LOGGER.warn(
          "the index of keys and revisions takes {} MiB, which is all that it may have of the"
              + " heap: writes are refused (NOSPACE) until old revisions are compacted; a larger"
              + " heap (SAMPO_HEAP) holds more. The limit is {} MiB (sampo.store.index-memory); {}",
          need.indexBytes() >> 20,
          index.limit >> 20,
          need.advice());
    }
    hasWarned &= !index.isLow();
  }

  /// Only the member itself knows whether its index has room.
  private boolean mayRemove(AlarmMember alarm) {
    return alarm.getMemberID() == member.memberId()
        || (member.isLeader() && !connected.test(alarm.getMemberID()));
  }

  private synchronized CompletableFuture<?> raise(RaftRequests raftRequests) {
    lastFull = clock.getAsLong();
    warnOfFullIndex();
    var ownAlarm =
        AlarmMember.newBuilder().setMemberID(member.memberId()).setAlarm(AlarmType.NOSPACE).build();
    if (alarms.raised().get().contains(ownAlarm)) {
      return CompletableFuture.completedFuture(ownAlarm);
    }
    if (inFlight == null || inFlight.isDone()) {
      inFlight = propose(raftRequests, AlarmAction.ACTIVATE, ownAlarm);
    }
    return inFlight;
  }

  private static CompletableFuture<?> propose(
      RaftRequests raftRequests, AlarmAction action, AlarmMember alarm) {
    var request =
        AlarmRequest.newBuilder()
            .setAction(action)
            .setMemberID(alarm.getMemberID())
            .setAlarm(alarm.getAlarm());
    var applied =
        raftRequests.propose(Proposal.newBuilder().setFoundAlarm(request), Function.identity());
    var _ = applied.thenRun(() -> log(action, Long.toHexString(alarm.getMemberID())));
    return applied;
  }

  private static void log(AlarmAction action, String memberId) {
    if (action == AlarmAction.ACTIVATE) {
      LOGGER.warn(
          "raised the NOSPACE alarm of member {}: its store or its index is full, and writes that"
              + " add data are rejected",
          memberId);
    } else {
      LOGGER.info("disarmed the NOSPACE alarm of member {}: there is room again", memberId);
    }
  }
}
