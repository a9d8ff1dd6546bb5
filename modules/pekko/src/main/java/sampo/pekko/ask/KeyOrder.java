package sampo.pekko.ask;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.TxnRequest;

/// Begins each task when the earlier ones that conflict with it have ended. Two tasks conflict if
/// they have a key in common, and at least one uses it exclusively. Not thread-safe.
///
/// A task that waits is the follower of just one other task, and looks for the next when that has
/// ended. So the memory is proportional to the number of tasks, however they overlap.
final class KeyOrder {

  /// Keys that a task uses.
  record Use(KeyRange keys, boolean isExclusive) {

    /// The uses of both branches of a transaction. Only writes are exclusive, so transactions that
    /// have the same lock as their condition stay concurrent.
    static List<Use> of(TxnRequest txn) {
      var uses = new ArrayList<Use>();
      txn.getCompareList().forEach(test -> uses.add(of(test.getKey(), test.getRangeEnd(), false)));
      for (var branch : List.of(txn.getSuccessList(), txn.getFailureList())) {
        for (var step : branch) {
          var read = step.getRequestRange();
          var delete = step.getRequestDeleteRange();
          uses.addAll(
              switch (step.getRequestCase()) {
                case REQUEST_RANGE -> List.of(of(read.getKey(), read.getRangeEnd(), false));
                case REQUEST_PUT -> exclusive(step.getRequestPut().getKey());
                case REQUEST_DELETE_RANGE ->
                    List.of(of(delete.getKey(), delete.getRangeEnd(), true));
                case REQUEST_TXN -> of(step.getRequestTxn());
                case REQUEST_NOT_SET -> List.of();
              });
        }
      }
      return uses.stream().filter(use -> !use.keys.isEmpty()).distinct().toList();
    }

    private static Use of(ByteString key, ByteString rangeEnd, boolean isExclusive) {
      return new Use(KeyRange.of(key, rangeEnd), isExclusive);
    }

    static List<Use> exclusive(ByteString key) {
      return List.of(new Use(new KeyRange.OneKey(key), true));
    }

    static List<Use> shared(ByteString key) {
      return List.of(new Use(new KeyRange.OneKey(key), false));
    }

    static List<Use> ofPrefix(ByteString prefix, boolean isExclusive) {
      return List.of(of(prefix, KeyRange.endOfPrefix(prefix), isExclusive));
    }
  }

  /// Work that has begun or waits for its turn.
  @FunctionalInterface
  interface Task {
    /// @param end must run once, and not before this method has returned
    void begin(Runnable end);
  }

  private record Turn(long number, List<Use> uses, Task task, List<Turn> followers) {}

  private static final Comparator<Turn> BY_ARRIVAL = Comparator.comparingLong(Turn::number);

  /// The turns that have not ended, by the keys that they use in one way.
  private static final class Index {
    private final NavigableMap<ByteString, NavigableSet<Turn>> keys =
        new TreeMap<>(ByteString.unsignedLexicographicalComparator());
    private final Map<KeyRange.Span, NavigableSet<Turn>> spans = new HashMap<>();

    /// Changes the turns of exactly these keys.
    void change(KeyRange range, Consumer<NavigableSet<Turn>> change) {
      if (range instanceof KeyRange.OneKey one) {
        change(keys, one.key(), change);
      } else {
        change(spans, range.toSpan(), change);
      }
    }

    private static <K> void change(
        Map<K, NavigableSet<Turn>> map, K key, Consumer<NavigableSet<Turn>> change) {
      var turns = map.computeIfAbsent(key, first -> new TreeSet<>(BY_ARRIVAL));
      change.accept(turns);
      if (turns.isEmpty()) {
        map.remove(key);
      }
    }

    Stream<NavigableSet<Turn>> overlapping(KeyRange range) {
      var span = range.toSpan();
      var to = span.to();
      var inside = to == null ? keys.tailMap(span.from()) : keys.subMap(span.from(), to);
      return Stream.concat(
          inside.values().stream(),
          spans.entrySet().stream()
              .filter(other ->
                  span.contains(other.getKey().from()) || other.getKey().contains(span.from()))
              .map(Map.Entry::getValue));
    }
  }

  private final Index exclusive = new Index();
  private final Index shared = new Index();
  private long turns;

  /// The latest task for which a new one with these uses would wait; null if it would begin now.
  @Nullable Task latest(List<Use> uses) {
    var latest = latestBefore(new Turn(Long.MAX_VALUE, uses, end -> {}, List.of()));
    return latest == null ? null : latest.task;
  }

  void add(List<Use> uses, Task task) {
    var turn = new Turn(++turns, uses, task, new ArrayList<>());
    uses.forEach(use -> indexOf(use).change(use.keys, all -> all.add(turn)));
    beginOrWait(turn);
  }

  private Index indexOf(Use use) {
    return use.isExclusive ? exclusive : shared;
  }

  private void beginOrWait(Turn turn) {
    var earlier = latestBefore(turn);
    if (earlier == null) {
      turn.task.begin(() -> end(turn));
    } else {
      earlier.followers.add(turn);
    }
  }

  private void end(Turn turn) {
    turn.uses.forEach(use -> indexOf(use).change(use.keys, all -> all.remove(turn)));
    turn.followers.forEach(this::beginOrWait);
  }

  private @Nullable Turn latestBefore(Turn turn) {
    return turn.uses.stream()
        .flatMap(use ->
            use.isExclusive
                ? Stream.concat(exclusive.overlapping(use.keys), shared.overlapping(use.keys))
                : exclusive.overlapping(use.keys))
        .map(others -> others.lower(turn))
        .filter(Objects::nonNull)
        .max(BY_ARRIVAL)
        .orElse(null);
  }
}
