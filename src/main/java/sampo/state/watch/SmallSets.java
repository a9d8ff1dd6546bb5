package sampo.state.watch;

import java.util.LinkedHashSet;
import java.util.Set;

/// Sets in the order of insertion that need no hash table for one value, because most keys have one
/// watcher. Each method returns the set that replaces its argument.
final class SmallSets {

  private SmallSets() {}

  static <T> Set<T> with(Set<T> values, T value) {
    if (values.isEmpty()) {
      return Set.of(value);
    }
    var grown = values;
    if (values.size() == 1) {
      grown = LinkedHashSet.newLinkedHashSet(2);
      grown.addAll(values);
    }
    grown.add(value);
    return grown;
  }

  static <T> Set<T> without(Set<T> values, T value) {
    if (values.size() <= 1) {
      return values.contains(value) ? Set.of() : values;
    }
    values.remove(value);
    return values.size() == 1 ? Set.copyOf(values) : values;
  }
}
