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

  /// `--auto-restore`, of the newest state.
  record RestoreNewest() implements Setting {}

  /// Declares a state in the backup location, as of now.
  ///
  /// @param timeline hexadecimal; empty for the only possible one
  /// @param to a time or a revision; empty for the end
  record RestoreTimeline(String timeline, String to) implements Setting {}

  /// Declares the store that the same step has moved aside, as of now.
  record RestoreOwnStore() implements Setting {}

  /// `--initial-snapshot-accept-loss`, as of now.
  record AcceptLoss() implements Setting {}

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
