package sampo.state.watch;

import com.google.protobuf.ByteString;
import java.util.Comparator;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;
import sampo.etcd.KeyRange;

/// Values by key ranges: an interval tree (Cormen et al., Introduction to Algorithms, 14.3),
/// balanced as a treap. Its priorities come from a fixed seed, so that its shape is the same in
/// every run.
///
/// @param <T> the type of the values
final class IntervalTree<T> {

  /// A range without end is ordered after all others.
  private static final Comparator<@Nullable ByteString> BY_END =
      Comparator.nullsLast(ByteString.unsignedLexicographicalComparator());

  private static final Comparator<KeyRange.Span> ORDER =
      Comparator.comparing(KeyRange.Span::from, ByteString.unsignedLexicographicalComparator())
          .thenComparing(KeyRange.Span::to, BY_END);

  private final SplittableRandom heights = new SplittableRandom(0);
  private @Nullable Node<T> root;

  /// A range with its values.
  private static final class Node<T> {
    final KeyRange.Span span;
    Set<T> values = Set.of();

    /// The priority of the node in the treap, not below that of its children.
    final int height;

    /// The largest end of all ranges in this subtree; null if one of them has no end.
    @Nullable ByteString reach;

    @Nullable Node<T> left;
    @Nullable Node<T> right;

    Node(KeyRange.Span span, int height) {
      this.span = span;
      this.height = height;
      this.reach = span.to();
    }

    Node<T> updated() {
      reach = farther(farther(span.to(), left), right);
      return this;
    }

    private static @Nullable ByteString farther(@Nullable ByteString end, @Nullable Node<?> child) {
      return child == null || BY_END.compare(end, child.reach) >= 0 ? end : child.reach;
    }
  }

  boolean isEmpty() {
    return root == null;
  }

  void add(KeyRange.Span span, T value) {
    root = add(root, span, value);
  }

  private Node<T> add(@Nullable Node<T> node, KeyRange.Span span, T value) {
    if (node == null) {
      var leaf = new Node<T>(span, heights.nextInt());
      leaf.values = Set.of(value);
      return leaf;
    }
    int order = ORDER.compare(span, node.span);
    if (order == 0) {
      node.values = SmallSets.with(node.values, value);
      return node;
    }
    if (order < 0) {
      var left = add(node.left, span, value);
      node.left = left;
      return left.height > node.height ? rotateRight(node, left) : node.updated();
    }
    var right = add(node.right, span, value);
    node.right = right;
    return right.height > node.height ? rotateLeft(node, right) : node.updated();
  }

  private static <T> Node<T> rotateRight(Node<T> node, Node<T> left) {
    node.left = left.right;
    left.right = node.updated();
    return left.updated();
  }

  private static <T> Node<T> rotateLeft(Node<T> node, Node<T> right) {
    node.right = right.left;
    right.left = node.updated();
    return right.updated();
  }

  /// Removes a value, if it was added with exactly this range.
  void remove(KeyRange.Span span, T value) {
    root = remove(root, span, value);
  }

  private @Nullable Node<T> remove(@Nullable Node<T> node, KeyRange.Span span, T value) {
    if (node == null) {
      return null;
    }
    int order = ORDER.compare(span, node.span);
    if (order < 0) {
      node.left = remove(node.left, span, value);
    } else if (order > 0) {
      node.right = remove(node.right, span, value);
    } else {
      node.values = SmallSets.without(node.values, value);
      if (node.values.isEmpty()) {
        return joined(node.left, node.right);
      }
    }
    return node.updated();
  }

  private static <T> @Nullable Node<T> joined(@Nullable Node<T> left, @Nullable Node<T> right) {
    if (left == null) {
      return right;
    }
    if (right == null) {
      return left;
    }
    if (left.height > right.height) {
      left.right = joined(left.right, right);
      return left.updated();
    }
    right.left = joined(left, right.left);
    return right.updated();
  }

  /// Visits all ranges, each with the number of its values.
  void forEachRange(ObjIntConsumer<KeyRange> visitor) {
    forEachRange(root, visitor);
  }

  private static void forEachRange(@Nullable Node<?> node, ObjIntConsumer<KeyRange> visitor) {
    if (node != null) {
      forEachRange(node.left, visitor);
      visitor.accept(node.span, node.values.size());
      forEachRange(node.right, visitor);
    }
  }

  /// Visits all values.
  void forEach(Consumer<? super T> visitor) {
    forEach(root, visitor);
  }

  private static <T> void forEach(@Nullable Node<T> node, Consumer<? super T> visitor) {
    if (node != null) {
      forEach(node.left, visitor);
      node.values.forEach(visitor);
      forEach(node.right, visitor);
    }
  }

  /// Visits all values whose range contains a key.
  void forEachAt(ByteString key, Consumer<? super T> visitor) {
    forEachAt(root, key, visitor);
  }

  private void forEachAt(@Nullable Node<T> node, ByteString key, Consumer<? super T> visitor) {
    if (node == null || (node.reach != null && !KeyRange.isLess(key, node.reach))) {
      return;
    }
    forEachAt(node.left, key, visitor);
    if (!KeyRange.isLess(key, node.span.from())) {
      if (node.span.contains(key)) {
        node.values.forEach(visitor);
      }
      forEachAt(node.right, key, visitor);
    }
  }
}
