package sampo.state.mvcc.index;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The history of a key with more than one revision, stored in arrays of numbers to save memory. It
/// is also a chunk of a [ChunkedHistory], and may then have only one.
///
/// A history shares its arrays with those that were made from it by [#append] and [#dropOldest].
/// Each uses only the slots from `from` up to `to`. So appending takes constant time on average,
/// even for a key that is written very often. The slots before `from` stay as they are.
final class PackedHistory implements LongHistory {

  /// The most revisions.
  static final int MAX_SIZE = 1024;

  /// The numbers of one revision.
  private static final int FIELDS = 5;

  private static final int MAIN_HIGH = 0;
  private static final int MAIN_LOW = 1;
  private static final int SUB = 2;
  private static final int BYTES = 3;

  /// The number of slots back to the revision that created the key, or one of the values below.
  private static final int AGE = 4;

  /// The age of a tombstone.
  private static final int TOMBSTONE = -1;

  /// The age of a revision whose key was created before the first slot.
  private static final int OLDER = -2;

  /// Fewer slots are not worth a copy, unless they are a large share of a history.
  private static final int MIN_STEP = 8;

  private static final int FIRST_CAPACITY = 3;
  private static final long[] NO_LEASES = {};

  /// This object, and the header of its array.
  private static final int OBJECT_BYTES = 64;

  private final int[] revisions;

  /// The lease of each revision; [#NO_LEASES] if the key never had one.
  private final long[] leases;

  private final int from;
  private final int to;

  /// The `create_revision` and the version of slot 0, for the revisions whose age is [#OLDER].
  private final long firstCreate;

  private final long firstVersion;

  /// The size of the rows of all revisions, in bytes.
  private final long weight;

  private PackedHistory(
      int[] revisions,
      long[] leases,
      int from,
      int to,
      long firstCreate,
      long firstVersion,
      long weight) {
    this.revisions = revisions;
    this.leases = leases;
    this.from = from;
    this.to = to;
    this.firstCreate = firstCreate;
    this.firstVersion = firstVersion;
    this.weight = weight;
  }

  static PackedHistory of(KeyRevision first, KeyRevision second) {
    return of(first, second, FIRST_CAPACITY);
  }

  /// @param capacity the number of revisions that are expected, at least 2
  static PackedHistory of(KeyRevision first, KeyRevision second, int capacity) {
    return beginWith(first, capacity).with(second);
  }

  private static PackedHistory beginWith(KeyRevision first, int capacity) {
    int[] revisions = new int[Math.min(capacity, MAX_SIZE) * FIELDS];
    return new PackedHistory(revisions, NO_LEASES, 0, 0, first.create(), first.version(), 0)
        .with(first);
  }

  /// The chunk after this one.
  ///
  /// @param size the number of revisions in all chunks so far
  PackedHistory nextChunk(KeyRevision next, int size) {
    if (next.version() > 1 && !next.follows(revisionAt(to - 1))) {
      throw contradiction(next);
    }
    return beginWith(next, step(size));
  }

  private static IllegalArgumentException contradiction(KeyRevision next) {
    return new IllegalArgumentException(next + " contradicts the revisions before it");
  }

  /// The number of slots by which a history grows or shrinks: an eighth, unless it is short. Keys
  /// that are written in turn all take their step at the same time.
  private static int step(int size) {
    return Math.min(size / 2 + 1, Math.max(MIN_STEP, size / 8));
  }

  private int field(int i, int field) {
    return revisions[i * FIELDS + field];
  }

  private long main(int i) {
    return (long) field(i, MAIN_HIGH) << 32 | Integer.toUnsignedLong(field(i, MAIN_LOW));
  }

  private boolean isTombstone(int i) {
    return field(i, AGE) == TOMBSTONE;
  }

  private long create(int i) {
    int age = field(i, AGE);
    return switch (age) {
      case TOMBSTONE -> 0;
      case OLDER -> firstCreate;
      default -> main(i - age);
    };
  }

  private long version(int i) {
    int age = field(i, AGE);
    return switch (age) {
      case TOMBSTONE -> 0;
      case OLDER -> firstVersion + i;
      default -> age + 1L;
    };
  }

  private int capacity() {
    return revisions.length / FIELDS;
  }

  @Override
  public @Nullable KeyRevision at(long revision) {
    int i = lastUpTo(revision);
    return i < from || isTombstone(i) ? null : revisionAt(i);
  }

