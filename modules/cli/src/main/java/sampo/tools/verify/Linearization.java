package sampo.tools.verify;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The linearization that a search is building: the items placed so far, in order, and the required
/// items that are still open. Undoing a step costs no more than the step itself.
final class Linearization {

  private final List<SearchItem> items;
  private final List<ResponseFacts> allFacts;
  private final Map<Long, int[]> openByRevision = new HashMap<>();
  private final BitSet placed;
  private final int[] sequence;
  private final BitSet open;
  private int count;

  /// @param items in order of [SearchItem#from]
  /// @param allFacts the facts from each item's outcome
  Linearization(List<SearchItem> items, List<ResponseFacts> allFacts) {
    this.items = items;
    this.allFacts = allFacts;
    this.placed = new BitSet(items.size());
    this.sequence = new int[items.size()];
    this.open = new BitSet(items.size());
    for (var i = 0; i < items.size(); i++) {
      open(i);
    }
  }

  private void open(int i) {
    if (items.get(i).required()) {
      open.set(i);
      openByRevision.computeIfAbsent(allFacts.get(i).revision(), _ -> new int[1])[0]++;
    }
  }

  /// Returns whether an open item has the revision in its response.
  boolean isAnyOpenAt(long revision) {
    var count = openByRevision.get(revision);
    return count != null && count[0] > 0;
  }

  /// Returns whether all required items are placed.
  boolean isDone() {
    return open.isEmpty();
  }

  boolean isPlaced(int i) {
    return placed.get(i);
  }

  int count() {
    return count;
  }

  void place(int i) {
    placed.set(i);
    sequence[count++] = i;
    if (open.get(i)) {
      open.clear(i);
      openByRevision.computeIfAbsent(allFacts.get(i).revision(), _ -> new int[1])[0]--;
    }
  }

  void undoTo(int earlierCount) {
    while (count > earlierCount) {
      var i = sequence[--count];
      placed.clear(i);
      open(i);
    }
  }

  /// Returns the required items that can be next: those that were called before any other open item
  /// ended.
  List<Integer> next() {
    var next = new ArrayList<Integer>();
    var latest = Operation.NEVER;
    for (var i = open.nextSetBit(0); i >= 0; i = open.nextSetBit(i + 1)) {
      if (items.get(i).from() > latest) {
        break;
      }
      next.add(i);
      latest = Math.min(latest, items.get(i).until());
    }
    return next;
  }

  /// Returns the latest time at which the next item can take effect: the first end of an open item.
  long latest() {
    var latest = Operation.NEVER;
    for (var i : next()) {
      latest = Math.min(latest, items.get(i).until());
    }
    return latest;
  }

  BitSet placed() {
    return (BitSet) placed.clone();
  }

  /// Returns the position of the item that was placed last among some; -1 if none of them is
  /// placed.
  ///
  /// @param some items in ascending order
  int lastPlacedOf(List<Integer> some) {
    for (var n = count - 1; n >= 0; n--) {
      var position = Collections.binarySearch(some, sequence[n]);
      if (position >= 0) {
        return position;
      }
    }
    return -1;
  }

  List<Integer> order() {
    var order = new ArrayList<Integer>();
    for (var n = 0; n < count; n++) {
      order.add(sequence[n]);
    }
    return order;
  }
}
