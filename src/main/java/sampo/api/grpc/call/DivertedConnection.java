package sampo.api.grpc.call;

import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalGracefulServerCloseCommand;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.util.AttributeKey;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import sampo.raft.impairment.DivertedCalls;
import sampo.util.time.Time;

/// A connection as [Diversion] knows it, and the frames by which it sends the client away. Used on
/// the event loop of the connection only.
final class DivertedConnection {

  private static final AttributeKey<DivertedConnection> OF_CHANNEL =
      AttributeKey.valueOf("diverted-connection");

  private final Channel channel;
  private final DivertedCalls calls;
  private final long openedNanos;
  private boolean isClosing;

  /// The call that has shown that the client has no other endpoint; null if none has.
  private DivertedCalls.@Nullable Call proof;

  private DivertedConnection(Channel channel, DivertedCalls calls, long openedNanos) {
    this.channel = channel;
    this.calls = calls;
    this.openedNanos = openedNanos;
  }

  /// Notes a new connection, before its HTTP/2 handler is added.
  ///
  /// @param mayDelay whether it waits if its client was just sent away
  static void open(Channel channel, DivertedCalls calls, Time time, boolean mayDelay) {
    var connection = new DivertedConnection(channel, calls, time.nanoTime());
    channel.attr(OF_CHANNEL).set(connection);
    long delay = mayDelay ? calls.delayOf(connection.host()) : 0;
    if (delay > 0) {
      channel.pipeline().addFirst(new HeldOutput(time, Duration.ofNanos(delay)));
    }
  }

  static @Nullable DivertedConnection of(Channel channel) {
    return channel.attr(OF_CHANNEL).get();
  }

  /// The address of the client without its port; empty for a Unix socket.
  String host() {
    return channel.remoteAddress() instanceof InetSocketAddress address
        ? address.getHostString()
        : "";
  }

  /// Whether an earlier call has shown that the client has no other endpoint. If that call comes
  /// once more, it was no retry, but one of many equal calls.
  boolean staysWith(DivertedCalls.Call call) {
    if (proof != null && proof.isSameAs(call)) {
      calls.addAmbiguous(call);
      proof = null;
    }
    return proof != null;
  }

  boolean isRetry(DivertedCalls.Call call) {
    return calls.hasComeBack(call, openedNanos);
  }

  /// Serves all further calls, because of a retry.
  void keepFor(DivertedCalls.Call retry) {
    proof = retry;
  }

  /// Sends GOAWAY: the client begins no more calls here, and those that run may end.
  void sendAway(DivertedCalls.Call call) {
    calls.add(call);
    if (!isClosing) {
      isClosing = true;
      var _ =
          channel.writeAndFlush(
              InternalGracefulServerCloseCommand.create("withdrawn", -1, TimeUnit.NANOSECONDS));
    }
  }

  /// Ends a call with REFUSED_STREAM, which tells gRPC's clients that it had no effect, so that
  /// they retry it (https://www.rfc-editor.org/rfc/rfc9113#section-8.7). gRPC's server has no such
  /// operation, and is told that the client has cancelled the call.
  ///
  /// @param http2 the context of gRPC's handler
  static void refuse(ChannelHandlerContext http2, int streamId) {
    var handler = (GrpcHttp2ConnectionHandler) http2.handler();
    if (handler.connection().stream(streamId) == null) {
      return;
    }
    try {
      handler.decoder().frameListener().onRstStreamRead(http2, streamId, Http2Error.CANCEL.code());
      var _ =
          handler.resetStream(
              http2, streamId, Http2Error.REFUSED_STREAM.code(), http2.newPromise());
      http2.flush();
    } catch (Http2Exception tooManyResets) {
      handler.onError(http2, false, tooManyResets);
    }
  }

  /// Holds the first frames of the server back. A client uses no connection before it has them.
  private static final class HeldOutput extends ChannelOutboundHandlerAdapter {

    private final Time time;
    private final Duration delay;

    HeldOutput(Time time, Duration delay) {
      this.time = time;
      this.delay = delay;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
      var _ = time.schedule(delay, context.executor(), () -> release(context));
    }

    private void release(ChannelHandlerContext context) {
      if (!context.isRemoved()) {
        context.flush();
        context.pipeline().remove(this);
      }
    }

    @Override
    public void flush(ChannelHandlerContext context) {}
  }
}
