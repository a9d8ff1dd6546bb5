package sampo.history;

/// The requested state of the past cannot be determined. The message is for the user.
public final class HistoryException extends RuntimeException {

  private static final long serialVersionUID = 1;

  private final boolean tooOld;

  /// The moment is invalid or ambiguous, whichever source is used.
  public HistoryException(String message) {
    this(message, false);
  }

  private HistoryException(String message, boolean tooOld) {
    super(message);
    this.tooOld = tooOld;
  }

  /// This source does not have the moment, but one that keeps more history may.
  public static HistoryException tooOld(String message) {
    return new HistoryException(message, true);
  }

  /// A number that was meant as a time usually ends here, hence the hint.
  public static HistoryException futureRevision(long revision, long newest) {
    return new HistoryException(
        ("revision %d is in the future: the newest is %d. A bare number is a revision; a time is"
                + " written as 14:01, or as @SECONDS since 1970")
            .formatted(revision, newest));
  }

  public boolean isTooOld() {
    return tooOld;
  }
}
