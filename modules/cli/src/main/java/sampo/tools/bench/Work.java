package sampo.tools.bench;

/// The work of the clients of a load.
public sealed interface Work permits Workload, KeepAlives {

  /// Returns the name in the report.
  String name();
}
