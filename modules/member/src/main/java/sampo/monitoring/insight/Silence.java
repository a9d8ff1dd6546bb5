package sampo.monitoring.insight;

/// The reason why there is no report of a member.
///
/// @param id the id of the member, in hexadecimal
/// @param reason the details, for the operator
/// @param command ends a wait; else empty. It comes only from the member's own client URL, because
///   any application can send a running member a reason
public record Silence(String id, Kind kind, String reason, String command) {

  public Silence(String id, Kind kind, String reason) {
    this(id, kind, reason, "");
  }

  /// Whether it is known that no member runs there, which could vote.
  boolean hasNoMember() {
    return kind == Kind.NOT_RUNNING || kind == Kind.WAITS;
  }

  /// The state of the member, as far as its silence shows it.
  public enum Kind {
    /// Nothing: it may be down, or only out of reach.
    NO_RESPONSE,
    /// No process listens at its client URL, while the URL of another member works.
    NOT_RUNNING,
    /// Its process runs, and does not start the member. The reason is its own, without a subject.
    WAITS,
    /// It runs, and rejects the request.
    REJECTS,
    /// It runs, and serves no reports.
    NO_REPORTS,
    /// A member of another cluster responds at its client URL.
    OTHER_CLUSTER
  }
}
