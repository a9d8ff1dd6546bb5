package sampo.state.auth;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import scala.collection.immutable.TreeMap;
import scala.jdk.javaapi.CollectionConverters;
import scala.math.Ordering;

/// Users or roles by their names. Immutable. A change shares the other rows with its predecessor,
/// so that it takes logarithmic time.
final class NamedRows<T> {

  private record Kind<T>(Function<T, String> name, ToLongFunction<T> memory) {}

  private final Kind<T> kind;
  private final TreeMap<String, T> rows;
  private final long memory;

  /// Stands for this instance in its successors, which must not keep it in memory.
  private final Object identity = new Object();

  private final Object predecessor;

  /// The names of the rows that differ from those of the predecessor.
  private final List<String> changed;

  private NamedRows(
      Kind<T> kind,
      TreeMap<String, T> rows,
      long memory,
      Object predecessor,
      List<String> changed) {
    this.kind = kind;
    this.rows = rows;
    this.memory = memory;
    this.predecessor = predecessor;
    this.changed = changed;
  }

  static <T> NamedRows<T> empty(Function<T, String> name, ToLongFunction<T> memory) {
    var none =
        new TreeMap<String, T>(Ordering.comparatorToOrdering(Comparator.<String>naturalOrder()));
    return new NamedRows<>(new Kind<>(name, memory), none, 0, new Object(), List.of());
  }

  Map<String, T> asMap() {
    return CollectionConverters.asJava(rows);
  }

  long memory() {
    return memory;
  }

  private long memoryOf(TreeMap<String, T> in, String name) {
    return in.contains(name) ? kind.memory.applyAsLong(in.apply(name)) : 0;
  }

  /// Adds or replaces rows.
  NamedRows<T> with(Iterable<T> added) {
    TreeMap<String, T> next = rows;
    long bytes = memory;
    List<String> names = new ArrayList<>();
    for (T row : added) {
      String name = kind.name.apply(row);
      bytes += kind.memory.applyAsLong(row) - memoryOf(next, name);
      next = next.updated(name, row);
      names.add(name);
    }
    return new NamedRows<>(kind, next, bytes, identity, List.copyOf(names));
  }

  NamedRows<T> without(String name) {
    return new NamedRows<>(
        kind, rows.removed(name), memory - memoryOf(rows, name), identity, List.of(name));
  }

  /// The names of the rows that are not shared with `other`. All rows are compared only if that is
  /// neither this instance nor its predecessor.
  List<String> changedSince(NamedRows<T> other) {
    if (other == this) {
      return List.of();
    }
    if (other.identity == predecessor) {
      return changed;
    }
    return Stream.concat(asMap().keySet().stream(), other.asMap().keySet().stream())
        .distinct()
        .filter(name -> asMap().get(name) != other.asMap().get(name))
        .toList();
  }
}
