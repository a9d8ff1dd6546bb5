package sampo.backup.bolt;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/// Reads the rows of a bucket in key order. It checks what `bbolt check` does: each page is reached
/// once, and keys ascend and belong into their pages. So it ends on any file.
public final class BoltCursor {

  /// The greatest depth of a tree. Each level has at least twice the pages of the one above.
  private static final int MAX_DEPTH = 40;

  private static final byte[] NONE = {};

  private final BoltFile file;
  private final boolean ofBuckets;
  private final Deque<Position> path = new ArrayDeque<>();
  private final BitSet reached = new BitSet();
  private byte[] key = NONE;
  private byte[] value = NONE;
  private long valueOffset;

  /// A page on the way to the current row.
  private static final class Position {
    final Page page;

    /// The keys of the page are below this one; null if there is no bound.
    final byte @Nullable [] end;

    int next;

    Position(Page page, byte @Nullable [] end) {
      this.page = page;
      this.end = end;
    }
  }

  /// @param top the top page of the tree; null if there is none
  /// @param ofBuckets whether the values are buckets
  BoltCursor(BoltFile file, @Nullable Page top, boolean ofBuckets) throws IOException {
    this.file = file;
    this.ofBuckets = ofBuckets;
    if (top != null) {
      enter(top, null);
    }
  }

  /// Moves to the next row, at first to the first one.
  ///
  /// @return false if there is none
  /// @throws BoltException if the file is damaged
  public boolean next() throws IOException {
    value = NONE; // it may be as large as the next page
    try {
      while (!path.isEmpty()) {
        Position at = path.element();
        if (at.next == at.page.count()) {
          path.pop();
        } else if (at.page.isBranch()) {
          descend(at);
        } else {
          read(at);
          return true;
        }
      }
      return false;
    } catch (Page.Damage damage) {
      throw damage.report();
    }
  }

  private void descend(Position at) throws IOException {
    int i = at.next++;
    Page child = file.page(at.page.child(i));
    if (child.count() == 0) {
      throw new BoltException(child.offset(), "an empty page below a branch page");
    }
    if (Arrays.compareUnsigned(child.key(0), at.page.key(i)) < 0) {
      throw at.page.damaged(i, "a page begins with a lower key than its branch page says");
    }
    enter(child, at.next < at.page.count() ? at.page.key(at.next) : at.end);
  }

  private void enter(Page page, byte @Nullable [] end) throws IOException {
    int first = (int) file.pageAt(page);
    int after = first + file.span(page);
    int known = reached.nextSetBit(first);
    if (known >= 0 && known < after) {
      throw new BoltException(page.offset(), "page %d is in its tree twice".formatted(known));
    }
    if (path.size() == MAX_DEPTH) {
      throw new BoltException(
          page.offset(), "a tree with more than %d levels".formatted(MAX_DEPTH));
    }
    reached.set(first, after);
    path.push(new Position(page, end));
  }

  private void read(Position at) throws IOException {
    int i = at.next++;
    byte[] found = at.page.key(i);
    if (Arrays.compareUnsigned(found, key) <= 0) {
      throw at.page.damaged(i, "keys are not in their order");
    }
    if (at.end != null && Arrays.compareUnsigned(found, at.end) >= 0) {
      throw at.page.damaged(i, "a key belongs into a later page");
    }
    if (at.page.isBucket(i) != ofBuckets) {
      throw at.page.damaged(i, ofBuckets ? "a row outside of buckets" : "a bucket within another");
    }
    key = found;
    value = at.page.value(i);
    valueOffset = at.page.valueOffset(i);
  }

  /// The key of the current row. The caller must not modify it.
  public byte[] key() {
    return key;
  }

  /// The value of the current row.
  public byte[] value() {
    return value;
  }

  /// The position of the value in the file.
  long valueOffset() {
    return valueOffset;
  }

  /// The exception to raise if the current row cannot be what was written.
  public BoltException damaged(String what) {
    return new BoltException(valueOffset, what);
  }
}
