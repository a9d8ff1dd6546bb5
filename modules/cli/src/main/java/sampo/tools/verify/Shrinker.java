package sampo.tools.verify;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Reduces a history that is not linearizable to the few operations that contradict each other.
///
/// The constraints of all other operations are removed: reads are dropped, and writes may take
/// effect at any time or never. This can only make a history easier to explain. So the operations
/// that still have no valid order are a violation by themselves.
final class Shrinker {

  private static final long STEPS_PER_TRY = 1_000_000;

  private final List<SearchItem> items;
  private final long maxSteps;

  private Shrinker(List<SearchItem> items, long maxSteps) {
    this.items = items;
    this.maxSteps = Math.min(maxSteps, STEPS_PER_TRY);
  }

  /// Returns a smallest contradiction in items that no order explains.
  static Verdict.NotLinearizable shrink(List<SearchItem> items, long maxSteps) {
    var shrinker = new Shrinker(items, maxSteps);
    var core = shrinker.reduce(shrinker.shortestPrefix());
    return new Verdict.NotLinearizable(
        core.stream().map(SearchItem::operation).toList(), shrinker.context(core));
  }

  /// Returns the shortest prefix of the items, in order of their ends, that is a contradiction.
  private List<SearchItem> shortestPrefix() {
    var byEnd =
        items.stream()
            .filter(SearchItem::required)
            .sorted(Comparator.comparingLong(SearchItem::until))
            .toList();
    var tooFew = 0;
    var enough = byEnd.size();
    while (tooFew < enough) {
      var middle = (tooFew + enough) / 2;
      if (contradicts(byEnd.subList(0, middle))) {
        enough = middle;
      } else {
        tooFew = middle + 1;
      }
    }
    return byEnd.subList(0, enough);
  }

  /// Removes ever smaller groups of items as long as the rest is still a contradiction.
  private List<SearchItem> reduce(List<SearchItem> prefix) {
    List<SearchItem> core = prefix;
    for (var size = Math.max(1, core.size() / 2); size > 0; size /= 2) {
      for (var end = core.size(); end > 0; end = Math.max(0, end - size)) {
        var smaller = new ArrayList<>(core);
        smaller.subList(Math.max(0, end - size), end).clear();
        core = contradicts(smaller) ? smaller : core;
      }
    }
    return core.stream().sorted(Comparator.comparingLong(SearchItem::from)).toList();
  }

  private boolean contradicts(List<SearchItem> constrained) {
    return new Search(relax(new HashSet<>(constrained)), maxSteps).run() == Search.Result.NONE;
  }

  private List<SearchItem> relax(Set<SearchItem> constrained) {
    var relaxed = new ArrayList<SearchItem>();
    for (var item : items) {
      if (!item.required() || constrained.contains(item)) {
        relaxed.add(item);
      } else if (!item.operation().isRead()) {
        relaxed.add(item.unconstrained());
      }
    }
    return relaxed;
  }

  /// Returns the writes up to the last revision in the core.
  private List<Operation> context(List<SearchItem> core) {
    var constrained = new HashSet<>(core);
    var last =
        core.stream()
            .mapToLong(item -> ResponseFacts.of(item.operation()).revision())
            .max()
            .orElse(ResponseFacts.NONE);
    return items.stream()
        .filter(item -> !constrained.contains(item) && ResponseFacts.of(item.operation()).wrote())
        .map(SearchItem::operation)
        .filter(operation -> ResponseFacts.of(operation).revision() <= last)
        .sorted(Comparator.comparingLong(operation -> ResponseFacts.of(operation).revision()))
        .toList();
  }
}
