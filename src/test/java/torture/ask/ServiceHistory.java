package torture.ask;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The lines of all `torture.outside.Service`s, and their checks. It is also the storage that
/// checks tokens, which a write reaches when its line does. Thread-safe.
final class ServiceHistory {

  private record View(String service, String source, long revision, boolean isStale, String text) {}

  private record Event(String service, String line) {}

  private final Consumer<String> violations;
  private final Map<String, Long> counts = new TreeMap<>();
  private final Map<Event, Long> events = new HashMap<>();
  private final Map<String, Long> highestTokens = new HashMap<>();
  private final Map<String, LockTurn> newestAccepted = new HashMap<>();

  /// By the name of the lock, and then by the owner and the beginning.
  private final Map<String, Map<String, LockTurn>> turns = new TreeMap<>();

  private final Set<Long> deletedTokens = new HashSet<>();
  private final Map<String, Long> leaders = new HashMap<>();
  private final Map<String, Long> holders = new HashMap<>();
  private final Map<String, View> newestViews = new HashMap<>();
  private final Set<View> views = new HashSet<>();

  ServiceHistory(Consumer<String> violations) {
    this.violations = violations;
  }

  synchronized void add(String service, String line) {
    String[] words = line.split(" ", 5);
    switch (words[0]) {
      case "write" -> {
        long token = Long.parseLong(words[2]);
        long first = Long.parseLong(words[3]);
        long last = Long.parseLong(words[4]);
        write(words[1], new LockTurn(service, token, first, last, LockTurn.End.RELEASED));
      }
      case "view" -> {
        boolean isStale = Boolean.parseBoolean(words[3]);
        view(new View(service, words[1], Long.parseLong(words[2]), isStale, words[4]));
      }
      case "wrong" -> violations.accept(service + ": " + line.substring("wrong ".length()));
      case "gained" -> leaders.put(service, Long.valueOf(words[1]));
      case "holding" -> holders.put(service, Long.valueOf(words[1]));
      case "lost" -> {
        leaders.remove(service, Long.valueOf(words[1]));
        events.put(new Event(service, line), 1L);
        count("lost");
      }
      default -> {
        events.merge(new Event(service, line), 1L, Long::sum);
        count(line);
      }
    }
  }

  private void count(String event) {
    counts.merge(event, 1L, Long::sum);
  }

  /// The storage decides by the token alone. The check uses the times at which the owners began.
  private void write(String name, LockTurn turn) {
    turns
        .computeIfAbsent(name, _ -> new HashMap<>())
        .put(turn.owner() + " " + turn.firstNanos(), turn);
    if (turn.token() < highestTokens.getOrDefault(name, 0L)) {
      count("rejected write");
      return;
    }
    highestTokens.put(name, turn.token());
    var newest = newestAccepted.getOrDefault(name, turn);
    if (newest.firstNanos() > turn.firstNanos()) {
      violations.accept(
          "the storage of %s accepted a write of %s after one of %s".formatted(name, turn, newest));
    } else {
      newestAccepted.put(name, turn);
    }
    if (!newest.owner().equals(turn.owner())) {
      count("handover of " + name);
    }
  }

  private void view(View view) {
    var before = newestViews.put(view.service + " " + view.source, view);
    if (before != null && before.revision > view.revision) {
      violations.accept("a cache went back from %s to %s".formatted(before, view));
    }
    if (before != null && !before.isStale && view.isStale && view.source.equals("listener")) {
      count("stale view");
    }
    views.add(view);
  }

  /// An owner cannot know at once that its key was deleted, so its turn may overlap the next one.
  synchronized void keyIsDeleted(long token) {
    deletedTokens.add(token);
  }

  /// @param store the entries below `data/` at a revision, if that is known
  synchronized void check(LongFunction<Optional<Map<String, String>>> store) {
    turns.forEach((name, all) ->
        LockChecker.judge(
            name,
            all.values().stream().map(this::whileCertain).toList(),
            violation -> violations.accept(violation.toString())));
    var inOrder = new ArrayList<>(views);
    inOrder.sort(Comparator.comparingLong(View::revision));
    for (var view : inOrder) {
      var expected =
          view.revision == 0 && view.isStale ? Optional.of(Map.of()) : store.apply(view.revision);
      if (!expected.map(Object::toString).equals(Optional.of(view.text))) {
        violations.accept("%s differs from the store: %s".formatted(view, expected));
      }
    }
    counts.put("compared view", (long) views.size());
  }

  private LockTurn whileCertain(LockTurn turn) {
    return deletedTokens.contains(turn.token())
        ? new LockTurn(turn.owner(), turn.token(), turn.firstNanos(), turn.firstNanos(), turn.end())
        : turn;
  }

  /// How often each kind of event occurred.
  synchronized Map<String, Long> counts() {
    return new TreeMap<>(counts);
  }

  synchronized long count(String service, String event) {
    return events.getOrDefault(new Event(service, event), 0L);
  }

  /// The token of a leadership whose gain a listener has learned, but not its loss.
  synchronized Optional<Long> leads(String service) {
    return Optional.ofNullable(leaders.get(service));
  }

  /// The token of the last lock that was taken on request.
  synchronized Optional<Long> lastHold(String service) {
    return Optional.ofNullable(holders.get(service));
  }

  /// Whether the last owner whose write the storage has accepted meets a condition.
  synchronized boolean lastWriter(String name, Predicate<LockTurn> condition) {
    return Optional.ofNullable(newestAccepted.get(name)).filter(condition).isPresent();
  }

  /// Whether the reader and the listener have a view of this revision or later that is not stale.
  synchronized boolean follows(String service, long revision) {
    return Stream.of("reader", "listener")
        .map(source -> newestViews.get(service + " " + source))
        .allMatch(view -> view != null && !view.isStale && view.revision >= revision);
  }
}
