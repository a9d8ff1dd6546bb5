package torture;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import sampo.tools.probe.Durability;
import sampo.tools.probe.Findings;
import sampo.tools.probe.SideFindings;
import sampo.tools.verify.Guarantee;
import sampo.tools.verify.Verdict;

/// The verdict on one run under faults, by which [Attempts] decides.
///
/// @param reason is shortened to one line without tabs; the output of the run has the details
record RunVerdict(Kind kind, String reason) {

  /// From the worst to the best.
  enum Kind {
    /// A guarantee is broken, or the run has failed in another way.
    VIOLATION,
    /// Too little was done, or a checker gave up.
    INCONCLUSIVE,
    PASS
  }

  static final RunVerdict PASS = new RunVerdict(Kind.PASS, "all guarantees hold");

  private static final String FILE = "verdict";
  private static final int LONGEST_REASON = 300;

  RunVerdict {
    reason = reason.replaceAll("\\s+", " ").strip();
    reason = reason.substring(0, Math.min(reason.length(), LONGEST_REASON));
  }

  static RunVerdict violation(String reason) {
    return new RunVerdict(Kind.VIOLATION, reason);
  }

  static RunVerdict inconclusive(String reason) {
    return new RunVerdict(Kind.INCONCLUSIVE, reason);
  }

  /// The first of some violations; a pass if there is none.
  static RunVerdict of(List<?> violations) {
    return violations.isEmpty() ? PASS : violation(violations.getFirst().toString());
  }

  /// @param tolerated the guarantees that the store is known to break
  static RunVerdict of(Findings findings, Set<Guarantee> tolerated) {
    RunVerdict order =
        switch (findings.verdict()) {
          case Verdict.Linearizable _ -> PASS;
          case Verdict.NotLinearizable _ -> violation("the history is not linearizable");
          case Verdict.Undecided _ -> inconclusive("the linearizability checker gave up");
        };
    RunVerdict durability =
        switch (findings.durability()) {
          case Durability.Kept _ -> PASS;
          case Durability.Lost _ -> violation("acknowledged writes are lost");
          case Durability.Unread(var why) -> inconclusive("durability was not checked: " + why);
        };
    RunVerdict others =
        switch (findings.sideFindings()) {
          case SideFindings.NotRun _ -> PASS;
          // Members whose watches do not reach the last write may have lost its event.
          case SideFindings.Unread(var why) -> violation(why);
          case SideFindings.Judged(var watches, _, _, var broken) ->
              of(broken.stream().filter(one -> !tolerated.contains(one.guarantee())).toList())
                  .needs(watches.happened() > 0, "an event");
        };
    return order
        .and(durability)
        .and(others)
        .needs(findings.isServed(), "a successful write or linearizable read");
  }

  /// The worse of two verdicts; this one if they are of one kind.
  RunVerdict and(RunVerdict other) {
    return other.kind.compareTo(kind) < 0 ? other : this;
  }

  /// Makes a pass inconclusive unless the run has done some work.
  RunVerdict needs(boolean isDone, String work) {
    return isDone ? this : and(inconclusive("the run lacks " + work));
  }

  /// Leaves this verdict in the directory of a run, for the process that has started it.
  void write(Path directory) throws IOException {
    Files.write(directory.resolve(FILE), List.of(kind.name(), reason));
  }

  /// The verdict of a process that has ended. A crash is a violation, even after a verdict.
  static RunVerdict read(Path directory, int exitCode) throws IOException {
    Path file = directory.resolve(FILE);
    List<String> lines = Files.exists(file) ? Files.readAllLines(file) : List.of();
    RunVerdict crash = violation("the run ended unexpectedly, with exit code " + exitCode);
    if (lines.size() != 2) {
      return crash;
    }
    var written = new RunVerdict(Kind.valueOf(lines.getFirst()), lines.getLast());
    boolean agrees = exitCode == 0 || (exitCode == 1 && written.kind != Kind.PASS);
    return agrees ? written : written.and(crash);
  }
}
