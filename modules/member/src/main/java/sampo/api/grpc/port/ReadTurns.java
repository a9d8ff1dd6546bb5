package sampo.api.grpc.port;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.ChannelConfig;
import io.netty.util.UncheckedBooleanSupplier;
import java.util.function.LongSupplier;
import sampo.api.EventLoops;

/// Ends a connection's turn at its event loop after [EventLoops#TURN_NANOS]. Netty would read up to
/// a megabyte, which can be thousands of requests, before it looks at the next connection.
///
/// The requests of one read are all served, so the buffer shrinks while a read takes longer than a
/// turn. The unread bytes stay in the socket, and the connection continues in the next round.
public final class ReadTurns extends AdaptiveRecvByteBufAllocator {

  private static final int MIN_BYTES = 4 << 10;
  private static final int MAX_READS = 16;

  private final LongSupplier nanoTime;

  public ReadTurns(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    maxMessagesPerRead(MAX_READS);
  }

  @Override
  public ExtendedHandle newHandle() {
    return new Turn((ExtendedHandle) super.newHandle());
  }

  private final class Turn extends DelegatingHandle implements ExtendedHandle {
    private final ExtendedHandle adaptive;
    private int maxBytes = MIN_BYTES;
    private long turnBegan;
    private long readBegan;

    Turn(ExtendedHandle adaptive) {
      super(adaptive);
      this.adaptive = adaptive;
    }

    @Override
    public void reset(ChannelConfig config) {
      super.reset(config);
      turnBegan = nanoTime.getAsLong();
      readBegan = turnBegan;
    }

    @Override
    public int guess() {
      return Math.min(maxBytes, super.guess());
    }

    @Override
    public ByteBuf allocate(ByteBufAllocator allocator) {
      return allocator.ioBuffer(guess());
    }

    @Override
    public boolean continueReading() {
      return hasTime() && super.continueReading();
    }

    @Override
    public boolean continueReading(UncheckedBooleanSupplier maybeMore) {
      return hasTime() && adaptive.continueReading(maybeMore);
    }

    /// Called after the requests of a read have been served.
    private boolean hasTime() {
      if (lastBytesRead() < maxBytes / 2) {
        return true;
      }
      long now = nanoTime.getAsLong();
      if (now - readBegan > EventLoops.TURN_NANOS) {
        maxBytes = Math.max(MIN_BYTES, maxBytes / 2);
      } else if (now - readBegan < EventLoops.TURN_NANOS / 2) {
        maxBytes = Math.min(DEFAULT_MAXIMUM, maxBytes * 2);
      }
      readBegan = now;
      return now - turnBegan < EventLoops.TURN_NANOS;
    }
  }
}
