package sampo.api.grpc.call;

import io.grpc.Attributes;
import io.grpc.ServerCall;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Stream;
import org.jspecify.annotations.Nullable;
import sampo.memory.ClientMemory;
import sampo.memory.ClientWaits;
import sampo.service.request.LargeRead;
import sampo.util.time.Time;

/// The HTTP/2 connection of a call; a call within this process has none. Only the event loop of the
/// connection uses an instance.
///
/// @param bodies the admission of its large requests
/// @param waits its calls that wait for the client
public record GrpcConnection(
    GrpcHttp2ConnectionHandler handler, BodyFlowControl bodies, ClientWaits waits) {

  /// The attribute of a connection's calls that holds it.
  public static final Attributes.Key<GrpcConnection> OF_CALL = Attributes.Key.create("connection");

  /// A connection with so many calls is served while memory is tight, whatever they hold.
  private static final int FEW_CALLS = 32;

  /// Prepares gRPC's handler of a new connection.
  ///
  /// @param maxMessageBytes size limit of a request
  public static GrpcConnection open(
      GrpcHttp2ConnectionHandler handler,
      Channel channel,
      Time time,
      ClientMemory memory,
      int maxMessageBytes) {
    var bodies =
        BodyFlowControl.install(
            handler, channel.eventLoop(), time, memory.requests(), maxMessageBytes);
    var connection = new GrpcConnection(handler, bodies, new ClientWaits(channel, memory, time));
    handler
        .connection()
        .addListener(
            new Http2ConnectionAdapter() {
              @Override
              public void onStreamAdded(Http2Stream stream) {
                connection.limitHeaderTable();
              }
            });
    return connection;
  }

  static @Nullable GrpcConnection of(ServerCall<?, ?> call) {
    return call.getAttributes().get(OF_CALL);
  }

  /// The context of gRPC's handler.
  ChannelHandlerContext context() {
    return bodies.context();
  }

  /// Whether the connection has many calls, and these hold much.
  boolean isHeavy() {
    return handler.connection().numActiveStreams() > FEW_CALLS && !waits.holdsLittle();
  }

  /// Whether the client has more than a chunk to read.
  boolean isBehind() {
    return waits.waitingBytes() > LargeRead.CHUNK_BYTES;
  }

  /// A client may allow any number of headers that the member keeps to repeat them by their
  /// numbers. The member would search them for each header that it sends.
  private void limitHeaderTable() {
    var headers = handler.encoder().configuration().headersConfiguration();
    if (headers.maxHeaderTableSize() > Http2CodecUtil.DEFAULT_HEADER_TABLE_SIZE) {
      try {
        headers.maxHeaderTableSize(Http2CodecUtil.DEFAULT_HEADER_TABLE_SIZE);
      } catch (Http2Exception impossible) {
        throw new IllegalStateException(impossible);
      }
    }
  }
}
