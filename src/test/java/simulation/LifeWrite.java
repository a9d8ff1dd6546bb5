package simulation;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/// A write with all that a store has applied before it. These form a tree, in which each path is a
/// history. The members know nothing of it.
final class LifeWrite {

  /// The root: an empty store.
  static final LifeWrite NONE = new LifeWrite(null, 0);

  final LifeWrite parent;
  final int depth;

  /// The [Life#nextNumber] of its request, which its value names.
  final long number;

  /// Whether a response has told the client of it.
  boolean isAcknowledged;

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

  /// The last write that the histories of both have.
  LifeWrite lastCommon(LifeWrite other) {
    var one = this;
    var two = other;
    while (one != two) {
      if (one.depth > two.depth) {
        one = one.parent;
      } else {
        two = two.parent;
      }
    }
    return one;
  }

  /// The value of the write with a number.
  static ByteString value(long number) {
    return ByteString.copyFromUtf8(Long.toString(number));
  }

  boolean sharesHistory(LifeWrite other) {
    return contains(other) || other.contains(this);
  }

  @Override
  public String toString() {
    return "w" + number;
  }
}
