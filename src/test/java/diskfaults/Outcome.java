package diskfaults;

/// How a trial has ended.
enum Outcome {
  /// The member has all acknowledged data, from its own files.
  ALL_DATA,
  /// It has all of them again, after it has replaced its journal or its store.
  REPAIRED,
  /// It has stopped, or has not started, with a message that names the cause.
  STOPPED,
  /// Anything else, which is a bug.
  FOURTH
}
