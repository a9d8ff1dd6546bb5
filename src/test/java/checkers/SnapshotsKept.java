package checkers;

import actors.Journal;
import actors.Raft;
import java.util.HashMap;
import java.util.Map;
import sampo.raft.MemberId;

/// While a peer installs a snapshot, the log of its sender keeps the entries after it. Otherwise a
/// slow peer of a busy cluster would fetch one snapshot after the other.
///
/// One object observes one process of a member.
public final class SnapshotsKept {

  /// For each peer, the last index that its snapshot contains.
  private final Map<MemberId, Long> inUse = new HashMap<>();

  /// The Raft actor handles a message.
  public void handles(Raft.Message message) {
    switch (message) {
      case Raft.SnapshotBegun begun -> inUse.put(begun.to(), begun.index());
      case Raft.SnapshotSent sent -> inUse.remove(sent.to());
      case Raft.AppendEntriesAccepted reply ->
          inUse.computeIfPresent(
              reply.from(), (_, index) -> reply.matchIndex() >= index ? null : index);
      default -> {}
    }
  }

  /// The Raft actor has sent a message to the journal.
  public void sends(MemberId member, Journal.Message message) {
    if (message instanceof Journal.Compact compact) {
      inUse.forEach((peer, index) -> {
        if (compact.upTo() > index) {
          throw Property.SNAPSHOTS_KEPT.violation(
              "%s compacts its log up to %d, but %s installs a snapshot up to %d"
                  .formatted(member, compact.upTo(), peer, index));
        }
      });
    }
  }
}
