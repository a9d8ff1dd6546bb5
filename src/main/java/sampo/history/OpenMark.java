package sampo.history;

/// The newest mark, and the rule by which a write extends it or begins the next one.
///
/// Each second with writes has a mark. Further marks within a second separate users, and deletions
/// from puts. They are paid from a token bucket that gains one token per second with writes, so any
/// load makes about three marks per second at most. Reserves keep tokens for the writes whose user
/// matters most.
///
/// @param number the position of the mark, from 0
/// @param runStart the number of the first mark since the clock last stepped
/// @param deletes whether the mark was begun for deletions
public record OpenMark(long number, long runStart, TimeMark mark, boolean deletes, int tokens) {

  private static final int MAX_TOKENS = 900;

  /// Longer names are not recorded, so that the size of a mark is bounded.
  private static final int MAX_USER_CHARS = 128;

  /// The state before the first mark.
  public static final OpenMark NONE = of(-1, 0, new TimeMark(-1, -1, 0, 0, ""));

  /// Continues after a stored mark.
  public static OpenMark of(long number, long runStart, TimeMark mark) {
    return new OpenMark(number, runStart, mark, false, MAX_TOKENS);
  }

  /// The state after a proposal was applied; this object if there is nothing to record.
  ///
  /// @param before the revision before the proposal
  /// @param revision the revision after it
  /// @param appended the time at which the leader appended it
  /// @param deletions the number of keys that it deleted
  public OpenMark next(
      long before, long revision, ClockReading appended, String name, int deletions) {
    boolean follows = mark.last() == before;
    if (follows && revision == before) {
      return this;
    }
    long millis = appended.millis();
    // The clocks of two leaders always differ a little. That is not a step.
    long time = mark.lastMillis() - millis < 1000 ? Math.max(millis, mark.lastMillis()) : millis;
    String user = name.length() > MAX_USER_CHARS ? "" : name;
    var own =
        new TimeMark(before, revision, time, time, user, appended.clock(), appended.stepped());
    boolean sameClock = own.clock() == mark.clock() && own.stepped() == mark.stepped();
    if (!follows
        || !sameClock
        || mark.after() == mark.last()
        || time / 1000 != mark.lastMillis() / 1000) {
      return begin(own, deletions > 0, Math.min(MAX_TOKENS, tokens + 1));
    }
    boolean sameUser = user.equals(mark.user());
    if (!sameUser || deletes != deletions > 0) {
      if (tokens > MAX_TOKENS / 3 * (2 - Math.min(2, deletions))) {
        return begin(own, deletions > 0, tokens - 1);
      }
      if (deletes) {
        return begin(own, false, tokens);
      }
    }
    var longer =
        new TimeMark(
            mark.after(),
            revision,
            mark.firstMillis(),
            time,
            sameUser ? user : "",
            own.clock(),
            own.stepped());
    return new OpenMark(number, runStart, longer, deletes, tokens);
  }

  private OpenMark begin(TimeMark next, boolean forDeletions, int tokensLeft) {
    long start = next.followsStep(mark) ? number + 1 : runStart;
    return new OpenMark(number + 1, start, next, forDeletions, tokensLeft);
  }
}
