package sampo.api.grpc.call;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.util.AttributeKey;
import java.util.ArrayDeque;
import java.util.Queue;

/// Round trips to a client, by HTTP/2 PING. Used on the event loop of the connection only.
final class Pings extends Http2FrameListenerDecorator {

  private static final AttributeKey<Pings> OF_CHANNEL = AttributeKey.valueOf("sampo-pings");

  /// Differs from those of gRPC's own pings.
  private static final long PAYLOAD = 0x5A3B0;

  private static final int MAX_IN_FLIGHT = 64;

  private final GrpcConnection connection;
  private final Queue<Runnable> waiting = new ArrayDeque<>();

  private Pings(GrpcConnection connection) {
    super(connection.handler().decoder().frameListener());
    this.connection = connection;
  }

  static Pings of(GrpcConnection connection) {
    var installed = connection.context().channel().attr(OF_CHANNEL);
    if (installed.get() == null) {
      installed.set(new Pings(connection));
      connection.handler().decoder().frameListener(installed.get());
    }
    return installed.get();
  }

  /// Runs a task once the client has read all earlier frames, and all that it has sent until then
  /// has arrived. Drops the task if many others wait.
  void afterRoundTrip(Runnable task) {
    var http2 = connection.context();
    if (waiting.size() < MAX_IN_FLIGHT && http2.channel().isActive()) {
      waiting.add(task);
      var _ = connection.handler().encoder().writePing(http2, false, PAYLOAD, http2.newPromise());
      http2.flush();
    }
  }

  @Override
  public void onPingAckRead(ChannelHandlerContext context, long payload) throws Http2Exception {
    if (payload == PAYLOAD && !waiting.isEmpty()) {
      waiting.remove().run();
    } else {
      super.onPingAckRead(context, payload);
    }
  }
}
