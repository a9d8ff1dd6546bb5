package actors.snapshot;

import actors.snapshot.SnapshotTransfer.Chunk;
import actors.snapshot.SnapshotTransfer.RequestChunk;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// The requests for chunks that have no response yet. Chunks are taken in the order of their
/// requests only; if one is lost, all are requested again.
///
/// The window grows until chunks wait somewhere. So it fills a fast or long link, and the messages
/// of Raft, which share the connection, wait little on a slow one.
final class ChunkWindow {

  private static final int MIN_CHUNKS = 2;
  static final int MAX_CHUNKS = 24;

  /// The window shrinks if a response takes this much longer than the fastest one.
  private static final long MAX_QUEUE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private record Awaited(RequestChunk request, int bytes, long since) {}

  private final Deque<Awaited> awaited = new ArrayDeque<>();
  private int chunks = MIN_CHUNKS;
  private long fastestNanos = Long.MAX_VALUE;

  boolean isFull() {
    return awaited.size() >= chunks;
  }

  boolean isEmpty() {
    return awaited.isEmpty();
  }

  /// @param bytes the size of the chunk
  void add(RequestChunk request, int bytes, long now) {
    awaited.add(new Awaited(request, bytes, now));
  }

  /// Ends the oldest request if the chunk is its response.
  ///
  /// @return whether it is
  boolean take(Chunk chunk, long now) {
    Awaited first = awaited.peek();
    if (first == null
        || chunk.transferId() != first.request().transferId()
        || chunk.file() != first.request().file()
        || chunk.offset() != first.request().offset()
        || chunk.bytes().size() != first.bytes()) {
      return false;
    }
    awaited.remove();
    long nanos = now - first.since();
    fastestNanos = Math.min(fastestNanos, nanos);
    int change = nanos - fastestNanos > MAX_QUEUE_NANOS ? -1 : 1;
    chunks = Math.clamp(chunks + change, MIN_CHUNKS, MAX_CHUNKS);
    return true;
  }

  List<RequestChunk> requests() {
    return awaited.stream().map(Awaited::request).toList();
  }
}
