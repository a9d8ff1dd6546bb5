package actors.snapshot;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The pieces of a snapshot as a stream. One thread adds them, another one reads; reading blocks
/// until there is a piece.
///
/// The stream does not bound the number of waiting pieces. The thread that adds them does, because
/// it learns of each piece that has been read.
final class ChunkStream extends InputStream {

  private final Runnable pieceRead;
  private final Deque<ByteString> waiting = new ArrayDeque<>();

  /// The number of bytes of the first waiting piece that have been read.
  private int offset;

  private boolean complete;
  private @Nullable String failure;

  /// @param pieceRead called by the reading thread after the last byte of each piece
  ChunkStream(Runnable pieceRead) {
    this.pieceRead = pieceRead;
  }

  /// @param last whether the stream ends after this piece
  synchronized void add(ByteString piece, boolean last) {
    waiting.add(piece);
    complete = last;
    notifyAll();
  }

  /// Lets all further reads fail. After the first call, others have no effect.
  synchronized void abort(String reason) {
    if (failure == null) {
      failure = reason;
      waiting.clear();
      notifyAll();
    }
  }

  synchronized boolean isAborted() {
    return failure != null;
  }

  @Override
  public int read() throws IOException {
    var one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }

  /// @throws IOException if the transfer was aborted; the message is its reason
  @Override
  public synchronized int read(byte[] into, int from, int length) throws IOException {
    Objects.checkFromIndexSize(from, length, into.length);
    if (length == 0) {
      return 0;
    }
    ByteString piece = first();
    if (piece == null) {
      return -1;
    }
    int count = Math.min(length, piece.size() - offset);
    piece.substring(offset, offset + count).copyTo(into, from);
    offset += count;
    if (offset == piece.size()) {
      waiting.remove();
      offset = 0;
      pieceRead.run();
    }
    return count;
  }

  /// Waits for the next piece with bytes. Null at the end of the stream.
  private @Nullable ByteString first() throws IOException {
    while (failure == null && waiting.isEmpty() && !complete) {
      try {
        wait();
      } catch (InterruptedException stopping) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("the member stops");
      }
    }
    if (failure != null) {
      throw new IOException(failure);
    }
    return waiting.peek();
  }
}
