package actors.snapshot;

import static actors.snapshot.FileTransfer.CHUNK_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import actors.snapshot.SnapshotTransfer.Chunk;
import actors.snapshot.SnapshotTransfer.RequestChunk;
import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sampo.raft.MemberId;

/// The window on a link with a round trip and a bandwidth, in virtual time.
final class ChunkWindowTest {

  private static final long MILLISECOND = 1_000_000;
  private static final long SECOND = 1000 * MILLISECOND;
  private static final MemberId MEMBER = new MemberId(1);
  private static final ByteString WHOLE = ByteString.copyFrom(new byte[CHUNK_BYTES]);
  private static final int CHUNKS = 400;

  private record Arrival(long at, Chunk chunk) {}

  private final ChunkWindow window = new ChunkWindow(SECOND);
  private final Queue<Arrival> inFlight = new ArrayDeque<>();
  private long now;
  private long busyUntil;
  private long roundTrip;
  private long chunkTime;

  @ParameterizedTest
  @CsvSource({"1, 1000000", "30, 100000", "100, 100000", "100, 500000", "30, 1000", "600, 128"})
  void fillsTheLinkWithChunksThatAreNeeded(int roundTripMillis, int kilobits) {
    roundTrip = roundTripMillis * MILLISECOND;
    chunkTime = CHUNK_BYTES * 8L * MILLISECOND / kilobits;
    window.add(new RequestChunk(MEMBER, 1, 0, 0), 1, now);
    now += roundTrip;
    assertThat(window.take(new Chunk(MEMBER, 1, 0, 0, WHOLE.substring(0, 1)), now)).isTrue();
    long longestQueue = 0;

    for (int requested = 0; requested < CHUNKS || !window.isEmpty(); step()) {
      for (; requested < CHUNKS && !window.isFull(); requested++) {
        var request = new RequestChunk(MEMBER, 1, 1, requested);
        window.add(request, CHUNK_BYTES, now);
        send(request);
      }
      longestQueue = requested < CHUNKS / 2 ? 0 : Math.max(longestQueue, busyUntil - now);
    }

    assertThat(now).isLessThan(CHUNKS * chunkTime * 11 / 10 + 5 * roundTrip);
    assertThat(longestQueue).isLessThan(2 * roundTrip + 3 * chunkTime + 20 * MILLISECOND);
  }

  private void send(RequestChunk request) {
    busyUntil = Math.max(busyUntil, now + roundTrip / 2) + chunkTime;
    var chunk = new Chunk(MEMBER, 1, request.file(), request.offset(), WHOLE);
    inFlight.add(new Arrival(busyUntil + roundTrip / 2, chunk));
  }

  private void step() {
    now = Math.min(now + SECOND, inFlight.element().at());
    if (inFlight.element().at() == now) {
      var _ = window.take(inFlight.remove().chunk(), now);
    }
    window.retries(now).forEach(this::send);
  }

  @Test
  void retriesALostRequestWithGrowingIntervals() {
    var request = new RequestChunk(MEMBER, 1, 1, 0);
    window.add(request, CHUNK_BYTES, 0);
    var seconds = new ArrayDeque<Integer>();
    for (int second = 0; second < 60; second++) {
      if (window.retries(second * SECOND).contains(request)) {
        seconds.add(second);
      }
    }
    assertThat(seconds).containsExactly(3, 9, 21, 45);
  }

  /// Chunks are appended to their file, so any other one would corrupt it.
  @Test
  void takesOnlyTheWholeChunkThatIsNextAndOnlyOnce() {
    window.add(new RequestChunk(MEMBER, 1, 2, 3), CHUNK_BYTES, now);
    var next = new Chunk(MEMBER, 1, 2, 3, WHOLE);

    assertThat(window.take(new Chunk(MEMBER, 9, 2, 3, WHOLE), now)).isFalse();
    assertThat(window.take(new Chunk(MEMBER, 1, 9, 3, WHOLE), now)).isFalse();
    assertThat(window.take(new Chunk(MEMBER, 1, 2, 9, WHOLE), now)).isFalse();
    assertThat(window.take(new Chunk(MEMBER, 1, 2, 3, WHOLE.substring(1)), now)).isFalse();
    assertThat(window.take(next, now)).isTrue();
    assertThat(window.take(next, now)).isFalse();
  }
}
