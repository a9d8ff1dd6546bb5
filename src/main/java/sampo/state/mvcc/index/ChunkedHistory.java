package sampo.state.mvcc.index;

import static sampo.state.mvcc.index.PackedHistory.MAX_SIZE;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The history of a key with more revisions than a [PackedHistory] holds, as a sequence of those.
/// However long it is, a write allocates at most one chunk and the references to the others, and a
/// compaction frees each chunk that it has passed.
final class ChunkedHistory implements LongHistory {

  /// This object, and the header of its array.
  private static final int OBJECT_BYTES = 56;

  /// The chunks before the last one: at least one, and all but the first are full. Never modified.
  private final PackedHistory[] older;

  private final long olderWeight;
  private final long olderMemory;
  private final PackedHistory last;

  private ChunkedHistory(
      PackedHistory[] older, long olderWeight, long olderMemory, PackedHistory last) {
    this.older = older;
    this.olderWeight = olderWeight;
    this.olderMemory = olderMemory;
    this.last = last;
  }

  static ChunkedHistory of(PackedHistory full, KeyRevision next) {
    return new ChunkedHistory(
        new PackedHistory[] {full}, full.weight(), full.memory(), full.nextChunk(next, MAX_SIZE));
  }

  private PackedHistory chunk(int number) {
    return number == older.length ? last : older[number];
  }

  /// The number of revisions before a chunk.
  private int start(int number) {
    return number == 0 ? 0 : older[0].size() + (number - 1) * MAX_SIZE;
  }

  /// The chunk with the revision number `i`.
  private int chunkOf(int i) {
    return Math.floorDiv(i - older[0].size(), MAX_SIZE) + 1;
  }

  /// The last chunk that begins at or before a store revision, or else the first one.
  private int chunkAt(long revision) {
    if (last.oldestMain() <= revision) {
      return older.length;
    }
    int low = 0;
    int high = older.length - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (older[middle].oldestMain() <= revision) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  @Override
  public @Nullable KeyRevision at(long revision) {
    return chunk(chunkAt(revision)).at(revision);
  }

  @Override
  public @Nullable KeyRevision newest() {
    return last.newest();
  }

  @Override
  public long newestMain() {
    return last.newestMain();
  }

  @Override
  public int size() {
    return start(older.length) + last.size();
  }

  @Override
  public long weight() {
    return olderWeight + last.weight();
  }

  @Override
  public long memory() {
    return OBJECT_BYTES + (long) Integer.BYTES * older.length + olderMemory + last.memory();
  }

  @Override
  public KeyRevision get(int i) {
    int number = chunkOf(i);
    return chunk(number).get(i - start(number));
  }

  @Override
  public ChunkedHistory append(KeyRevision next) {
    if (last.size() < MAX_SIZE) {
      return new ChunkedHistory(older, olderWeight, olderMemory, last.with(next));
    }
    PackedHistory[] all = Arrays.copyOf(older, older.length + 1);
    all[older.length] = last;
    return new ChunkedHistory(
        all, weight(), olderMemory + last.memory(), last.nextChunk(next, size()));
  }

  @Override
  public int dead(long compacted) {
    int number = chunkAt(compacted);
    return start(number) + chunk(number).dead(compacted);
  }

  @Override
  public @Nullable KeyHistory dropOldest(int count) {
    int first = chunkOf(count);
    if (first >= older.length) {
      return last.dropOldest(count - start(older.length));
    }
    PackedHistory[] kept = Arrays.copyOfRange(older, first, older.length);
    kept[0] = kept[0].withoutOldest(count - start(first));
    long weight = olderWeight + kept[0].weight();
    long memory = olderMemory + kept[0].memory();
    for (int i = 0; i <= first; i++) {
      weight -= older[i].weight();
      memory -= older[i].memory();
    }
    return new ChunkedHistory(kept, weight, memory, last);
  }
}
