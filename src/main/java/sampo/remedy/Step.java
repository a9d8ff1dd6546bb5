package sampo.remedy;

import java.util.Collection;
import java.util.List;

/// One action of an operator. A member is named by the address of its peer URL. No step deletes
/// data, and each may be repeated.
public sealed interface Step {

  /// Starts members that are stopped, on a new machine if theirs is lost.
  record Start(List<String> members) implements Step {}

  /// Stops a member, also after a reboot.
  record Retire(String member) implements Step {}

  /// Shows the log of a member, for a cause that lies outside of Sampo.
  record ShowLog(String member) implements Step {}

  /// Runs `sampo member add`.
  record Add(String name, String peerUrl) implements Step {}

  /// Restarts members with the state `auto`, and with further settings. Earlier ones stay.
  ///
  /// @param empties whether their data are moved aside. All stop before the first one starts
  record Restart(List<String> members, boolean empties, List<Setting> settings) implements Step {}

  static Restart restart(Collection<String> members, Setting... settings) {
    return new Restart(List.copyOf(members), false, List.of(settings));
  }

  static Restart empty(Collection<String> members, Setting... settings) {
    return new Restart(List.copyOf(members), true, List.of(settings));
  }
}