  @Override
  public @Nullable KeyRevision newest() {
    return live() ? revisionAt(to - 1) : null;
  }

  @Override
  public boolean live() {
    return !isTombstone(to - 1);
  }

  @Override
  public long newestMain() {
    return main(to - 1);
  }

  @Override
  public int size() {
    return to - from;
  }

  @Override
  public long weight() {
    return weight;
  }

  long oldestMain() {
    return main(from);
  }

  @Override
  public long memory() {
    return OBJECT_BYTES
        + (long) Integer.BYTES * revisions.length
        + (long) Long.BYTES * leases.length;
  }

  @Override
  public KeyRevision get(int i) {
    return revisionAt(from + i);
  }

  private KeyRevision revisionAt(int i) {
    long lease = leases == NO_LEASES ? 0 : leases[i];
    return new KeyRevision(field(i, SUB), main(i), create(i), version(i), lease, field(i, BYTES));
  }

  /// The slot of the last revision that is not above a store revision; `from - 1` if there is none.
  private int lastUpTo(long revision) {
    if (newestMain() <= revision) {
      return to - 1;
    }
    int low = from;
    int high = to - 1;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (main(middle) <= revision) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low - 1;
  }

  @Override
  public LongHistory append(KeyRevision next) {
    return size() < MAX_SIZE ? with(next) : ChunkedHistory.of(this, next);
  }

  /// As [#append], for a history with fewer than [#MAX_SIZE] revisions.
  PackedHistory with(KeyRevision next) {
    if (to == capacity()) {
      return copy(Math.min(MAX_SIZE, size() + step(size()))).with(next);
    }
    int at = to * FIELDS;
    revisions[at + MAIN_HIGH] = (int) (next.main() >>> 32);
    revisions[at + MAIN_LOW] = (int) next.main();
    revisions[at + SUB] = next.sub();
    revisions[at + BYTES] = next.bytes();
    revisions[at + AGE] = ageOf(next);
    if (version(to) != next.version() || create(to) != next.create()) {
      throw contradiction(next);
    }
    long[] withLease = leases;
    if (withLease == NO_LEASES && next.lease() != 0) {
      withLease = new long[capacity()];
    }
    if (withLease != NO_LEASES) {
      withLease[to] = next.lease();
    }
    return new PackedHistory(
        revisions, withLease, from, to + 1, firstCreate, firstVersion, weight + next.bytes());
  }

  /// The age of a revision that is written to the slot `to`.
  private int ageOf(KeyRevision next) {
    if (next.isTombstone()) {
      return TOMBSTONE;
    }
    if (next.version() == 1) {
      return 0;
    }
    int before = to == 0 ? OLDER : field(to - 1, AGE);
    return before == OLDER ? OLDER : before + 1;
  }

  /// A copy of this history in new arrays.
  private PackedHistory copy(int capacity) {
    int[] copy = Arrays.copyOfRange(revisions, from * FIELDS, (from + capacity) * FIELDS);
    for (int i = 0; i < size() && field(from + i, AGE) > i; i++) {
      copy[i * FIELDS + AGE] = OLDER;
    }
    long[] leaseCopy =
        leases == NO_LEASES ? NO_LEASES : Arrays.copyOfRange(leases, from, from + capacity);
    return new PackedHistory(copy, leaseCopy, 0, size(), create(from), version(from), weight);
  }

  @Override
  public int dead(long compacted) {
    int i = lastUpTo(compacted);
    if (i < from) {
      return 0;
    }
    boolean isInvisible = isTombstone(i) && main(i) < compacted;
    return i - from + (isInvisible ? 1 : 0);
  }

  @Override
  public @Nullable KeyHistory dropOldest(int count) {
    int left = size() - count;
    if (left == 0) {
      return null;
    }
    return left == 1 ? revisionAt(to - 1) : withoutOldest(count);
  }

  /// As [#dropOldest], if at least one revision is left.
  PackedHistory withoutOldest(int count) {
    int left = size() - count;
    int rest = from + count;
    long weightLeft = weight;
    for (int i = from; i < rest; i++) {
      weightLeft -= field(i, BYTES);
    }
    var kept =
        new PackedHistory(revisions, leases, rest, to, firstCreate, firstVersion, weightLeft);
    boolean isSparse = left < capacity() / 2 || rest > Math.max(MIN_STEP, step(left));
    return isSparse ? kept.copy(left + Math.min(left / 4 + 1, MIN_STEP)) : kept;
  }
}
