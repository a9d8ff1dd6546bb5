package sampo.state.lease;

import sampo.util.Coded;

/// A request to the leader that concerns one lease.
///
/// @param id the id of the lease
public record LeaseQuestion(Kind kind, long id) {

  /// The kinds of requests.
  public enum Kind implements Coded {
    /// Renew the lease.
    RENEW(1),
    /// Return the remaining time of the lease.
    TIME_TO_LIVE(2);

    private static final Kind[] ALL = values();

    private final int code;

    Kind(int code) {
      this.code = code;
    }

    @Override
    public int code() {
      return code;
    }

    /// The kind with a number.
    ///
    /// @throws IllegalArgumentException if there is none
    public static Kind of(int code) {
      return Coded.find(ALL, code, "kind of question");
    }
  }
}
