package sampo.monitoring.insight;

/// The response at one of the endpoints that `sampo doctor` was given.
public sealed interface Contact {

  String endpoint();

  /// The member there has given its report.
  record Reporting(String endpoint, Health health) implements Contact {}

  /// The endpoint has given no report.
  ///
  /// @param cluster its cluster id in hexadecimal; empty if it does not tell that either
  /// @param silence has an empty id if it is unknown which member that is
  record Silent(String endpoint, String cluster, Silence silence) implements Contact {}
}
