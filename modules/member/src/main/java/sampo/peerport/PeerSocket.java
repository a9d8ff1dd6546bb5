package sampo.peerport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.SimpleChannelInboundHandler;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.function.IntSupplier;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.io.Tcp;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/// The last handler of a connection. It passes bytes between the channel and a stream of remoting,
/// by the messages of Pekko's TCP in pull mode.
///
/// Invariants:
/// - The stream gets one `Received` for each `ResumeReading`. While it asks for none, the socket is
///   read only up to [#READ_AHEAD], or up to [#MAX_READ_AHEAD] if its limits allow that.
/// - A write is acknowledged once the operating system has all of its bytes.
/// - The stream learns of the peer's close after the last byte, and of a failure at once.
///
/// All methods run on the event loop of the channel.
final class PeerSocket extends SimpleChannelInboundHandler<ByteBuf> {

  private static final int READ_AHEAD = 64 << 10;

  /// Remoting parses a frame again for each `Received`, and copies it after every sixteenth.
  private static final int MAX_READ_AHEAD = 512 << 10;

  private static final int LARGE_FRAME = 16 << 10;

  private final Channel channel;
  private final IntSupplier allowedBytes;
  private @Nullable ActorRef stream;
  private ByteString unread = ByteString.emptyByteString();
  private boolean isAsked;

  /// The way in which the connection has ended; null while it is open.
  private Tcp.@Nullable ConnectionClosed end;

  private boolean isEndTold;

  /// @param allowedBytes the memory that this connection may take at the moment
  PeerSocket(Channel channel, IntSupplier allowedBytes) {
    this.channel = channel;
    this.allowedBytes = allowedBytes;
  }

  /// Resets a connection, whatever waits to be sent. Thread-safe.
  static void abort(Channel channel) {
    channel
        .eventLoop()
        .execute(() -> {
          if (channel.isOpen()) {
            channel.config().setOption(ChannelOption.SO_LINGER, 0);
            // From the first handler on, so that TLS does not wait to send its last message.
            var _ = channel.pipeline().firstContext().close();
          }
        });
  }

  void register(ActorRef reader) {
    stream = reader;
    deliver();
  }

  void resumeReading() {
    isAsked = true;
    deliver();
  }

  void write(Tcp.Write write, ActorRef writer) {
    var _ =
        channel
            .writeAndFlush(wrap(write.data()))
            .addListener(written ->
                writer.tell(
                    written.isSuccess() ? write.ack() : failure(written.cause()),
                    ActorRef.noSender()));
  }

  /// Remoting writes one or more frames, each as two arrays: its length and its content. Joining
  /// them would copy a large content once more.
  private static ByteBuf wrap(ByteString frames) {
    if (frames.length() < LARGE_FRAME) {
      return Unpooled.wrappedBuffer(frames.toArrayUnsafe());
    }
    var arrays = new ArrayList<ByteBuffer>();
    frames.getByteBuffers().forEach(arrays::add);
    return Unpooled.wrappedBuffer(arrays.toArray(ByteBuffer[]::new));
  }

  /// Closes both directions, also for a `ConfirmedClose`: remoting uses only one of them, and must
  /// not wait for a peer that hangs.
  void close(Tcp.CloseCommand command) {
    if (command instanceof Tcp.Abort$) {
      abort(channel);
    } else {
      var _ = channel.close();
    }
    isEndTold = true;
    unread = ByteString.emptyByteString();
    var _ = channel.closeFuture().addListener(_ -> tell(command.event()));
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
    if (end == null) {
      unread = unread.concat(ByteString.fromArrayUnsafe(ByteBufUtil.getBytes(bytes)));
      deliver();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    if (end == null) {
      end = Tcp.PeerClosed$.MODULE$;
      deliver();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (end == null) {
      end = failure(cause);
      unread = ByteString.emptyByteString();
      deliver();
    }
    var _ = context.close();
  }

  private static Tcp.ErrorClosed failure(Throwable cause) {
    return new Tcp.ErrorClosed(cause.toString());
  }

  private void deliver() {
    if (isAsked && !unread.isEmpty()) {
      tell(new Tcp.Received(unread));
      isAsked = false;
      unread = ByteString.emptyByteString();
    }
    if (end != null && stream != null && unread.isEmpty() && !isEndTold) {
      isEndTold = true;
      tell(end);
    }
    int ahead = Math.clamp(allowedBytes.getAsInt(), READ_AHEAD, MAX_READ_AHEAD);
    channel.config().setAutoRead(unread.length() < ahead);
  }

  private void tell(Tcp.Event event) {
    if (stream != null) {
      stream.tell(event, ActorRef.noSender());
    }
  }
}
