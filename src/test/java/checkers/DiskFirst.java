package checkers;

import actors.Raft;
import actors.RaftStatus;
import actors.RoleName;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import sampo.raft.Entry;
import sampo.raft.MemberId;

/// A member acknowledges and applies only the entries on its disk, and a restart keeps these and
/// its term (paper, Figure 2). Without this checker such a bug shows only after a later crash, as a
/// member that stops.
public final class DiskFirst implements Checker {

  private final Logs logs;
  private final Map<MemberId, Long> terms = new HashMap<>();

  /// For each member, the last term in which it has voted or acknowledged entries.
  private final Map<MemberId, Long> promised = new HashMap<>();

  public DiskFirst(Logs logs) {
    this.logs = logs;
  }

  @Override
  public void votes(MemberId member, long term, MemberId candidate) {
    promised.merge(member, term, Math::max);
  }

  /// An acknowledgement of an earlier term may leave after its entries were replaced.
  @Override
  public void sends(MemberId to, Raft.Rpc message) {
    if (message instanceof Raft.AppendEntriesAccepted(var from, long term, long matchIndex)) {
      promised.merge(from, term, Math::max);
      var last = logs.lastOnDisk(from);
      if (term >= terms.getOrDefault(from, 0L) && matchIndex > last.index()) {
        throw Property.ACKNOWLEDGED_FROM_DISK.violation(
            from + " acknowledges " + matchIndex + ", but its disk ends at " + last);
      }
    }
  }

  @Override
  public void applies(MemberId member, List<Entry> entries) {
    var last = logs.lastOnDisk(member);
    if (!entries.isEmpty() && entries.getLast().index() > last.index()) {
      throw Property.APPLIED_FROM_DISK.violation(
          member + " applies " + entries.getLast().id() + ", but its disk ends at " + last);
    }
  }

  @Override
  public void reports(RaftStatus status) {
    var member = status.self();
    terms.put(member, status.term());
    if (status.role() == RoleName.RECOVERING || logs.hasLostJournal(member)) {
      return;
    }
    long term = promised.getOrDefault(member, 0L);
    if (status.term() < term || status.lastIndex() < logs.lastIndex(member)) {
      throw Property.RESTART_KEEPS_JOURNAL.violation(
          "%s had term %d and %d entries, and has term %d and %d entries"
              .formatted(member, term, logs.lastIndex(member), status.term(), status.lastIndex()));
    }
  }
}
