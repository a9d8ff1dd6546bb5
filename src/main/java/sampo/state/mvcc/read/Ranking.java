package sampo.state.mvcc.read;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.state.mvcc.index.KeyCursor;
import sampo.state.mvcc.read.KeyWalk.Hit;

/// The first hits of a range in the sort order of a request. It holds no more hits than the
/// response has. Hits that compare as equal stay in key order.
final class Ranking {

  /// Mutable, so that a pass over many keys with a small limit creates few objects.
  private static final class Entry {
    final KeyCursor key = new KeyCursor();
    long position;

    /// The version or revision by which the request sorts; otherwise 0.
    long number;

    /// Empty unless the request sorts by value.
    ByteString value = ByteString.EMPTY;
  }

  private final long limit;
  private final RangeRequest.SortTarget target;

  /// 1 for ascending, -1 for descending, and 0 for an unknown order.
  private final int direction;

  private final PriorityQueue<Entry> lastFirst;

  /// The entry for the next hit; it is not in the queue.
  private Entry spare = new Entry();

  Ranking(RangeRequest request, long limit) {
    this.limit = limit;
    this.target = request.getSortTarget();
    this.direction =
        switch (request.getSortOrder()) {
          case NONE, ASCEND -> 1;
          case DESCEND -> -1;
          case UNRECOGNIZED -> 0;
        };
    this.lastFirst = new PriorityQueue<>((one, other) -> -order(one, other));
  }

  private int order(Entry one, Entry other) {
    int ascending =
        target == RangeRequest.SortTarget.VALUE
            ? compare(one.value, other.value)
            : Long.compare(one.number, other.number);
    int order = direction * ascending;
    return order != 0 ? order : Long.compare(one.position, other.position);
  }

  /// Compares unsigned bytes. Values often share a long prefix, which `mismatch` skips quickly.
  private static int compare(ByteString one, ByteString other) {
    if (!one.isEmpty() && !other.isEmpty() && one.byteAt(0) != other.byteAt(0)) {
      return Byte.compareUnsigned(one.byteAt(0), other.byteAt(0));
    }
    ByteBuffer left = one.asReadOnlyByteBuffer().slice();
    ByteBuffer right = other.asReadOnlyByteBuffer().slice();
    int at = left.mismatch(right);
    return at < 0 || at == one.size() || at == other.size()
        ? Integer.compare(one.size(), other.size())
        : Byte.compareUnsigned(left.get(at), right.get(at));
  }

  /// The index of the cursor must not change until the hit is removed.
  void add(KeyCursor at, long position, ByteString value) {
    var entry = spare;
    entry.key.copy(at);
    entry.position = position;
    entry.value = value;
    entry.number =
        switch (target) {
          case VERSION -> at.version();
          case CREATE -> at.create();
          case MOD -> at.main();
          case KEY, VALUE, UNRECOGNIZED -> 0;
        };
    if (lastFirst.size() < limit) {
      spare = new Entry();
      lastFirst.add(entry);
    } else if (order(entry, lastFirst.element()) < 0) {
      spare = lastFirst.remove();
      lastFirst.add(entry);
    }
  }

  /// Removes the last hit in the sort order; null if none is left.
  @Nullable Hit pollLast() {
    var last = lastFirst.poll();
    return last == null ? null : Hit.of(last.key, last.position);
  }
}
