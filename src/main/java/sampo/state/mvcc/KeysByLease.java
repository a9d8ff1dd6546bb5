package sampo.state.mvcc;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import sampo.etcd.KeyRange;
import sampo.state.mvcc.index.IndexEdit;
import sampo.state.mvcc.index.IndexNode;
import sampo.state.mvcc.index.KeyRevision;

/// The keys of all leases, as a second index in which each key follows the id of its lease. So
/// neither a key nor a lease has an object here, and memory grows and shrinks leaf by leaf.
/// Thread-safe.
public final class KeysByLease {

  /// The bytes that a key counts towards the limit of the index, beside its own. Most are a reserve
  /// for the end of its lease.
  private static final int KEY_BYTES = 80;

  /// The history of each entry, which only has to exist.
  private static final KeyRevision PRESENT = new KeyRevision(0, 1, 1, 1, 0);

  /// The number of keys that an iterator reads at a time.
  private static final int PAGE = 16;

  private final IndexEdit entries = new IndexEdit(IndexNode.empty());
  private volatile long memory;

  /// The bytes that a key counts for having a lease.
  public static long memoryOf(int keyLength) {
    return (long) KEY_BYTES + keyLength;
  }

  /// The sum of [#memoryOf] of all keys.
  public long memory() {
    return memory;
  }

  /// The bytes that objects take now.
  public synchronized long retainedMemory() {
    return entries.root().retainedMemory();
  }

  public synchronized void add(long lease, ByteString key) {
    byte[] entry = entry(lease, key);
    if (entries.get(entry) == null) {
      entries.put(entry, PRESENT);
      memory += memoryOf(key.size());
    }
  }

  public synchronized void remove(long lease, ByteString key) {
    byte[] entry = entry(lease, key);
    if (entries.get(entry) != null) {
      entries.set(entry, null);
      memory -= memoryOf(key.size());
    }
  }

  /// The number of keys of a lease.
  public synchronized int count(long lease) {
    return (int) entries.root().count(entry(lease, ByteString.EMPTY), end(lease), PRESENT.main());
  }

  /// The first key of a lease that is not below `from`; null if there is none.
  public synchronized @Nullable ByteString ceiling(long lease, ByteString from) {
    List<ByteString> found = read(entries.root(), lease, from, 1);
    return found.isEmpty() ? null : found.getFirst();
  }

  /// The keys that a lease has now, in key order. Each is created when it is read.
  public synchronized Set<ByteString> of(long lease) {
    IndexNode root = entries.freeze();
    int size = count(lease);
    return new AbstractSet<>() {
      @Override
      public int size() {
        return size;
      }

      @Override
      public Iterator<ByteString> iterator() {
        return Stream.iterate(
                read(root, lease, ByteString.EMPTY, PAGE),
                page -> !page.isEmpty(),
                page -> read(root, lease, page.getLast().concat(KeyRange.ZERO_BYTE), PAGE))
            .flatMap(List::stream)
            .iterator();
      }
    };
  }

  private static List<ByteString> read(IndexNode root, long lease, ByteString from, int max) {
    List<ByteString> keys = new ArrayList<>();
    root.ascend(
        entry(lease, from),
        end(lease),
        PRESENT.main(),
        (entry, _) -> {
          keys.add(ByteString.copyFrom(entry, Long.BYTES, entry.length - Long.BYTES));
          return keys.size() < max;
        });
    return keys;
  }

  private static byte[] entry(long lease, ByteString key) {
    var entry = ByteBuffer.allocate(Long.BYTES + key.size()).putLong(lease);
    key.copyTo(entry);
    return entry.array();
  }

  /// The bound after the entries of a lease. As bytes, -1 is the highest id.
  private static byte @Nullable [] end(long lease) {
    return lease == -1 ? null : entry(lease + 1, ByteString.EMPTY);
  }
}
