package sampo.api.grpc.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;
import sampo.api.EventLoops;

/// A connection whose socket always has bytes, in virtual time.
final class ReadTurnsTest {

  private long now;
  private final RecvByteBufAllocator.ExtendedHandle reads = new ReadTurns(() -> now).newHandle();

  /// Reads as Netty does, and returns the bytes of one turn.
  private long turn(double nanosPerByte) {
    long bytes = 0;
    reads.reset(new EmbeddedChannel().config());
    do {
      int read = reads.guess();
      reads.attemptedBytesRead(read);
      reads.lastBytesRead(read);
      reads.incMessagesRead(1);
      bytes += read;
      now += (long) (read * nanosPerByte);
    } while (reads.continueReading());
    reads.readComplete();
    return bytes;
  }

  @Test
  void largeValuesAreReadInLargeBuffersAndManySmallRequestsInShortTurns() {
    turn(0.5);
    assertThat(turn(0.5)).isEqualTo(1 << 20);
    for (int i = 0; i < 4; i++) {
      turn(100);
    }
    assertThat(100 * turn(100)).isLessThan(2 * EventLoops.TURN_NANOS);
  }
}
