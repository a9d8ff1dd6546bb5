package sampo.state.watch;

import com.google.protobuf.ByteString;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import sampo.etcd.KeyRange;

/// Values by the key or key range that they watch. The time to find the values for a key grows only
/// with the logarithm of the number of ranges. They are always found in the same order.
///
/// @param <T> the type of the values
final class WatcherIndex<T> {

  private final Map<ByteString, Set<T>> ones = new HashMap<>();
  private final IntervalTree<T> tree = new IntervalTree<>();

  void add(KeyRange keys, T value) {
    switch (keys) {
      case KeyRange.OneKey(var key) ->
          ones.put(key, SmallSets.with(ones.getOrDefault(key, Set.of()), value));
      case KeyRange.Span span -> tree.add(span, value);
    }
  }

  /// Removes a value, which must have been added with the same keys.
  void remove(KeyRange keys, T value) {
    switch (keys) {
      case KeyRange.OneKey(var key) -> {
        var values = SmallSets.without(ones.getOrDefault(key, Set.of()), value);
        if (values.isEmpty()) {
          ones.remove(key);
        } else {
          ones.put(key, values);
        }
      }
      case KeyRange.Span span -> tree.remove(span, value);
    }
  }

  boolean isEmpty() {
    return ones.isEmpty() && tree.isEmpty();
  }

  /// Visits all keys and ranges, each with the number of its values.
  void forEachRange(ObjIntConsumer<KeyRange> visitor) {
    ones.forEach((key, values) -> visitor.accept(new KeyRange.OneKey(key), values.size()));
    tree.forEachRange(visitor);
  }

  /// Visits all values.
  void forEach(Consumer<? super T> visitor) {
    ones.values().forEach(values -> values.forEach(visitor));
    tree.forEach(visitor);
  }

  /// Visits all values that watch a key. The visitor must not change this index.
  void forEachAt(ByteString key, Consumer<? super T> visitor) {
    var values = ones.get(key);
    if (values != null) {
      values.forEach(visitor);
    }
    tree.forEachAt(key, visitor);
  }
}
