package torture;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/// Chooses the moments of power cuts, and counts the cuts by the phase that they have hit.
///
/// The length of a phase depends on the machine. So the span from which a moment is chosen grows
/// with each hit and shrinks with each miss, until it is somewhat longer than the phase.
final class CutTimes {

  private static final double FIRST_SPAN_MS = 300;
  private static final double LONGEST_SPAN_MS = 2000;
  private static final Duration POLL = Duration.ofMillis(2);

  private final Random random;
  private final Map<Phase, Double> spans = new EnumMap<>(Phase.class);
  private final Map<Phase, Map<Fault.Scope, Integer>> counts = new EnumMap<>(Phase.class);
  private int count;

  CutTimes(Random random) {
    this.random = random;
    spans.put(Phase.ARCHIVING, 10.0);
    spans.put(Phase.REOPENING, 5.0);
    spans.put(Phase.COMPACTION, 50.0);
    spans.put(Phase.SPACE_RETURN, 50.0);
  }

  /// Waits for the beginning of a phase, and then for a random moment in it.
  ///
  /// @param timeout the time after which the cut happens although the phase has not begun
  void await(Phase aim, Duration timeout, BooleanSupplier hasBegun) throws InterruptedException {
    if (Nemesis.await(timeout, POLL, hasBegun)) {
      double millis = random.nextDouble() * spans.getOrDefault(aim, FIRST_SPAN_MS);
      Nemesis.waitFor(Duration.ofNanos(Math.round(millis * 1e6)));
    }
  }

  /// Notes a cut.
  void note(Phase aim, Phase hit, Fault.Scope scope) {
    if (aim != Phase.SERVING) {
      adapt(aim, hit == aim);
    }
    counts.computeIfAbsent(hit, _ -> new TreeMap<>()).merge(scope, 1, Integer::sum);
    count++;
    System.out.printf("          cut %d: %s, %s%n", count, scope, hit);
  }

  /// Adapts the span of a phase to the result of a cut or a kill that has aimed at it.
  void adapt(Phase aim, boolean isHit) {
    double span = spans.getOrDefault(aim, FIRST_SPAN_MS) * (isHit ? 1.3 : 0.5);
    spans.put(aim, Math.min(LONGEST_SPAN_MS, span));
  }

  int count() {
    return count;
  }

  /// The lines for the summary of a run.
  List<String> summary() {
    var lines = new ArrayList<>(List.of("power cuts    " + count));
    counts.forEach((phase, byScope) -> lines.add("  %-16s %s".formatted(phase, byScope)));
    return lines;
  }
}
