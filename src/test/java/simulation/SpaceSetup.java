package simulation;

import java.time.Duration;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import sampo.raft.MemberId;

/// The flags, limits and load of one [SpaceSimulation].
///
/// @param retention null for none
/// @param disk the bytes that the files of a store may take
/// @param runaways the number of prefixes that grow without end
/// @param pace the number of ticks between two large writes
record SpaceSetup(
    Flags flags,
    @Nullable Duration retention,
    long disk,
    Bucket bucket,
    boolean hasWrongClocks,
    int runaways,
    int pace) {

  static final int QUOTA = 60_000;

  /// The size of a large value.
  static final int VALUE = QUOTA / 100;

  /// More than the largest write costs.
  static final int LARGEST = 2 * VALUE + 300;

  enum Flags {
    /// All members have `--protect-quota`.
    PROTECTED,
    /// They also reserve room for the modest writer.
    RESERVED,
    /// Some have `--protect-quota`, in a store of Kubernetes.
    MIXED,
    KUBERNETES,
    /// Only the retention allows a compaction.
    RETENTION
  }

  enum Bucket {
    /// The members have no archive.
    NONE,
    RELIABLE,
    /// It takes segments, but no backup before the faults have ended.
    LATE_BACKUP,
    /// It is down for a third of the time.
    OUTAGES
  }

  /// Half of the seeds protect the quota, which promises most.
  static SpaceSetup of(long seed, Duration election, RandomGenerator random) {
    var flags =
        switch (Math.floorMod(seed, 6)) {
          case 0 -> Flags.MIXED;
          case 1 -> Flags.RESERVED;
          case 2 -> Flags.KUBERNETES;
          case 4 -> Flags.RETENTION;
          default -> Flags.PROTECTED;
        };
    boolean hasRetention = flags == Flags.RETENTION || random.nextInt(4) > 0;
    boolean hasSmallDisk = flags != Flags.RETENTION && random.nextInt(3) == 0;
    return new SpaceSetup(
        flags,
        hasRetention ? election.multipliedBy(random.nextBoolean() ? 8 : 25) : null,
        hasSmallDisk ? QUOTA * 7 / 10 : 1000L * QUOTA,
        Bucket.values()[random.nextInt(Bucket.values().length)],
        random.nextBoolean(),
        random.nextBoolean() ? 1 : 3,
        random.nextBoolean() ? 1 : 3);
  }

  boolean reserves() {
    return flags == Flags.RESERVED;
  }

  boolean isProtected() {
    return flags == Flags.PROTECTED || reserves();
  }

  boolean protects(MemberId member) {
    return isProtected() || (flags == Flags.MIXED && member.value() % 2 == 0);
  }

  boolean isKubernetes() {
    return flags == Flags.MIXED || flags == Flags.KUBERNETES;
  }

  boolean hasSmallDisk() {
    return disk < QUOTA;
  }

  /// The limit that a store reaches first, in bytes.
  long limit() {
    return Math.min(QUOTA, disk);
  }
}
