package sampo.peerport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import sampo.api.ask.AskSerializer;
import sampo.remoting.PortProbe;
import sampo.tls.LiveTls;

/// Checks the bytes of a connection that another process has opened, before remoting reads them.
///
/// If the certificate of that process names an application, the connection carries requests and
/// what remoting itself sends, but no other message. So an application cannot act as a member. This
/// is the only place that sees both the certificate and the messages of a connection: remoting
/// merges all connections behind it.
///
/// All methods run on the event loop of the channel.
final class InboundCheck extends ChannelInboundHandlerAdapter {

  /// The serializers of what an application sends: [AskSerializer], Pekko's `MiscMessageSerializer`
  /// for `Identify`, and `ArteryMessageSerializer` for the messages of remoting. The client sends
  /// `Identify` to a selection.
  private static final Set<Integer> OF_APPLICATIONS =
      Set.of(AskSerializer.IDENTIFIER, 16, FrameCheck.REMOTING);

  private final SocketChannel channel;
  private final InetSocketAddress remote;
  private final InboundLimits limits;
  private final Refusals refusals;

  /// Null before the first bytes, and for a member that has proved to be one.
  private @Nullable FrameCheck frames;

  private boolean isIdentified;
  private boolean isRefused;
  private long lastHeardNanos = System.nanoTime();

  InboundCheck(SocketChannel channel, InboundLimits limits, Refusals refusals) {
    this.channel = channel;
    this.remote = channel.remoteAddress();
    this.limits = limits;
    this.refusals = refusals;
  }

  long lastHeardNanos() {
    return lastHeardNanos;
  }

  /// The length of the frame of which a part has arrived.
  int unfinishedBytes() {
    return frames == null ? 0 : frames.unfinishedBytes();
  }

  /// The memory that [InboundLimits] has allowed this connection; any for a proven member.
  int allowedBytes() {
    return isIdentified && frames == null ? Integer.MAX_VALUE : unfinishedBytes();
  }

  /// Ends the connection. No further byte of it reaches remoting.
  void refuse(String why) {
    refusals.connection(remote, why);
    end();
  }

  private void end() {
    isRefused = true;
    limits.remove(this);
    PeerSocket.abort(channel);
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    limits.add(this);
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    limits.remove(this);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    var bytes = (ByteBuf) message;
    if (!isRefused) {
      check(bytes);
    }
    if (isRefused) {
      bytes.release();
    } else {
      context.fireChannelRead(bytes);
    }
  }

  private void check(ByteBuf bytes) {
    lastHeardNanos = System.nanoTime();
    if (!isIdentified) {
      identify();
      if (PortProbe.isIn(bytes.nioBuffer())) {
        end();
        return;
      }
    }
    if (frames == null) {
      return;
    }
    try {
      int before = frames.unfinishedBytes();
      frames.accept(bytes.nioBuffer());
      if (frames.unfinishedBytes() > before) {
        limits.boundMemory();
      }
    } catch (FrameCheck.Malformed malformed) {
      refuse((tls() == null ? "it" : "an application") + " has sent " + malformed.getMessage());
    }
  }

  /// TLS passes no bytes on before its handshake has succeeded.
  private void identify() {
    var tls = tls();
    if (tls == null) {
      frames = new FrameCheck(limits.frameBytes(), _ -> true);
    } else if (LiveTls.isApplication(tls.engine().getSession())) {
      frames = new FrameCheck(limits.frameBytes(), OF_APPLICATIONS::contains);
    }
    isIdentified = true;
  }

  private @Nullable SslHandler tls() {
    return channel.pipeline().get(SslHandler.class);
  }
}
