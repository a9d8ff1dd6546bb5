package actors.snapshot;

import static actors.snapshot.FileTransfer.CHUNK_BYTES;

import actors.snapshot.SnapshotTransfer.Chunk;
import actors.snapshot.SnapshotTransfer.RequestChunk;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import sampo.util.DoublingBackoff;

/// The requests for chunks that have no response yet. Chunks are taken in the order of their
/// requests only; if one is lost, all are requested again. Times are in nanoseconds.
///
/// The window has the chunks that the link carries in two round trips. So it fills a fast or long
/// link, and entries of the log, which share the connection, wait little on a slow one.
///
/// The retry interval follows the time that a chunk takes, because copies of chunks that are only
/// slow would fill the link.
final class ChunkWindow {

  private static final int MIN_CHUNKS = 2;
  static final int MAX_CHUNKS = 24;

  /// The time that chunks may wait in addition, which keeps disks busy if round trips are short.
  private static final long QUEUE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private static final int MIN_RETRY_SECONDS = 3;

  /// More than a chunk takes at 128 kbit/s.
  static final int MAX_RETRY_SECONDS = 45;

  /// The retry interval, in the times of a whole chunk.
  private static final int RETRY_CHUNKS = 3;

  /// The time of a smaller chunk says little about the bandwidth.
  private static final int LEAST_SAMPLE_BYTES = CHUNK_BYTES / 16;

  /// @param position the number of chunks that were awaited with this one
  private record Awaited(RequestChunk request, int bytes, long since, int position) {}

  private final DoublingBackoff backoff;
  private final Deque<Awaited> awaited = new ArrayDeque<>();
  private int chunks = MIN_CHUNKS;

  /// The fastest response, which is usually that for the listing.
  private long roundTrip = Long.MAX_VALUE;

  private long retryInterval;

  /// The arrival of the last chunk, or the first request after it.
  private long silentSince;

  private long lastRetry;
  private boolean hasRetried;

  /// @param second the unit of the retry interval
  ChunkWindow(long second) {
    this.backoff = new DoublingBackoff(MIN_RETRY_SECONDS * second, MAX_RETRY_SECONDS * second);
    this.retryInterval = backoff.first();
  }

  boolean isFull() {
    return awaited.size() >= chunks;
  }

  boolean isEmpty() {
    return awaited.isEmpty();
  }

  /// @param bytes the size of the chunk
  void add(RequestChunk request, int bytes, long now) {
    if (awaited.isEmpty()) {
      silentSince = now;
    }
    awaited.add(new Awaited(request, bytes, now, awaited.size() + 1));
  }

  /// Ends the oldest request if the chunk is its response.
  ///
  /// @return whether it is
  boolean take(Chunk chunk, long now) {
    noteArrival(chunk.bytes().size(), now);
    Awaited first = awaited.peek();
    if (first == null
        || chunk.transferId() != first.request().transferId()
        || chunk.file() != first.request().file()
        || chunk.offset() != first.request().offset()
        || chunk.bytes().size() != first.bytes()) {
      return false;
    }
    awaited.remove();
    long nanos = Math.max(1, now - first.since());
    roundTrip = Math.min(roundTrip, nanos);
    long wanted = 1 + first.position() * (2 * roundTrip + QUEUE_NANOS) / nanos;
    chunks = Math.clamp(chunks + Long.signum(wanted - chunks), MIN_CHUNKS, MAX_CHUNKS);
    return true;
  }

  /// As in Karn's algorithm, the time across a retry is no sample.
  private void noteArrival(int bytes, long now) {
    if (!hasRetried) {
      long ofWholeChunk = (now - silentSince) / Math.max(bytes, LEAST_SAMPLE_BYTES) * CHUNK_BYTES;
      retryInterval = Math.clamp(RETRY_CHUNKS * ofWholeChunk, backoff.first(), backoff.limit());
    }
    hasRetried = false;
    silentSince = now;
  }

  /// The time for which chunks have been awaited, and none has arrived.
  long silence(long now) {
    return awaited.isEmpty() ? 0 : now - silentSince;
  }

  /// The requests that are to be sent again now; mostly none.
  List<RequestChunk> retries(long now) {
    if (awaited.isEmpty() || now - (hasRetried ? lastRetry : silentSince) < retryInterval) {
      return List.of();
    }
    hasRetried = true;
    lastRetry = now;
    retryInterval = backoff.after(retryInterval);
    return awaited.stream().map(Awaited::request).toList();
  }
}
