package simulation;

import static simulation.SpaceSetup.LARGEST;
import static simulation.SpaceSetup.QUOTA;

import checkers.Property;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import sampo.etcd.mvccpb.Event;

/// Checks each compaction at the moment at which a member proposes it. The ages of revisions are
/// those of the simulator's clock, their sizes those of their events, and the archive is what a
/// restore finds in the bucket.
final class SpaceCompactions {

  /// The fraction of a limit that is free when writes are about to need the room, with and without
  /// `--protect-quota`. Twice as much may be free afterwards.
  private static final double PROTECTED_MARGIN = 0.03;

  private static final double MARGIN = 0.1;

  /// The alarm ends so far below the quota.
  private static final double ALARM = 0.02;

  /// With `--protect-quota` and no retention, older history may go.
  private static final Duration UNSET = Duration.ofMinutes(5);

  /// @param nanos the true time at which the first member has applied it
  /// @param freed the bytes of the keys and values that it and all earlier ones have replaced
  private record Revision(long nanos, long freed) {}

  private final SimulatedCluster cluster;
  private final SpaceSetup setup;
  private final TreeMap<Long, Revision> revisions = new TreeMap<>(Map.of(0L, new Revision(0, 0)));
  private final Map<Object, Integer> sizes = new HashMap<>();
  private boolean hasClockErred;

  SpaceCompactions(SimulatedCluster cluster, SpaceSetup setup) {
    this.cluster = cluster;
    this.setup = setup;
  }

  /// Notes an event when the first member applies it.
  void add(Event event) {
    var kv = event.getKv();
    int size =
        event.getType() == Event.EventType.PUT ? kv.getKey().size() + kv.getValue().size() : 0;
    Integer replaced = sizes.put(kv.getKey(), size);
    long freed = revisions.lastEntry().getValue().freed + (replaced == null ? 0 : replaced);
    revisions.put(kv.getModRevision(), new Revision(cluster.eventQueue().now(), freed));
  }

  void noteWrongClock() {
    hasClockErred = true;
  }

  /// A compaction removes the states before its revision, of which the last one has ended with it.
  void check(SpaceMember at, long revision) {
    boolean isYoung = isYoung(at, revision);
    var bucket = at.machine.bucket();
    boolean isUnarchived = bucket != null && revision > bucket.restorable();
    if (!isYoung && !isUnarchived) {
      cluster.tally().add("compactions of old" + (bucket == null ? "" : ", archived") + " history");
      return;
    }
    boolean needsRoom = needsRoom(at);
    if (isYoung
        && !(needsRoom && (mayPassRetention(at) || mayBelieveRecordedTimes(at, revision)))) {
      var rule = hasClockErred ? Property.AGE_IGNORES_WALL_CLOCK : Property.RETENTION_KEPT;
      fail(rule, at, revision, "which is younger than the retention");
    } else if (!needsRoom) {
      fail(Property.ARCHIVED_FIRST, at, revision, "which its archive cannot restore");
    } else if (freeAfter(at, revision - 1) > 2 * margin(at) + slack(at)) {
      fail(Property.LEAST_HISTORY_TAKEN, at, revision, "although less would make room");
    }
    cluster
        .tally()
        .add("compactions for room, of " + (isUnarchived ? "unarchived" : "young") + " history");
  }

  /// The monotonic clock of a member drifts, which no member can know.
  private boolean isYoung(SpaceMember at, long revision) {
    var retention = setup.retention();
    if (retention == null && !protects(at)) {
      return true;
    }
    double least =
        (retention == null ? UNSET : retention).toNanos() * at.machine.member().clockRate();
    return cluster.eventQueue().now() - revisions.floorEntry(revision).getValue().nanos < least;
  }

  private boolean protects(SpaceMember at) {
    return setup.protects(at.machine.member().id());
  }

  /// Without the flag, a member only stands in for Kubernetes while writes are rejected.
  private boolean mayPassRetention(SpaceMember at) {
    return protects(at)
        || (setup.isKubernetes() && (at.isAlarmed() || at.machine.disk().room() < LARGEST));
  }

  /// Recorded times count only for the last of the room. They can be too early: by a clock that
  /// errs or drifts, and because a leader dates an entry before it is committed.
  private boolean mayBelieveRecordedTimes(SpaceMember at, long revision) {
    var retention = setup.retention();
    double free = 1 - (double) at.store.view().liveBytes() / QUOTA;
    boolean isLast = free <= PROTECTED_MARGIN + slack(at) || at.isAlarmed() || setup.hasSmallDisk();
    if (retention == null || !isLast) {
      return false;
    }
    var mark = at.store.times().markOf(revision);
    var since = at.machine.member().wallClock.instant().minus(retention);
    return hasClockErred || (mark != null && !mark.time().isAfter(since));
  }

  /// The newest revision that has a true age.
  long olderThan(Duration age) {
    long since = cluster.eventQueue().now() - age.toNanos();
    return revisions.entrySet().stream()
        .filter(one -> one.getValue().nanos <= since)
        .mapToLong(Map.Entry::getKey)
        .reduce(0, Math::max);
  }

  /// Whether a store that was compacted to a revision would be far from its limit.
  boolean leavesRoom(SpaceMember at, long revision) {
    return revision > at.store.view().compactRevision() && freeAfter(at, revision) > MARGIN;
  }

  private boolean needsRoom(SpaceMember at) {
    double free =
        Math.min(
            1 - (double) at.store.view().liveBytes() / QUOTA,
            (double) at.machine.disk().room() / setup.disk());
    double recently = cluster.limits().requestTimeout().toNanos() * at.machine.member().clockRate();
    boolean isWritten = at.isWrittenSince(cluster.eventQueue().now() - (long) Math.ceil(recently));
    return free <= margin(at) + slack(at) && (isWritten || free <= 0 || at.isAlarmed());
  }

  /// The least that is free of the first limit after a compaction, as a fraction of it.
  private double freeAfter(SpaceMember at, long revision) {
    var view = at.store.view();
    long freed =
        revisions.floorEntry(revision).getValue().freed
            - revisions.floorEntry(Math.max(0, view.compactRevision())).getValue().freed;
    return 1 - (double) (view.liveBytes() - freed) / setup.limit();
  }

  private double margin(SpaceMember at) {
    return protects(at) ? PROTECTED_MARGIN : MARGIN;
  }

  /// The room for the next write, and for the end of the alarm.
  private double slack(SpaceMember at) {
    return (double) LARGEST / setup.limit() + (at.isAlarmed() ? ALARM : 0);
  }

  private void fail(Property rule, SpaceMember at, long revision, String why) {
    var view = at.store.view();
    cluster.fail(
        rule.violation(
            String.format(
                Locale.ROOT,
                "%s compacts from %d to %d of %d, %s; its store has %d bytes, its disk room for %d",
                at,
                view.compactRevision(),
                revision,
                view.revision(),
                why,
                view.liveBytes(),
                at.machine.disk().room())));
  }
}
