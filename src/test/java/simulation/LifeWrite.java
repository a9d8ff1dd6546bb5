package simulation;

import org.jspecify.annotations.Nullable;

/// A write with all that a store has applied before it. These form a tree, in which each path is a
/// history. The members know nothing of it.
final class LifeWrite {

  /// The root: an empty store.
  static final LifeWrite NONE = new LifeWrite(null, 0);

  final LifeWrite parent;
  final int depth;

  /// The [Life#nextNumber] of its request, which is also its key.
  final long number;

  /// The revision that the client was told; 0 if it has got no response.
  long acknowledgedAs;

  LifeWrite(@Nullable LifeWrite parent, long number) {
    this.parent = parent == null ? this : parent;
    this.depth = parent == null ? 0 : parent.depth + 1;
    this.number = number;
  }

  boolean contains(LifeWrite other) {
    var each = this;
    while (each.depth > other.depth) {
      each = each.parent;
    }
    return each == other;
  }

  boolean sharesHistory(LifeWrite other) {
    return contains(other) || other.contains(this);
  }

  @Override
  public String toString() {
    return "w" + number;
  }
}
