package sampo.api.grpc.port;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;
import sampo.api.http.HttpLimits;
import sampo.memory.ClientMemory;

/// Counts large headers of HTTP/2 requests in the [ClientMemory] until their streams end, because
/// one connection may have any number of streams. Without memory, a stream is reset before anything
/// has served it, so that its client may retry.
final class LargeHeaders extends Http2FrameListenerDecorator {

  /// Headers up to this size, which is gRPC's usual limit, are never a reason to reject a request.
  private static final int USUAL_BYTES = 8 << 10;

  private final Http2ConnectionHandler handler;
  private final ClientMemory memory;
  private final SocketAddress client;
  private final Http2Connection.PropertyKey takenKey;

  /// The highest id of a stream that has begun. Later headers are trailers, which nothing keeps.
  private int lastId;

  private LargeHeaders(Http2ConnectionHandler handler, ClientMemory memory, SocketAddress client) {
    super(handler.decoder().frameListener());
    this.handler = handler;
    this.memory = memory;
    this.client = client;
    this.takenKey = handler.connection().newKey();
  }

  /// Puts itself in front of the listeners of a new connection.
  static void install(Http2ConnectionHandler handler, ClientMemory memory, SocketAddress client) {
    var headers = new LargeHeaders(handler, memory, client);
    handler.decoder().frameListener(headers);
    handler
        .connection()
        .addListener(
            new Http2ConnectionAdapter() {
              @Override
              public void onStreamClosed(Http2Stream stream) {
                Long taken = stream.removeProperty(headers.takenKey);
                if (taken != null) {
                  memory.giveBackLasting(taken, client);
                }
              }
            });
  }

  @Override
  public void onHeadersRead(
      ChannelHandlerContext context,
      int id,
      Http2Headers headers,
      int dependency,
      short weight,
      boolean exclusive,
      int padding,
      boolean isLast)
      throws Http2Exception {
    long bytes = id > lastId ? sizeOf(headers) : 0;
    lastId = Math.max(id, lastId);
    if (bytes > USUAL_BYTES) {
      if (!memory.takeLasting(bytes, client)) {
        memory.giveBackLasting(bytes, client);
        var _ =
            handler.resetStream(
                context, id, Http2Error.REFUSED_STREAM.code(), context.newPromise());
        return;
      }
      handler.connection().stream(id).setProperty(takenKey, bytes);
    }
    listener.onHeadersRead(context, id, headers, dependency, weight, exclusive, padding, isLast);
  }

  private static long sizeOf(Http2Headers headers) {
    long bytes = length(headers.method()) + length(headers.authority()) + length(headers.path());
    for (var header : headers) {
      if (!Http2Headers.PseudoHeaderName.hasPseudoHeaderFormat(header.getKey())) {
        bytes += length(header.getKey()) + length(header.getValue()) + HttpLimits.FIELD_BYTES;
      }
    }
    return bytes;
  }

  private static long length(@Nullable CharSequence text) {
    return text == null ? 0 : text.length();
  }
}
