package sampo.service.space;

import java.util.List;

/// Decides up to which revision a member may compact automatically, and why. A pure function.
///
/// History that is within the retention, or that the archive cannot restore, stays unless writes
/// are about to need its room. Then the oldest goes, and no more than restores a margin. How far a
/// compaction may reach depends on the [Need]:
///
/// | need | with [Mandate#PROTECTION] | otherwise |
/// |---|---|---|
/// | none | due and archived | the same |
/// | high | expired and archived | due and archived |
/// | tight | settled and archived | due; dated, for the last of the room |
/// | full | archived; then all, if writes are overdue | dated; the same if Kubernetes is stopped |
final class CompactionRule {

  /// From 75 % on. That is below the levels at which `doctor` and the alerts report a store.
  private static final double HIGH_MARGIN = 0.25;

  /// From 97 % on, the next writes would raise the alarm. Only then is a wall clock believed.
  private static final double LAST_MARGIN = 0.03;

  private CompactionRule() {}

  /// The reason for which a member may pass the retention.
  enum Mandate {
    NONE,
    /// Kubernetes would compact, if the full store did not reject the write that comes first.
    KUBERNETES,
    /// `--protect-quota`.
    PROTECTION
  }

  enum Limit {
    QUOTA,
    INDEX,
    DISK
  }

  enum Writes {
    /// Nothing was written or attempted for a request timeout.
    IDLE,
    ACTIVE,
    /// A limit has been reached for so long that writes cannot wait for the archive any more.
    OVERDUE
  }

  /// Whether the disk has the space back that compactions have freed.
  enum Files {
    RETURNED,
    UNRETURNED,
    /// A reader keeps them, or they are being rewritten.
    HELD
  }

  /// The newest revisions that have a property; 0 where there is none.
  ///
  /// @param due expired when the retention was last due
  /// @param expired older than the retention
  /// @param dated older than a periodic retention, possibly only by a wall clock
  /// @param settled older than a request timeout, so that clients had the time to resume from it
  /// @param restorable in the archive, with all revisions before it; `newest` without an archive
  record Revisions(
      long compacted,
      long due,
      long expired,
      long dated,
      long settled,
      long restorable,
      long newest) {}

  /// @param fill with the write that waits or was rejected. It reaches 1 where writes stop, which
  ///   under the alarm is the level at which that ends.
  /// @param margin the fraction that should stay free
  record Use(Limit limit, Fill fill, double margin) {}

  /// The history of one immutable state of the store.
  interface History {
    /// The oldest revision to which a compaction frees a share of what history takes of a limit.
    long revisionThatFrees(Limit limit, double share);
  }

  record Evidence(
      Mandate mandate,
      boolean isLeader,
      boolean isAlarmed,
      Writes writes,
      Revisions revisions,
      List<Use> uses,
      Files files,
      History history) {}

  sealed interface Decision {}

  /// All history stays.
  enum Keep implements Decision {
    NO_NEED,
    /// No compaction can make room.
    KEYS_FILL_A_LIMIT,
    /// The revisions that would make room may not go yet.
    SPARED
  }

  /// The retention has ended for the revisions before one.
  record Expire(long revision) implements Decision {}

  /// History fills a limit.
  ///
  /// @param isYoung whether the compaction passes the retention, as the member has counted it
  /// @param isUnarchived whether it passes what the archive restores
  record MakeRoom(long revision, Limit limit, boolean isYoung, boolean isUnarchived)
      implements Decision {}

  /// The disk lacks space that earlier compactions have freed, so the files are to be rewritten.
  record GiveBack() implements Decision {}

  private enum Need {
    NONE,
    HIGH,
    TIGHT,
    FULL
  }

  static Decision decide(Evidence evidence) {
    Revisions revisions = evidence.revisions;
    long expired = Math.min(revisions.due, revisions.restorable);
    if (evidence.isLeader && expired > revisions.compacted) {
      return new Expire(expired);
    }
    // A hopeless disk stops the writes of one member, and the others still fill its store.
    if (evidence.uses.stream()
        .anyMatch(use -> use.limit != Limit.DISK && use.fill.current() >= 1)) {
      return Keep.KEYS_FILL_A_LIMIT;
    }
    Keep keep = Keep.NO_NEED;
    for (Use use : evidence.uses) {
      Need need = need(evidence, use);
      Decision decision = need == Need.NONE ? keep : makeRoom(evidence, use, need);
      if (!(decision instanceof Keep reason)) {
        return decision;
      }
      keep = reason;
    }
    return keep;
  }

  /// All members have the same quota, but each has its own heap and disk.
  private static Need need(Evidence evidence, Use use) {
    Fill fill = use.fill;
    boolean isActive = evidence.writes != Writes.IDLE;
    if (fill.current() >= 1
        || (fill.used() - fill.current() < Fill.LEAST_GAIN && !evidence.isAlarmed)) {
      return Need.NONE;
    } else if (isActive && fill.used() >= 1) {
      return Need.FULL;
    } else if (use.limit == Limit.QUOTA && !evidence.isLeader) {
      return Need.NONE;
    } else if (isActive && fill.leavesAtMost(use.margin)) {
      return Need.TIGHT;
    }
    boolean isHigh = use.limit != Limit.DISK && fill.leavesAtMost(HIGH_MARGIN);
    return isHigh && evidence.mandate == Mandate.PROTECTION ? Need.HIGH : Need.NONE;
  }

  private static Decision makeRoom(Evidence evidence, Use use, Need need) {
    Revisions revisions = evidence.revisions;
    boolean mayPass =
        switch (evidence.mandate) {
          case NONE -> false;
          case KUBERNETES -> need == Need.FULL && (evidence.isAlarmed || use.limit == Limit.DISK);
          case PROTECTION -> true;
        };
    if (use.limit == Limit.DISK && evidence.files != Files.RETURNED) {
      boolean isOverdue = need == Need.FULL && evidence.writes == Writes.OVERDUE;
      boolean helps = evidence.files == Files.UNRETURNED || isOverdue;
      return mayPass && helps ? new GiveBack() : Keep.SPARED;
    }
    long revision = mayPass ? reach(evidence, need) : beyondRetention(evidence, use);
    if (revision > revisions.compacted) { // only then is the walk of the index worth its time
      double share = use.fill.excess(need == Need.HIGH ? HIGH_MARGIN : use.margin);
      revision = Math.min(revision, evidence.history.revisionThatFrees(use.limit, share));
    }
    return revision > Math.max(1, revisions.compacted)
        ? new MakeRoom(
            revision, use.limit, revision > revisions.expired, revision > revisions.restorable)
        : Keep.SPARED;
  }

  /// A disk gets the space back only later, so its whole margin is the last of its room.
  private static long beyondRetention(Evidence evidence, Use use) {
    Revisions revisions = evidence.revisions;
    boolean isLast =
        evidence.isAlarmed || use.limit == Limit.DISK || use.fill.leavesAtMost(LAST_MARGIN);
    return isLast ? Math.max(revisions.due, revisions.dated) : revisions.due;
  }

  private static long reach(Evidence evidence, Need need) {
    Revisions revisions = evidence.revisions;
    return switch (need) {
      case NONE, HIGH -> Math.min(revisions.restorable, revisions.expired);
      case TIGHT -> Math.min(revisions.restorable, Math.max(revisions.expired, revisions.settled));
      case FULL ->
          evidence.writes == Writes.OVERDUE
                  && revisions.restorable <= Math.max(1, revisions.compacted)
              ? revisions.newest
              : revisions.restorable;
    };
  }
}
