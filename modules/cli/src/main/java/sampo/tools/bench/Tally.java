package sampo.tools.bench;

import io.grpc.Status;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/// Counts latencies and failures of one connection.
///
/// The clients of a connection run on one event loop, so the lock is almost never contended. It is
/// needed when the results of all connections are added up.
final class Tally {

  /// The longest latency that is recorded; longer ones count as this one.
  static final long LONGEST_MICROS = TimeUnit.MINUTES.toMicros(10);

  static final int SIGNIFICANT_DIGITS = 3;

  private final Pauses pauses;
  private final Histogram micros = new Histogram(LONGEST_MICROS, SIGNIFICANT_DIGITS);
  private final Map<String, Long> failures = new TreeMap<>();

  /// @param pauses are shared by all connections of a load
  Tally(Pauses pauses) {
    this.pauses = pauses;
  }

  synchronized void add(long nanos, Status status) {
    if (status.isOk()) {
      pauses.note(System.nanoTime());
      micros.recordValue(Math.min(TimeUnit.NANOSECONDS.toMicros(nanos), LONGEST_MICROS));
    } else {
      failures.merge(text(status), 1L, Long::sum);
    }
  }

  synchronized void addLatenciesTo(Histogram all) {
    all.add(micros);
  }

  synchronized void addFailuresTo(Map<String, Long> all) {
    failures.forEach((failure, count) -> all.merge(failure, count, Long::sum));
  }

  private static String text(Status status) {
    String description = status.getDescription();
    return description == null
        ? status.getCode().name()
        : status.getCode().name() + ": " + description.lines().findFirst().orElse("");
  }
}
