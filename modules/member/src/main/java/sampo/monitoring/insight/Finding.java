package sampo.monitoring.insight;

/// Something that is wrong in a cluster, or will be.
///
/// @param id a constant name for scripts, such as `slow-disk`
/// @param member the name of the member that it concerns; empty for the whole cluster
/// @param text what it is, why it matters and what to do
/// @param command ends the problem, and gives nothing up; empty if no command does. One that has a
///   cost or a condition stands in the text, behind these
public record Finding(String id, Severity severity, String member, String text, String command) {

  /// The id of the finding that quotes why a member waits.
  public static final String WAITS = "member-waits";

  Finding(String id, Severity severity, String member, String text) {
    this(id, severity, member, text, "");
  }

  Finding with(Severity severity, String text) {
    return new Finding(id, severity, member, text, command);
  }

  /// How soon somebody should act.
  public enum Severity {
    /// Clients fail, or data are in danger.
    critical,
    /// Clients will fail, or wait already.
    warning,
    /// Worth knowing.
    info
  }
}
