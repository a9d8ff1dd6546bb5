package sampo.raft;

/// The facts about a member's log by which its history is told from another one.
///
/// Two summaries contradict each other only if Raft rules out that members of one cluster had them,
/// at any two times. So a summary may be out of date or incomplete, and its log may lag or have an
/// uncommitted tail.
///
/// @param committed the last entry that is known to be committed
/// @param committedIn a term in or before which it was committed; [#UNKNOWN_TERM] if none is known
/// @param leads the term that the member leads; 0 if it does not
public record LogSummary(EntryId committed, long committedIn, long leads, TermMarks marks) {

  static final long UNKNOWN_TERM = Long.MAX_VALUE;

  /// Whether both logs end with entries of the same leader, so that one is a prefix of the other.
  boolean endsLike(LogSummary other) {
    TermMark newest = marks.newest();
    return newest != null
        && newest.isUnique()
        && newest.equals(other.marks.newest())
        && Math.max(committed.term(), other.committed.term()) <= newest.term();
  }

  boolean sharesTermWith(LogSummary other) {
    return other.marks.all().stream().filter(TermMark::isUnique).anyMatch(marks.all()::contains);
  }

  /// Whether the logs together break a property of Figure 3 of the paper:
  ///
  /// - Election Safety: a term has two leaders.
  /// - State Machine Safety: no log can have the committed entries of both.
  /// - Leader Completeness: a leader lacks an entry that was committed in or before its term.
  boolean contradicts(LogSummary other) {
    for (TermMark own : marks.all()) {
      for (TermMark theirs : other.marks.all()) {
        if (own.rivals(theirs) || (own.excludes(theirs) && mustAgree(own, other, theirs))) {
          return true;
        }
      }
    }
    return excludesCommitted(other) || other.excludesCommitted(this);
  }

  private boolean mustAgree(TermMark own, LogSummary other, TermMark theirs) {
    return (other.isCommitted(theirs) && mustFitCommitted(own, other))
        || (isCommitted(own) && other.mustFitCommitted(theirs, this));
  }

  private boolean isCommitted(TermMark mark) {
    return mark.index() <= committed.index();
  }

  /// Whether some log has both a mark of this log and the committed entries of the other one.
  private boolean mustFitCommitted(TermMark own, LogSummary other) {
    return isCommitted(own) || (leads > 0 && leads >= other.committedIn);
  }

  private boolean excludesCommitted(LogSummary other) {
    EntryId theirs = other.committed;
    for (TermMark own : marks.all()) {
      if (mustFitCommitted(own, other) && own.excludes(theirs.index(), theirs.term())) {
        return true;
      }
    }
    return committed.index() <= theirs.index() && committed.term() > theirs.term();
  }

  LogSummary with(TermMarks others) {
    return new LogSummary(committed, committedIn, leads, others);
  }
}
