package checkers;

import java.util.HashSet;
import java.util.List;
import sampo.raft.Entry;
import sampo.raft.MemberId;
import sampo.raft.Membership;

/// A leader changes one voter at a time, and only once the change before is committed. Then each
/// majority before a change and each majority after it have a voter in common (thesis §4.1).
public final class OneChangeAtATime implements Checker {

  private long committed;

  @Override
  public void committed(MemberId member, long term, long commitIndex, Logs logs) {
    committed = Math.max(committed, commitIndex);
  }

  @Override
  public void appends(MemberId member, List<Entry> entries, Logs logs) {
    if (!logs.isLeader(member)) {
      return;
    }
    for (Entry entry : entries) {
      if (entry.kind() == Entry.Kind.MEMBERSHIP) {
        check(member, entry, logs);
      }
    }
  }

  private void check(MemberId leader, Entry entry, Logs logs) {
    var next = Membership.of(entry);
    var before = logs.membershipOf(leader);
    var changed = new HashSet<>(before.members().voters());
    next.voters().stream().filter(voter -> !changed.remove(voter)).forEach(changed::add);
    if (changed.size() > 1) {
      throw Property.ONE_CHANGE_AT_A_TIME.violation(
          leader + " changes " + changed + " at once with " + entry.id());
    }
    if (before.index() > committed) {
      throw Property.ONE_CHANGE_AT_A_TIME.violation(
          leader + " changes members with " + entry.id() + " before " + before.index());
    }
  }
}
