package sampo.tools.verify;

import java.util.ArrayList;
import java.util.List;

/// Decides whether a history of key-value operations is linearizable (Herlihy and Wing, 1990):
/// whether there is an order of the operations in which a sequential store gives exactly these
/// responses, and in which each operation takes effect between its call and its end.
///
/// - An operation of unknown outcome may take effect at any time after its call, or never.
/// - A serializable read may take effect at any time before its end. It sees one state of the
///   store, which may be old.
/// - The history is not split by key: every response has a revision of the whole store, so that no
///   key can be judged alone. The revisions also leave few orders to try.
public final class Linearizability {

  private static final long DEFAULT_STEPS = 20_000_000;

  private Linearizability() {}

  /// Judges the whole history of a store that was empty at the start.
  public static Verdict check(List<Operation> history) {
    return check(history, DEFAULT_STEPS);
  }

  /// Judges a history with a limited number of steps.
  ///
  /// @param maxSteps the number of steps of the model after which the search gives up
  public static Verdict check(List<Operation> history, long maxSteps) {
    var items = new ArrayList<SearchItem>();
    for (var operation : history) {
      if (operation.outcome().isKnown()) {
        items.add(SearchItem.required(operation));
      } else if (!operation.isRead()) {
        items.add(SearchItem.optional(operation));
      }
    }
    var search = new Search(items, maxSteps);
    return switch (search.run()) {
      case FOUND -> new Verdict.Linearizable(search.order());
      case NONE -> Shrinker.shrink(items, maxSteps);
      case GIVEN_UP -> new Verdict.Undecided(maxSteps);
    };
  }
}
