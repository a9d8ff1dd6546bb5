package process.availability;

import java.util.List;

/// An event in a cluster of four or five nodes, which are numbered from 0. The first three hosts
/// have the members of the store. A fault lasts until Pekko has decided and moved the actors,
/// unless it is brief.
sealed interface Step {

  /// @param isBrief whether the node starts again at once
  record Crash(int node, boolean isBrief) implements Step {}

  record CrashOfTheOldest() implements Step {}

  /// The leader crashes, is removed, returns and leads again. Then another node crashes.
  record CrashesInARow(int second) implements Step {}

  record CrashesAtOnce(int one, int other) implements Step {}

  /// @param isBrief whether the pause is too short for the failure detector
  record Pause(int node, boolean isBrief) implements Step {}

  record Partition(List<Integer> side) implements Step {}

  /// Nothing reaches a member of the store.
  ///
  /// @param crashes the nodes that crash meanwhile
  record Outage(List<Integer> crashes) implements Step {}

  /// The fifth node joins, or leaves if it has joined.
  record Scale() implements Step {}

  record RollingRestart() implements Step {}

  /// All nodes crash and lose their data, which are restored to an earlier moment of the archive.
  record Restore() implements Step {}

  /// A rolling restart into another setup.
  record Change(Setup setup) implements Step {}
}
