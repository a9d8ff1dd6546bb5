package sampo.cli.move;

import java.io.PrintWriter;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.stream.Collectors;
import sampo.util.text.Characters;

/// The problems of a move, and what could not be learned. Both stop it until they are accepted.
final class MoveFindings {

  private record Finding(Subject subject, boolean isKnown, String text, String remedy) {

    boolean canBeAccepted() {
      return !isKnown || subject.canBeDeliberate();
    }
  }

  private final Set<Finding> all = new LinkedHashSet<>();

  void problem(Subject subject, String text, String remedy) {
    all.add(new Finding(subject, true, text, remedy));
  }

  void unknown(Subject subject, String text, String remedy) {
    all.add(new Finding(subject, false, text, remedy));
  }

  /// Prints each finding with the member's name, because several machines may share a terminal.
  ///
  /// @return whether the move may begin
  boolean print(String member, Set<Subject> accepted, PrintWriter err) {
    boolean passes = true;
    for (Finding finding : all) {
      boolean isAccepted = finding.canBeAccepted() && accepted.contains(finding.subject);
      passes &= isAccepted;
      String label = finding.isKnown ? "PROBLEM" : "UNKNOWN";
      err.print(
          "%s: %s %s: %s%n%s"
              .formatted(
                  member,
                  isAccepted ? "accepted" : label,
                  finding.subject,
                  Characters.visible(finding.text),
                  isAccepted ? "" : "    " + Characters.visible(finding.remedy) + "\n"));
      err.flush();
    }
    if (!passes) {
      err.printf("%s: not ready for the move.%s%n", member, wayToAccept(accepted));
      err.flush();
    }
    return passes;
  }

  private String wayToAccept(Set<Subject> accepted) {
    var open = all.stream().filter(Finding::canBeAccepted).map(Finding::subject).toList();
    return accepted.containsAll(open)
        ? ""
        : open.stream()
            .distinct()
            .sorted()
            .map(Subject::name)
            .collect(Collectors.joining(",", " If you mean these differences: --accept=", ""));
  }
}
