package sampo.monitoring.insight;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// The heaviest causes of load, in bounded memory, however many there are.
///
/// - When the table is full, its lighter half is removed. At most half of the causes can have more
///   than twice the mean, so a cause with more than 1 % of the load always stays.
/// - The load of a cause decays, so that the table shows the present. A constant load of r per
///   second settles at 60 r: the figures can be read as those of the last minute.
///
/// Not thread-safe.
///
/// @param <K> what causes load
/// @param <W> its load
final class HeavyHitters<K, W extends Work> {

  private static final int CAPACITY = 256;

  /// The share of the load that is left after [Insight#STEP].
  private static final double LEFT = 1 - Insight.STEP.toSeconds() / 60.0;

  /// A load below this is forgotten.
  private static final double NOTHING = 0.05;

  private final Map<K, W> loads = new HashMap<>();
  private final Supplier<W> none;

  /// @param none creates the load of a cause that has done nothing yet
  HeavyHitters(Supplier<W> none) {
    this.none = none;
  }

  /// The load of a cause, to add to.
  W of(K cause) {
    var known = loads.get(cause);
    if (known != null) {
      return known;
    }
    if (loads.size() >= CAPACITY) {
      removeLighterHalf();
    }
    var first = none.get();
    loads.put(cause, first);
    return first;
  }

  private void removeLighterHalf() {
    heaviest(CAPACITY).stream().skip(CAPACITY / 2).forEach(load -> loads.remove(load.getKey()));
  }

  /// The heaviest causes, the heaviest first.
  List<Map.Entry<K, W>> heaviest(int most) {
    var all = new ArrayList<>(loads.entrySet());
    all.sort(Comparator.comparingDouble(load -> -load.getValue().weight()));
    return all.subList(0, Math.min(most, all.size()));
  }

  /// Called at the end of each step.
  void decay() {
    loads.values().forEach(load -> load.decay(LEFT));
    loads.values().removeIf(load -> load.weight() < NOTHING);
  }
}
