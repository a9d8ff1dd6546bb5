package sampo.backup.undo;

import com.google.common.hash.Hashing;
import com.google.common.primitives.ImmutableLongArray;
import com.google.protobuf.ByteString;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import sampo.etcd.KeyRange;
import sampo.etcd.mvccpb.Event;

/// Learns from events which keys some [Revisions] have written, and which of those were written
/// later. It receives all events from the first of the revisions on, in order, before it is asked.
///
/// It keeps a hash of 64 bits and a flag for each write of the revisions, and nothing for later
/// events. Equal hashes can only make a key count as written later, which an undo does not touch by
/// default.
public final class WrittenKeys implements Consumer<Event> {

  private final Revisions revisions;
  private final ImmutableLongArray.Builder collected = ImmutableLongArray.builder();

  /// The sorted hashes, once the events of the revisions are complete.
  private long @Nullable [] hashes;

  private boolean[] isWrittenLater = {};
  private ByteString lowest = ByteString.EMPTY;
  private ByteString highest = ByteString.EMPTY;

  public WrittenKeys(Revisions revisions) {
    this.revisions = revisions;
  }

  @Override
  public void accept(Event event) {
    ByteString key = event.getKv().getKey();
    if (event.getKv().getModRevision() <= revisions.last()) {
      collected.add(hash(key));
      lowest = lowest.isEmpty() || KeyRange.isLess(key, lowest) ? key : lowest;
      highest = KeyRange.isLess(highest, key) ? key : highest;
    } else {
      int position = positionOf(key);
      if (position >= 0) {
        isWrittenLater[position] = true;
      }
    }
  }

  /// The smallest range with all keys of the revisions; null if they have none.
  public @Nullable KeyRange range() {
    return lowest.isEmpty() ? null : KeyRange.of(lowest, highest.concat(KeyRange.ZERO_BYTE));
  }

  public Revisions.Writes of(ByteString key) {
    int position = positionOf(key);
    if (position < 0) {
      return Revisions.Writes.NOT_BY_THEM;
    }
    return isWrittenLater[position] ? Revisions.Writes.ALSO_LATER : Revisions.Writes.ONLY_BY_THEM;
  }

  private int positionOf(ByteString key) {
    if (hashes == null) {
      hashes = collected.build().toArray();
      Arrays.sort(hashes);
      isWrittenLater = new boolean[hashes.length];
    }
    return Arrays.binarySearch(hashes, hash(key));
  }

  private static long hash(ByteString key) {
    return Hashing.sipHash24().hashBytes(key.asReadOnlyByteBuffer()).asLong();
  }
}
