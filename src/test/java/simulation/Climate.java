package simulation;

/// A kind of [Weather], for searches that need a certain kind of fault more often.
enum Climate {
  /// Any weather, sometimes one of the kinds below.
  MIXED,
  /// Leaders fail soon after their election, and voters crash soon after their vote.
  RESTLESS,
  /// The network holds messages back until later messages have overtaken them.
  BELATED,
  /// Logs are compacted all the time, while members crash and lose their stores.
  FORGETFUL,
  /// Members keep learning that events of their journals are lost, and compact past them. The
  /// simulated disks still have these events.
  CLEANED
}
