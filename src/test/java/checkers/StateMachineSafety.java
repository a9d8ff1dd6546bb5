package checkers;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import sampo.raft.Entry;
import sampo.raft.MemberId;

/// If a server has applied a log entry at a given index to its state machine, no other server will
/// ever apply a different log entry for the same index (paper §5.4.3). Every server applies the
/// entries in order.
public final class StateMachineSafety implements Checker {

  private final List<Entry> applied = new ArrayList<>();
  private final Map<MemberId, Long> lastApplied = new HashMap<>();

  /// A member starts with a state machine that has applied the log up to an index.
  public void startsAt(MemberId member, long index) {
    lastApplied.put(member, index);
  }

  @Override
  public void applies(MemberId member, List<Entry> entries) {
    for (var entry : entries) {
      long expected = lastApplied.getOrDefault(member, 0L) + 1;
      if (entry.index() != expected) {
        throw Property.STATE_MACHINE_SAFETY.violation(
            member + " applies " + entry.id() + " where " + expected + " is due");
      }
      lastApplied.put(member, entry.index());
      if (entry.index() == applied.size() + 1) {
        applied.add(entry);
      } else if (!applied.get((int) entry.index() - 1).equals(entry)) {
        throw Property.STATE_MACHINE_SAFETY.violation(
            member
                + " applies "
                + entry.id()
                + ", others have applied "
                + applied.get((int) entry.index() - 1).id());
      }
    }
  }
}
