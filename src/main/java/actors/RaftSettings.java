package actors;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/// The times and limits of the Raft roles.
///
/// @param heartbeatInterval how often a leader says that it leads
/// @param electionTimeout the least time without a leader before an election; the real one is drawn
///   between once and twice of it (paper §5.2)
/// @param leaderTimeout the time for which a follower keeps a silent leader, and between two checks
///   of a leader's quorum. It is the election timeout unless `min-leader-timeout` is longer.
/// @param firstElection when a member that starts stands for election, if it hears no leader
/// @param readRetryInterval how long a follower waits for a read index before it asks again
/// @param maxHoldBack how long entries that do not fill a message may wait for a peer to
///   acknowledge those before them, and a read for the quickest quorum; zero for not at all
/// @param maxAppendBytes the entries of one AppendEntries, in bytes; one entry may be larger
/// @param maxForwardBytes the proposals of one message to the leader, in bytes
/// @param maxUncommittedBytes the entries a leader takes beyond its commit index, in bytes; the
///   last may go over
/// @param maxUnappliedBytes the proposals of this member's clients that are remembered until they
///   are applied, to be proposed again if a leader loses them, in bytes
/// @param maxRequestBytes the largest proposal that the leader takes from a follower, in bytes
///   (`--max-request-bytes`)
/// @param logMemoryBytes the applied entries that stay in memory for followers, in bytes
/// @param storeSyncBytes the size of the entries between two syncs of the store, in bytes; after
///   each of them the log is compacted
public record RaftSettings(
    Duration heartbeatInterval,
    Duration electionTimeout,
    Duration leaderTimeout,
    FirstElection firstElection,
    Duration readRetryInterval,
    Duration maxHoldBack,
    int maxAppendBytes,
    int maxForwardBytes,
    long maxUncommittedBytes,
    long maxUnappliedBytes,
    int maxRequestBytes,
    long logMemoryBytes,
    long storeSyncBytes) {

  /// The least number of heartbeats of an idle leader in an election timeout.
  private static final int IDLE_HEARTBEATS = 5;

  /// Enough for a client nearby to get its answer and write again.
  private static final Duration COMMIT_HOLD_BACK = Duration.ofMillis(2);

  /// The time from the start of a member to its first election.
  public enum FirstElection {
    /// A whole election timeout (etcd's `--initial-election-tick-advance=false`).
    LATE,
    /// A random part of the election timeout.
    EARLY,
    /// None. Only the members of an application's tests do without.
    AT_ONCE
  }

  /// @param config the configuration of the whole application, of which this reads `sampo.raft`
  public static RaftSettings of(
      Config config,
      Duration heartbeatInterval,
      Duration electionTimeout,
      FirstElection firstElection,
      int maxRequestBytes) {
    Config raft = config.getConfig("sampo.raft");
    return new RaftSettings(
        heartbeatInterval,
        electionTimeout,
        Collections.max(List.of(electionTimeout, raft.getDuration("min-leader-timeout"))),
        firstElection,
        raft.getDuration("read-retry-interval"),
        raft.getDuration("max-hold-back"),
        Math.toIntExact(raft.getBytes("max-append-bytes")),
        Math.toIntExact(raft.getBytes("max-forward-bytes")),
        raft.getBytes("max-uncommitted-bytes"),
        raft.getBytes("max-unapplied-bytes"),
        maxRequestBytes,
        raft.getBytes("log-memory"),
        raft.getBytes("store-sync-bytes"));
  }

  public RaftSettings {
    if (electionTimeout.compareTo(heartbeatInterval.plus(heartbeatInterval)) < 0) {
      throw new IllegalArgumentException(
          "the election timeout " + electionTimeout + " is less than two heartbeats");
    }
  }

  /// The number of heartbeat intervals between two heartbeats of an idle leader: two if enough
  /// heartbeats are left in an election timeout, as with the defaults. It is never more, because a
  /// member that starts waits for a heartbeat to know the leader.
  int idleHeartbeatIntervals() {
    long intervals = electionTimeout.toNanos() / heartbeatInterval.toNanos();
    return intervals >= 2 * IDLE_HEARTBEATS ? 2 : 1;
  }

  /// The same for a leader whose [CommitNotices] reach every peer in each interval. At least two
  /// heartbeats remain between two checks of the quorum.
  int busyHeartbeatIntervals() {
    return idleHeartbeatIntervals() == 1 ? 1 : 2 * idleHeartbeatIntervals();
  }

  /// The size of the entries that may be in flight to one peer: enough to fill a long link, and
  /// little of the memory of a peer that stores them slowly.
  long maxInFlightBytes() {
    return Math.max(4L * maxAppendBytes, Math.min(32L * maxAppendBytes, maxUncommittedBytes / 4));
  }

  /// How long a commit index may wait for the next entries ([CommitNotices]); zero for not at all.
  Duration commitHoldBack() {
    return maxHoldBack.compareTo(COMMIT_HOLD_BACK) < 0 ? maxHoldBack : COMMIT_HOLD_BACK;
  }
}
