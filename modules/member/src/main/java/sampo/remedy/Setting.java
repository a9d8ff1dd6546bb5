package sampo.remedy;

import java.util.Map;
import java.util.stream.Collectors;
import sampo.config.Survivor;

/// A setting that a [Step.Restart] gives its members.
public sealed interface Setting {

  /// `--initial-cluster`, as `NAME=URL,...`.
  record Members(String value) implements Setting {}

  /// `--initial-cluster` with all members, which only the operator knows.
  record AllMembers() implements Setting {}

  /// `--continue-from`, even if the same value has become void before.
  record ContinueFrom(Survivor survivor) implements Setting {}

  /// Removes `--continue-from`.
  record NoSurvivor() implements Setting {}

  /// `--auto-restore`, of the newest state.
  record RestoreNewest() implements Setting {}

  /// Declares a state in the backup location, as of now.
  ///
  /// @param timeline hexadecimal; empty for the only possible one
  /// @param to a time or a revision; empty for the end
  record RestoreTimeline(String timeline, String to) implements Setting {}

  /// `--initial-snapshot-accept-loss`, as of now.
  record AcceptLoss() implements Setting {}

  /// A plain continuation waits for all members, and takes the newest state. A list of members can
  /// leave one out, and a restore lacks the last writes.
  default boolean keepsData() {
    return this instanceof ContinueFrom(var order)
        && !order.acceptsLoss()
        && !order.ignoresSilent();
  }

  /// The flags, and the value of the chart if it has one.
  default String prose() {
    String now = " and the current time as --initial-snapshot-declared-at";
    return switch (this) {
      case Members(var value) -> "--initial-cluster=" + value;
      case AllMembers() -> "all members in --initial-cluster";
      case ContinueFrom(var survivor) ->
          "--continue-from="
              + survivor
              + " (Helm: recovery.continueFrom; with a configuration file:"
              + " SAMPO_INITIAL_CLUSTER_STATE and SAMPO_CONTINUE_FROM)";
      case NoSurvivor() -> "no --continue-from";
      case RestoreNewest() ->
          "--auto-restore and no --initial-snapshot flag of an earlier recovery";
      case RestoreTimeline(var timeline, var to) ->
          "--auto-restore"
              + (timeline.isEmpty()
                  ? ""
                  : " --initial-snapshot-timeline=" + timeline + " (Helm: recovery.timeline)")
              + (to.isEmpty() ? "" : " --initial-snapshot-to=" + to + " (Helm: recovery.restoreTo)")
              + now;

      case AcceptLoss() -> "--initial-snapshot-accept-loss (Helm: recovery.acceptLoss)" + now;
    };
  }

  /// The `--initial-cluster` of some members. Those without a name are left out.
  ///
  /// @param names by their peer URLs
  static Setting members(Map<String, String> names) {
    var named = names.entrySet().stream().filter(each -> !each.getValue().isEmpty()).toList();
    return named.stream().map(Map.Entry::getValue).distinct().count() < named.size()
        ? new AllMembers()
        : new Members(
            named.stream()
                .map(each -> each.getValue() + "=" + each.getKey())
                .sorted()
                .collect(Collectors.joining(",")));
  }
}
