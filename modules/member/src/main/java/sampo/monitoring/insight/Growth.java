package sampo.monitoring.insight;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/// Finds prefixes whose keys become more and never fewer. It counts the keys of the prefixes with
/// most writes, which costs little, because the store counts in its index. Not thread-safe.
public final class Growth {

  Growth() {}

  /// The prefixes that are counted.
  private static final int COUNTED = 20;

  /// The rises after which a growth is reported. A burst has fewer.
  private static final int STEPS = 6;

  private static final long LEAST = 1000;

  private static final class Trend {
    long first;
    long last;
    int steps;

    /// The steps since the last change.
    int quiet;

    /// The steps in which the keys became more.
    int rises;
  }

  /// A prefix that only grows.
  ///
  /// @param steps the number of [Insight#STEP] in which it has grown
  public record Growing(ByteString prefix, long from, long to, int steps) {}

  private final Map<ByteString, Trend> trends = new HashMap<>();

  /// Counts the keys of some prefixes, and of those before.
  void count(List<ByteString> busiest, ToLongFunction<ByteString> keys) {
    busiest.stream()
        .filter(prefix -> !prefix.isEmpty() && trends.size() < 2 * COUNTED)
        .limit(COUNTED)
        .forEach(prefix -> trends.computeIfAbsent(prefix, _ -> new Trend()));
    trends.forEach((prefix, trend) -> follow(trend, keys.applyAsLong(prefix)));
    trends.values().removeIf(trend -> trend.quiet > STEPS);
  }

  private static void follow(Trend trend, long keys) {
    if (trend.steps == 0 || keys < trend.last) {
      trend.first = keys;
      trend.steps = 0;
      trend.rises = 0;
    } else if (keys > trend.last) {
      trend.rises++;
    }
    trend.quiet = keys == trend.last ? trend.quiet + 1 : 0;
    trend.last = keys;
    trend.steps++;
  }

  /// The prefixes that grow, the fastest first.
  List<Growing> growing() {
    var found = new ArrayList<Growing>();
    trends.forEach((prefix, trend) -> {
      if (trend.rises >= STEPS && trend.quiet == 0 && trend.last - trend.first >= LEAST) {
        found.add(new Growing(prefix, trend.first, trend.last, trend.steps - 1));
      }
    });
    found.sort(Comparator.comparingLong(one -> one.from() - one.to()));
    return found;
  }
}
