package sampo.monitoring.insight;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;

/// The slowest requests of the last five minutes: a few of each step. Not thread-safe.
final class SlowRequests {

  private static final int STEPS = (int) (300 / Insight.STEP.toSeconds());
  private static final int OF_EACH_STEP = 10;
  private static final int REPORTED = 50;

  private final Deque<PriorityQueue<Load.Slow>> steps = new ArrayDeque<>(List.of(step()));

  private static PriorityQueue<Load.Slow> step() {
    return new PriorityQueue<>(OF_EACH_STEP, Comparator.comparingLong(Load.Slow::totalMicros));
  }

  void add(Trace trace, Stages stages) {
    var now = steps.getLast();
    if (now.size() >= OF_EACH_STEP) {
      if (now.element().totalMicros() >= TimeUnit.NANOSECONDS.toMicros(stages.total())) {
        return;
      }
      now.remove();
    }
    now.add(Load.Slow.of(System.currentTimeMillis(), trace, stages));
  }

  void next() {
    if (steps.size() >= STEPS) {
      steps.removeFirst();
    }
    steps.add(step());
  }

  List<Load.Slow> slowest() {
    return steps.stream()
        .flatMap(Collection::stream)
        .sorted(Comparator.comparingLong(Load.Slow::totalMicros).reversed())
        .limit(REPORTED)
        .toList();
  }
}
