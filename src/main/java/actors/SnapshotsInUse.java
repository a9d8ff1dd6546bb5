package actors;

import java.util.HashMap;
import java.util.Map;
import sampo.raft.MemberId;

/// The snapshots that peers fetch from this member. The log keeps the entries that a peer needs
/// after its snapshot. Otherwise a peer that joins a busy cluster would need one snapshot after the
/// other.
///
/// 1. While the peer fetches and installs the snapshot, the log keeps all entries after it.
/// 2. Then the peer catches up, and the log keeps the entries that it lacks.
/// 3. This ends when the peer needs only entries that are in memory, or when it has come no closer
///    for [#MAX_STALLS] compactions. So a peer that is down, or slower than the writes, holds up
///    the compaction only for a bounded size of log.
final class SnapshotsInUse {

  /// A peer that has just restarted with its snapshot is slow for some seconds, in which a busy
  /// cluster compacts many times. With the default settings this allows 1 GiB of log.
  static final int MAX_STALLS = 16;

  /// The part of the log that a peer needs.
  private sealed interface Use {
    /// The last index that the peer does not need.
    long index();
  }

  /// The peer has not installed the snapshot yet, which ends with `index`.
  private record Installing(long index) implements Use {}

  /// The peer has the log up to `index`.
  ///
  /// @param lack the fewest entries that it has lacked at a compaction
  /// @param stalls the compactions since that one
  private record CatchingUp(long index, long lack, int stalls) implements Use {

    CatchingUp atCompaction(long lastIndex) {
      return lastIndex - index < lack
          ? new CatchingUp(index, lastIndex - index, 0)
          : new CatchingUp(index, lack, stalls + 1);
    }
  }

  private final Map<MemberId, Use> uses = new HashMap<>();

  void add(Raft.SnapshotBegun begun) {
    uses.put(begun.to(), new Installing(begun.index()));
  }

  /// Notes that a peer has had time to install its snapshot.
  void end(MemberId peer) {
    uses.computeIfPresent(peer, (_, use) -> use instanceof Installing ? null : use);
  }

  /// Notes that a peer has the log up to `index`.
  ///
  /// @param needsJournal whether it lacks entries that are not in memory
  void noteReached(MemberId peer, long index, boolean needsJournal) {
    Use use = uses.get(peer);
    if (use == null || index < use.index()) {
      return;
    }
    if (needsJournal) {
      uses.put(
          peer,
          use instanceof CatchingUp(_, var lack, var stalls)
              ? new CatchingUp(index, lack, stalls)
              : new CatchingUp(index, Long.MAX_VALUE, 0));
    } else {
      uses.remove(peer);
    }
  }

  /// Gives up the peers that catch up, but come no closer. To be called before each regular
  /// compaction.
  ///
  /// @param lastIndex the last index of the log
  void endStragglers(long lastIndex) {
    uses.replaceAll((_, use) -> use instanceof CatchingUp up ? up.atCompaction(lastIndex) : use);
    uses.values().removeIf(use -> use instanceof CatchingUp up && up.stalls() >= MAX_STALLS);
  }

  /// The last index that no peer needs; [Long#MAX_VALUE] if no snapshot is in use.
  long unneeded() {
    return uses.values().stream().mapToLong(Use::index).min().orElse(Long.MAX_VALUE);
  }
}
