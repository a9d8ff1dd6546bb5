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

  /// The facts of a problem, and a sentence for each remedy.
  ///
  /// @param purpose that of the command
  /// @param command the [#offer] of the first remedy; empty for none
  public record Explained(String text, String purpose, String command) {

    /// The command has a line of its own, so that it can be copied.
    public String lines() {
      return command.isEmpty() ? text : "%s\n%s, run: %s".formatted(text, purpose, command);
    }
  }

  /// One line for the administrator's shell; empty if there is none.
  public String command(Remedy remedy) {
    try {
      var text = new CommandText(dataDir);
      var parts = new ArrayList<String>();
      switch (kind) {
        case SYSTEMD -> parts.addAll(text.withSystemd(remedy.steps()));
        case STATEFUL_SET -> remedy.steps().forEach(step -> parts.add(text.inKubernetes(step)));
        case OTHER ->
            remedy.steps().forEach(step -> parts.add(CommandText.withoutSupervisor(step)));
      }
      return String.join("; ", parts);
    } catch (CommandText.NoCommand none) {
      return "";
    }
  }

  /// The command of a remedy if it may be pasted unread: it gives up no data, and needs no variable
  /// from the operator. Otherwise empty.
  public String offer(Remedy remedy) {
    String command = command(remedy);
    return remedy.steps().stream().allMatch(Step::keepsData) && !command.contains(":?")
        ? command
        : "";
  }

  /// The facts and the remedies without any command, for a reader who cannot trust their sender.
  public static String inProse(String facts, List<Remedy> remedies) {
    return remedies.stream()
        .map(each -> ". " + each.prose())
        .collect(Collectors.joining("", facts, ""));
  }

  /// Only the first remedy is offered, because each later one has a condition that only the
  /// operator can check. Any other command stays in its sentence, behind its condition and its
  /// cost.
  public Explained explain(String facts, List<Remedy> remedies) {
    String offer = remedies.isEmpty() ? "" : offer(remedies.getFirst());
    var text = new StringBuilder(remedies.isEmpty() ? facts : facts.replaceFirst("\\.?$", "."));
    for (Remedy each : remedies) {
      String command = command(each);
      if (command.isEmpty()) {
        text.append(" %s.".formatted(each.prose()));
      } else if (command.equals(offer)) {
        text.append(" %s, with the command below.".formatted(each.prose()));
      } else {
        text.append(" %s, run `%s`.".formatted(each.purpose(), command));
      }
    }
    return new Explained(
        text.toString(), offer.isEmpty() ? "" : remedies.getFirst().purpose(), offer);
  }
}
