package twin;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import process.fixture.Folders;
import process.fixture.Program;

/// The outcome of one sequence on the subject, and on the twins if that is not right.
///
/// @param index that of the step at which the subject has ended
/// @param afterCommand the outcome of the commands that a refusal has printed
record Comparison(
    Sequence sequence,
    int index,
    Outcome outcome,
    Optional<Outcome> afterCommand,
    Map<Server, Outcome> twins,
    Path logs) {

  static final List<Server> TWINS =
      List.of(new Server(Program.NEWEST_ETCD), new Server(Program.SAMPO_0_5_0));

  /// The logs stay after a failure.
  ///
  /// @param keepsData whether the subject's directories stay with them
  static Comparison of(Server subject, Sequence sequence, boolean keepsData) throws IOException {
    Path logs = Folders.create("Twin-" + sequence.seed() + "-");
    Path data = Folders.createInMemory("Twin-");
    Comparison result;
    try (var trial = new Trial(subject, sequence.size(), data, logs)) {
      Outcome outcome = trial.run(sequence);
      int index = trial.index();
      if (keepsData) {
        Trees.copy(data, logs.resolve("data"));
      }
      Optional<Outcome> after =
          outcome instanceof Outcome.Refused refused
              ? Optional.of(trial.follow(refused, sequence))
              : Optional.empty();
      result = new Comparison(sequence, index, outcome, after, new LinkedHashMap<>(), logs);
    } finally {
      Folders.delete(data);
    }
    if (!(result.outcome instanceof Outcome.Right)) {
      for (Server twin : TWINS) {
        result.twins.put(twin, run(twin, sequence.through(result.index), logs));
      }
    }
    if (result.failure().isEmpty()) {
      Folders.delete(logs);
    }
    return result;
  }

  private static Outcome run(Server twin, Sequence sequence, Path logs) throws IOException {
    Path data = Folders.createInMemory("Twin-");
    Path own = Files.createDirectories(logs.resolve("twins"));
    try (var trial = new Trial(twin, sequence.size(), data, own)) {
      return trial.run(sequence);
    } finally {
      Folders.delete(data);
    }
  }

  /// The rule that the subject has broken.
  Optional<String> failure() {
    long right = twins.values().stream().filter(Outcome.Right.class::isInstance).count();
    return Optional.ofNullable(
        switch (outcome) {
          case Outcome.Right _ -> null;
          case Outcome.Wrong _ -> "it is wrong";
          case Outcome.Refused _ when right == TWINS.size() -> "it refuses what both twins serve";
          case Outcome.Refused _ when right > 0 && !isMended() ->
              "it refuses what a twin serves, and no command gets there";
          case Outcome.Refused _ -> null;
        });
  }

  private boolean isMended() {
    return afterCommand.filter(Outcome.Right.class::isInstance).isPresent();
  }

  /// The row of the summary in which this sequence counts.
  String row() {
    var row = new StringBuilder(failure().isPresent() ? "FAILED " : "passed ");
    row.append(outcome.word()).append(isMended() ? ", right after its command" : "");
    twins.forEach((twin, its) -> row.append("; %s %s".formatted(twin, its.word())));
    return row.toString();
  }

  /// The steps, and what each server has made of them.
  String story() {
    var text = new StringBuilder();
    List<Step> steps = sequence.through(index).steps();
    for (int i = 0; i < steps.size(); i++) {
      text.append(i == index ? "> " : "  ").append(steps.get(i)).append('\n');
    }
    text.append(outcome.text()).append('\n');
    afterCommand.ifPresent(after -> text.append("its command: " + after.text() + "\n"));
    twins.forEach((twin, its) -> text.append("%s: %s\n".formatted(twin, its.text())));
    return text.toString();
  }
}
