package sampo.remedy;

import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/// One action of an operator. A member is named by the address of its peer URL. No step deletes
/// data, and each may be repeated.
public sealed interface Step {

  /// Starts members that are stopped, on a new machine if theirs is lost.
  record Start(List<String> members) implements Step {}

  /// Stops a member, also after a reboot.
  record Retire(String member) implements Step {}

  /// An action for which Sampo knows no command.
  ///
  /// @param action in the imperative: "repair the disk"
  record ByHand(String action) implements Step {}

  /// Runs `sampo member add`.
  record Add(String name, String peerUrl) implements Step {}

  /// Restarts members with the state `auto`, and with further settings. Earlier ones stay.
  ///
  /// @param empties whether their data are moved aside. All stop before the first one starts
  record Restart(List<String> members, boolean empties, List<Setting> settings) implements Step {}

  /// Whether it can neither give up a write, nor leave out a member that has one.
  default boolean keepsData() {
    return switch (this) {
      case Start _, Retire _, Add _ -> true;
      case ByHand _ -> false;
      case Restart(_, boolean empties, var settings) ->
          !empties && settings.stream().allMatch(Setting::keepsData);
    };
  }

  /// The action in the imperative, for an operator who runs the members in any way.
  default String prose() {
    return switch (this) {
      case Start(var members) -> "start " + members + ", without data if theirs are lost";
      case Retire(var member) -> "stop " + member + " for good";
      case ByHand(var action) -> action;
      case Add(var name, var url) -> "add %s at %s with \"sampo member add\"".formatted(name, url);
      case Restart(var members, boolean empties, var settings) ->
          (empties ? "stop %s, move their data aside, and start them" : "restart %s")
                  .formatted(members)
              + " with --initial-cluster-state=auto"
              + settings.stream().map(each -> " and " + each.prose()).collect(Collectors.joining());
    };
  }

  static Restart restart(Collection<String> members, Setting... settings) {
    return new Restart(List.copyOf(members), false, List.of(settings));
  }

  static Restart empty(Collection<String> members, Setting... settings) {
    return new Restart(List.copyOf(members), true, List.of(settings));
  }
}
