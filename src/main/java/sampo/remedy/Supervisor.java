package sampo.remedy;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// The way in which a member is run, which decides the command of a [Remedy]. All members of a
/// cluster are taken to be run alike.
///
/// Names and addresses come from other processes, and the command is pasted into the shell of root.
/// So there is no command if any of them has a character that a shell could interpret.
///
/// @param dataDir an absolute path
public record Supervisor(Kind kind, String dataDir) {

  public enum Kind {
    /// The shipped unit, which reads `/etc/sampo/recovery`.
    SYSTEMD,
    /// A pod of a StatefulSet, as the Helm chart has it.
    STATEFUL_SET,
    /// Anything else. The operator knows how to restart the member.
    OTHER
  }

  /// @param command empty for none
  public record Explained(String text, String command) {}

  /// One line for the administrator's shell; empty if there is none.
  public String command(Remedy remedy) {
    try {
      var text = new CommandText(dataDir);
      var parts = new ArrayList<String>();
      switch (kind) {
        case SYSTEMD -> parts.addAll(text.withSystemd(remedy.steps()));
        case STATEFUL_SET -> remedy.steps().forEach(step -> parts.add(text.inKubernetes(step)));
        case OTHER -> remedy.steps().forEach(step -> parts.add(text.byHand(step)));
      }
      return String.join("; ", parts);
    } catch (CommandText.NoCommand none) {
      return "";
    }
  }

  /// A line for each remedy that has a command, each after a line break. The command ends its line,
  /// so that it can be copied.
  public String lines(List<Remedy> remedies) {
    return possible(remedies).stream()
        .map(each -> "\n%s, run: %s".formatted(each.purpose(), command(each)))
        .collect(Collectors.joining());
  }

  /// A text that goes on with the remedies, and the command of the first, as a finding has them.
  public Explained explain(String text, List<Remedy> remedies) {
    var possible = possible(remedies);
    if (possible.isEmpty()) {
      return new Explained(text, "");
    }
    var whole = new StringBuilder(text.replaceFirst("\\.?$", ". "));
    whole.append(possible.getFirst().purpose()).append(", run the command below.");
    for (Remedy other : possible.subList(1, possible.size())) {
      whole.append(" %s, run `%s`.".formatted(other.purpose(), command(other)));
    }
    return new Explained(whole.toString(), command(possible.getFirst()));
  }

  private List<Remedy> possible(List<Remedy> remedies) {
    return remedies.stream().filter(each -> !command(each).isEmpty()).toList();
  }
}
