package sampo.raft;

import java.util.ArrayList;
import sampo.raft.proposal.wire.MemberChange;

/// The memberships that the entries of a log have brought. A member uses the latest one in its log,
/// whether it is committed or not (thesis §4.1). If the entry is replaced, the one before it counts
/// again.
///
/// When the log is compacted, both the journal and the store keep the membership, because either
/// can be lost.
///
/// Invariant: neighbouring memberships have overlapping majorities, unless an operator has forced
/// the second one.
final class MembershipHistory {

  private record Since(long index, Membership membership) {}

  private final ArrayList<Since> history = new ArrayList<>();

  /// @param first the membership before the first entry that brings one
  MembershipHistory(Membership first) {
    history.add(new Since(0, first));
  }

  Membership latest() {
    return history.getLast().membership();
  }

  /// The index of the entry that has brought the latest membership; 0 if none has.
  long latestIndex() {
    return history.getLast().index();
  }

  /// Whether a member votes in the membership that counted at `commitIndex`, or in a later one.
  boolean mayBeVoter(MemberId member, long commitIndex) {
    for (int i = history.size() - 1; i >= 0; i--) {
      if (history.get(i).membership().isVoter(member)) {
        return true;
      }
      if (history.get(i).index() <= commitIndex) {
        return false;
      }
    }
    return false;
  }

  /// Adds the membership that an entry brings.
  ///
  /// @throws IllegalStateException if two majorities could decide independently
  void add(Entry entry) {
    var change = Membership.change(entry);
    var next = Membership.decode(change.getMembersList());
    boolean isForced = change.getKind() == MemberChange.Kind.FORCE;
    if (latestIndex() > 0 && !isForced && !latest().overlaps(next)) {
      throw new IllegalStateException(
          "entry %s changes more than one voter: from %s to %s"
              .formatted(entry.id(), latest().voters(), next.voters()));
    }
    history.add(new Since(entry.index(), next));
  }

  /// Forgets the memberships of the entries from `index` on.
  void truncateFrom(long index) {
    while (latestIndex() >= index && history.size() > 1) {
      history.removeLast();
    }
  }

  /// Forgets the memberships before the one that was valid at `index`.
  void compactTo(long index) {
    while (history.size() > 1 && history.get(1).index() <= index) {
      history.removeFirst();
    }
  }
}
