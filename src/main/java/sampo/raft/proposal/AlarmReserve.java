package sampo.raft.proposal;

import sampo.etcd.etcdserverpb.AlarmRequest.AlarmAction;
import sampo.raft.proposal.wire.Proposal;

/// The room that a full leader keeps for the proposals that end an alarm: the compaction, and the
/// change of the alarm itself. Clients that retry their writes would otherwise keep the leader
/// full, and the alarm on. They would also delay the expiry of leases, and the renewals that wait
/// for a checkpoint. Not thread-safe.
///
/// Each kind has a room of its own, so that one cannot take that of another. A room is free again
/// once its last proposal is committed, which bounds the uncommitted entries.
public final class AlarmReserve {

  /// The most proposals in a room.
  public static final int PROPOSALS = 64;

  /// These proposals have a few numbers and the name of a user.
  private static final int MAX_BYTES = 1024;

  private final Room alarms = new Room();
  private final Room compactions = new Room();
  private final Room expiries = new Room();
  private final Room checkpoints = new Room();

  private static final class Room {
    private int taken;
    private long lastIndex;

    boolean admits(long index, long commitIndex) {
      if (lastIndex <= commitIndex) {
        taken = 0;
      }
      if (taken == PROPOSALS) {
        return false;
      }
      taken++;
      lastIndex = index;
      return true;
    }
  }

  /// Takes room for a proposal, and returns whether there was any.
  ///
  /// @param index the index that its entry will have
  public boolean admits(Proposal proposal, long index, long commitIndex) {
    if (proposal.getSerializedSize() > MAX_BYTES) {
      return false;
    }
    if (proposal.hasFoundAlarm() || proposal.getAlarm().getAction() == AlarmAction.DEACTIVATE) {
      return alarms.admits(index, commitIndex);
    }
    return proposal.hasCompaction() && compactions.admits(index, commitIndex);
  }

  /// The same for a proposal of the leader's lessor, which limits its size.
  public boolean admitsOfLessor(Proposal proposal, long index, long commitIndex) {
    return (proposal.hasLeaseExpiries() ? expiries : checkpoints).admits(index, commitIndex);
  }
}
