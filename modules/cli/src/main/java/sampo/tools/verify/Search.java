package sampo.tools.verify;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.RangeRequest;

/// Searches an order of operations that explains a history, with the algorithm of Wing and Gong
/// (1993) and the cache of visited configurations by Lowe (2017):
///
/// 1. Place every operation that matches the current state and does not change it. This never
///    excludes a solution.
/// 2. Find the operations that can create the next state. If a response has the next revision, only
///    that operation can.
/// 3. If there is a choice, remember the configuration, and skip it if it was visited before.
/// 4. Place the first choice and continue with step 1. If there is none, undo operations up to the
///    last open choice.
final class Search {

  enum Result {
    FOUND,
    NONE,
    GIVEN_UP
  }

  /// Placing an item leads to a state.
  private record Choice(int item, KvState state) {}

  /// A node of the search tree with the choices that were not tried yet.
  ///
  /// @param placed the number of items that were placed when the search reached the node
  private record Node(KvState state, int placed, Deque<Choice> choices) {}

  /// A visited configuration: the placed items, and the state after them.
  private record Configuration(BitSet placed, KvState state) {}

  private final List<SearchItem> items;
  private final List<ResponseFacts> allFacts;
  private final Linearization linearization;
  private final Evidence evidence = new Evidence();
  private final Map<Long, List<Integer>> writers = new HashMap<>();
  private final Map<Long, List<Integer>> serializableReads = new HashMap<>();
  private final List<Integer> compactions = new ArrayList<>();
  private final List<Integer> unknownWrites = new ArrayList<>();
  private final Set<Configuration> visited = new HashSet<>();
  private final Deque<Node> nodes = new ArrayDeque<>();
  private final long maxSteps;
  private final long lastRevision;
  private long steps;

  Search(List<SearchItem> unordered, long maxSteps) {
    this.items = unordered.stream().sorted(Comparator.comparingLong(SearchItem::from)).toList();
    this.allFacts = items.stream().map(item -> ResponseFacts.of(item.operation())).toList();
    this.linearization = new Linearization(items, allFacts);
    this.maxSteps = maxSteps;
    var last = 0L;
    for (var i = 0; i < items.size(); i++) {
      index(i);
      last = Math.max(last, lastRevisionOf(i));
    }
    this.lastRevision = last;
  }

  private void index(int i) {
    var operation = items.get(i).operation();
    var facts = allFacts.get(i);
    evidence.add(facts.pairs(), facts.currentAt(operation));
    if (facts.wrote()) {
      writers.computeIfAbsent(facts.revision(), _ -> new ArrayList<>()).add(i);
    } else if (operation.request() instanceof CompactionRequest) {
      compactions.add(i);
    } else if (!operation.outcome().isKnown()) {
      unknownWrites.add(i);
    } else if (operation.isSerializable()) {
      serializableReads.computeIfAbsent(facts.revision(), _ -> new ArrayList<>()).add(i);
    }
  }

  /// Returns the greatest revision that an item's response depends on. After the greatest revision
  /// of all items, no write of unknown outcome can help to explain a response.
  private long lastRevisionOf(int i) {
    var requested =
        switch (items.get(i).operation().request()) {
          case RangeRequest range -> range.getRevision();
          case CompactionRequest compaction -> compaction.getRevision();
          default -> 0;
        };
    return Math.max(requested, allFacts.get(i).revision());
  }

  Result run() {
    var state = placeMatching(KvState.EMPTY);
    while (!linearization.isDone()) {
      if (steps > maxSteps) {
        return Result.GIVEN_UP;
      }
      enter(state);
      var next = nextChoice();
      if (next == null) {
        return Result.NONE;
      }
      linearization.place(next.item());
      state = placeMatching(next.state());
    }
    return Result.FOUND;
  }

  /// Returns the placed items in order. After [Result#FOUND] they explain the history.
  List<Operation> order() {
    return linearization.order().stream().map(i -> items.get(i).operation()).toList();
  }

  private void enter(KvState state) {
    var choices = choices(state);
    if (choices.size() > 1 && !visited.add(new Configuration(linearization.placed(), state))) {
      return;
    }
    nodes.push(new Node(state, linearization.count(), choices));
  }

  private @Nullable Choice nextChoice() {
    while (!nodes.isEmpty()) {
      var node = nodes.peek();
      linearization.undoTo(node.placed());
      var choice = node.choices().poll();
      if (choice != null) {
        return choice;
      }
      nodes.pop();
    }
    return null;
  }

  /// Places all items that match the state and do not change it.
  private KvState placeMatching(KvState state) {
    for (var read : serializableReads.getOrDefault(state.revision(), List.of())) {
      placeIfUnchanged(read, state);
    }
    for (var read : serializableReads.getOrDefault(ResponseFacts.NONE, List.of())) {
      placeIfUnchanged(read, state);
    }
    boolean progress;
    do {
      progress = false;
      for (var i : linearization.next()) {
        progress |= placeIfUnchanged(i, state);
      }
    } while (progress);
    return state;
  }

  private boolean placeIfUnchanged(int i, KvState state) {
    var facts = allFacts.get(i);
    if (linearization.isPlaced(i)
        || facts.wrote()
        || (facts.revision() != ResponseFacts.NONE && facts.revision() != state.revision())
        || step(i, state) != state) {
      return false;
    }
    linearization.place(i);
    return true;
  }

  /// Returns the state after an item, or null if the model gives another response.
  private @Nullable KvState step(int i, KvState state) {
    steps++;
    var operation = items.get(i).operation();
    var step = KvModel.step(state, operation.request());
    var explained = !operation.outcome().isKnown() || step.outcome().equals(operation.outcome());
    return explained ? step.state() : null;
  }

  /// Returns the items that can create the next state. If a response has the next revision, its
  /// operation is the only one that can have created it. Compactions create no revision.
  private Deque<Choice> choices(KvState state) {
    var choices = new ArrayDeque<Choice>();
    var latest = linearization.latest();
    var creators = writers.getOrDefault(state.revision() + 1, List.of());
    for (var i : creators) {
      addChoice(choices, i, state, latest);
    }
    for (var i : compactions) {
      addChoice(choices, i, state, latest);
    }
    if (creators.isEmpty() && state.revision() < lastRevision) {
      // Most writes take effect in the order of their calls. The earlier ones that were not placed
      // have probably had no effect, so they come last.
      int next = linearization.lastPlacedOf(unknownWrites) + 1;
      for (var i : unknownWrites.subList(next, unknownWrites.size())) {
        addChoice(choices, i, state, latest);
      }
      for (var i : unknownWrites.subList(0, next)) {
        addChoice(choices, i, state, latest);
      }
    }
    return choices;
  }

  private void addChoice(Deque<Choice> choices, int i, KvState state, long latest) {
    if (linearization.isPlaced(i)
        || items.get(i).from() > latest
        || (allFacts.get(i).wrote() && linearization.isAnyOpenAt(state.revision()))) {
      return;
    }
    var after = step(i, state);
    if (after != null && after != state && isPossible(after, state)) {
      choices.add(new Choice(i, after));
    }
  }

  /// The store never returns to an earlier revision. So all responses with the previous revision
  /// must be placed by now.
  private boolean isPossible(KvState after, KvState before) {
    return after.revision() == before.revision()
        || (!linearization.isAnyOpenAt(before.revision()) && evidence.allows(after));
  }
}
