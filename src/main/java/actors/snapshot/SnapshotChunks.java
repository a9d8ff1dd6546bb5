package actors.snapshot;

import static actors.snapshot.SnapshotTransfer.PIECE_BYTES;
import static actors.snapshot.SnapshotTransfer.WINDOW;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;
import sampo.state.mvcc.BackupSource;

/// A backup of the store, cut into pieces of equal size. The last [SnapshotTransfer#WINDOW] pieces
/// are kept, because the receiver may request them again. The backup is closed as soon as it has
/// been read to its end.
final class SnapshotChunks implements AutoCloseable {

  private final BackupSource backup;

  /// The kept pieces, each at its number modulo the length.
  private final @Nullable ByteString[] kept = new @Nullable ByteString[WINDOW];

  private long end;

  /// The bytes of the backup that are read, but not all in a piece yet; null at its end.
  private byte @Nullable [] next = {};

  /// The number of those bytes that are in a piece.
  private int offset;

  SnapshotChunks(BackupSource backup) {
    this.backup = backup;
  }

  /// The number of pieces that the backup has been read up to.
  long end() {
    return end;
  }

  /// Whether the backup has been read to its end.
  boolean isAtEnd() {
    return next == null;
  }

  /// Whether the snapshot ends with a piece that has been read.
  boolean isLast(long number) {
    return next == null && number == end - 1;
  }

  /// The piece with this number, which is read from the backup if it is the next one; null if it is
  /// not kept any more or does not exist.
  @Nullable ByteString get(long number) {
    if (number == end && next != null) {
      kept[(int) (number % WINDOW)] = read(next);
      end++;
    }
    return number < end && number >= end - WINDOW ? kept[(int) (number % WINDOW)] : null;
  }

  private ByteString read(byte[] begun) {
    var piece = ByteString.newOutput(PIECE_BYTES);
    byte[] bytes = begun;
    while (bytes != null && piece.size() < PIECE_BYTES) {
      int length = Math.min(bytes.length - offset, PIECE_BYTES - piece.size());
      piece.write(bytes, offset, length);
      offset += length;
      if (offset == bytes.length) {
        bytes = backup.next();
        offset = 0;
      }
    }
    next = bytes;
    if (bytes == null) {
      backup.close();
    }
    return piece.toByteString();
  }

  @Override
  public void close() {
    if (next != null) {
      next = null;
      backup.close();
    }
  }
}
