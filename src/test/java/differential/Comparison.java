package differential;

import com.google.protobuf.Message;
import differential.script.Script;
import differential.step.Answer;
import differential.step.ComparedSystem;
import differential.step.Step;
import io.grpc.Status.Code;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Stream;
import sampo.etcd.EtcdError;

/// Runs one script on etcd and on a candidate, and compares their answers.
final class Comparison {

  /// The script stops after this number of disagreements, because later ones are usually
  /// consequences.
  private static final int MAX_DISAGREEMENTS = 5;

  /// The number of earlier steps that a report shows, because a cause may lie some steps back.
  private static final int SHOWN_EARLIER_STEPS = 5;

  private static final Executor IN_PARALLEL = task -> Thread.ofVirtual().start(task);

  private final ComparedSystem etcd;
  private final ComparedSystem candidate;
  private final boolean twoEtcds;
  private final List<Difference> differences;
  private final Report report = new Report();
  private final Deque<Report.Answered> before = new ArrayDeque<>();

  private Comparison(ComparedSystem etcd, ComparedSystem candidate, boolean twoEtcds) {
    this.etcd = etcd;
    this.candidate = candidate;
    this.twoEtcds = twoEtcds;
    int minor = etcd.minorVersion();
    this.differences =
        Stream.of(Difference.values()).filter(difference -> difference.isIn(minor)).toList();
  }

  /// Compares Sampo with etcd. Sampo must differ exactly as [Difference] describes.
  static Comparison of(ComparedSystem etcd, ComparedSystem sampo) {
    return new Comparison(etcd, sampo, false);
  }

  /// Compares two systems of the same etcd. Steps that this etcd must not receive are skipped, and
  /// only nondeterministic differences are accepted.
  static Comparison betweenEtcds(ComparedSystem one, ComparedSystem other) {
    return new Comparison(one, other, true);
  }

  /// Runs a script on two empty systems.
  ///
  /// @param count the number of steps, without the final ones
  /// @param progress receives the report after each step
  Report run(Script script, int count, Consumer<Report> progress) {
    int done = 0;
    while (done < count && report.disagreements().size() < MAX_DISAGREEMENTS) {
      compare(done++, script.next(), script);
      progress.accept(report);
    }
    for (Step step : script.finalSteps()) {
      compare(done++, step, script);
    }
    return report;
  }

  private void compare(int number, Step step, Script script) {
    Optional<Answer> prescribed = prescribed(step);
    if (twoEtcds && prescribed.isPresent()) {
      script.onAnswer(step, prescribed.get());
      return;
    }
    long start = System.nanoTime();
    CompletableFuture<Answer> answered =
        CompletableFuture.supplyAsync(() -> step.on(candidate), IN_PARALLEL);
    Answer expected = prescribed.orElseGet(() -> forEtcd(step).on(etcd));
    Answer actual = answered.join();
    Duration waited = Duration.ofNanos(System.nanoTime() - start);
    if (expected instanceof Answer.Refusal(var code, _)
        && code == Code.UNAVAILABLE
        && !expected.equals(Answer.of(EtcdError.UNHEALTHY))) {
      throw new AssertionError(
          "etcd is gone: %s, after %s, and %s".formatted(expected, step, report.disagreements()));
    }
    report.count(step, expected, waited);
    if (!agree(step, expected, actual)) {
      explain(step, expected, actual)
          .ifPresentOrElse(
              report::countKnown,
              () ->
                  report.add(
                      new Report.Disagreement(
                          number, step, expected, actual, List.copyOf(before))));
    }
    remember(new Report.Answered(number, step, expected));
    script.onAnswer(step, expected);
  }

  private void remember(Report.Answered step) {
    before.addLast(step);
    if (before.size() > SHOWN_EARLIER_STEPS) {
      before.removeFirst();
    }
  }

  private Optional<Answer> prescribed(Step step) {
    for (Difference difference : differences) {
      Optional<Answer> instead = difference.prescribed(step);
      if (instead.isPresent()) {
        report.countKnown(difference);
        return instead;
      }
    }
    return Optional.empty();
  }

  private Step forEtcd(Step step) {
    for (Difference difference : differences) {
      Step instead = difference.forEtcd(step);
      if (!twoEtcds && !instead.equals(step)) {
        report.countKnown(difference);
        return instead;
      }
    }
    return step;
  }

  private Optional<Difference> explain(Step step, Answer expected, Answer actual) {
    return differences.stream()
        .filter(difference ->
            twoEtcds
                ? difference.isNondeterministic()
                    && (difference.explains(step, expected, actual)
                        || difference.explains(step, actual, expected))
                : difference.explains(step, expected, actual))
        .findFirst();
  }

  static boolean agree(Step step, Answer one, Answer other) {
    return normalized(step, one).equals(normalized(step, other));
  }

  private static Answer normalized(Step step, Answer answer) {
    Optional<Message> request = step.request();
    return answer instanceof Answer.Response(var message) && request.isPresent()
        ? new Answer.Response(SortTies.normalized(request.get(), message))
        : answer;
  }
}
