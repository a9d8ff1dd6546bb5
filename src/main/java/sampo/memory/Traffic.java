package sampo.memory;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.epoll.EpollSocketChannel;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/// Counts the bytes of a connection, next to its socket. Only its event loop uses an instance,
/// except for [#written].
final class Traffic extends ChannelDuplexHandler {

  private final Channel connection;
  private final AtomicLong written = new AtomicLong();
  private long read;

  private Traffic(Channel connection) {
    this.connection = connection;
  }

  /// Begins to count.
  static Traffic of(Channel connection) {
    var traffic = new Traffic(connection);
    connection.pipeline().addFirst(traffic);
    return traffic;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (message instanceof ByteBuf bytes) {
      read += bytes.readableBytes();
    }
    context.fireChannelRead(message);
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    if (message instanceof ByteBuf bytes) {
      written.setRelease(written.getPlain() + bytes.readableBytes());
    }
    context.write(message, promise);
  }

  /// The bytes that were written, including the few that wait for the socket.
  long written() {
    return written.get();
  }

  /// About the bytes that the socket has delivered or taken.
  long moved() {
    var waiting = connection.unsafe().outboundBuffer();
    long unsent =
        waiting == null ? 0 : waiting.totalPendingWriteBytes() - waiting.currentProgress();
    return read + written.getPlain() - unsent;
  }

  /// Whether TCP has sent data, which it does only while the client takes them. Only Linux tells.
  boolean hasSentWithin(Duration time) {
    return connection instanceof EpollSocketChannel tcp
        && tcp.tcpInfo().lastDataSent() < time.toMillis();
  }
}
