package sampo.api.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.AsciiString;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import sampo.api.EssentialPaths;
import sampo.memory.ClientMemory;

/// Decides for each request of an HTTP/2 connection whether it is a call of gRPC, by its content
/// type, as etcd does. A proxy sends both kinds on one connection. The frames of any other request
/// go to an [Http2Exchange], and gRPC never sees them.
final class Http2Requests extends Http2FrameListenerDecorator {

  private static final AsciiString GRPC = AsciiString.cached("application/grpc");

  /// A connection with more exchanges leaves the last memory to others.
  private static final int FEW_EXCHANGES = 16;

  private final Http2ConnectionHandler handler;
  private final ClientMemory memory;
  private final Consumer<ChannelPipeline> setUp;
  private final Http2Connection.PropertyKey exchangeKey;

  /// The highest id of a stream that has begun. Later headers of such a stream are trailers.
  private int lastId;

  /// The number of open exchanges. Without any, the frames of gRPC need no lookup.
  private int open;

  private Http2Requests(
      Http2ConnectionHandler handler, ClientMemory memory, Consumer<ChannelPipeline> setUp) {
    super(handler.decoder().frameListener());
    this.handler = handler;
    this.memory = memory;
    this.setUp = setUp;
    this.exchangeKey = handler.connection().newKey();
  }

  /// Puts itself in front of the listener of a new connection.
  ///
  /// @param setUp adds the handlers that serve a request to the pipeline of its exchange
  static void install(
      Http2ConnectionHandler handler, ClientMemory memory, Consumer<ChannelPipeline> setUp) {
    var requests = new Http2Requests(handler, memory, setUp);
    handler.decoder().frameListener(requests);
    handler
        .connection()
        .addListener(
            new Http2ConnectionAdapter() {
              @Override
              public void onStreamClosed(Http2Stream stream) {
                requests.closed(stream);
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
    boolean isNew = id > lastId;
    lastId = Math.max(id, lastId);
    var exchange = isNew ? null : exchange(id);
    if (exchange != null) {
      if (isLast) {
        exchange.receiveEnd();
      }
    } else if (isNew && !isGrpc(headers.get(HttpHeaderNames.CONTENT_TYPE))) {
      begin(context, handler.connection().stream(id), headers, isLast);
    } else {
      listener.onHeadersRead(context, id, headers, dependency, weight, exclusive, padding, isLast);
    }
  }

  private static boolean isGrpc(@Nullable CharSequence type) {
    return type != null
        && (GRPC.contentEquals(type)
            || AsciiString.regionMatchesAscii(type, true, 0, GRPC, 0, GRPC.length()));
  }

  /// An exchange has the handlers of a connection, and takes as much memory.
  private void begin(
      ChannelHandlerContext context, Http2Stream stream, Http2Headers headers, boolean isLast)
      throws Http2Exception {
    HttpRequest head;
    try {
      head = head(headers, isLast);
    } catch (IllegalArgumentException malformed) {
      reset(context, stream, Http2Error.PROTOCOL_ERROR);
      return;
    }
    boolean fits = memory.takeConnection() && (open < FEW_EXCHANGES || !memory.isLastingTight());
    if (!fits && !(EssentialPaths.contains(head.uri()) && memory.reserve().tryTake(handler))) {
      memory.giveBackConnection();
      reset(context, stream, Http2Error.REFUSED_STREAM);
      return;
    }
    var exchange = new Http2Exchange(context, handler, stream, head.method());
    stream.setProperty(exchangeKey, exchange);
    open++;
    exchange.closeFuture().addListener(_ -> memory.giveBackConnection());
    if (!fits) {
      exchange.closeFuture().addListener(_ -> memory.reserve().giveBack(handler));
    }
    var _ = context.channel().eventLoop().register(exchange);
    setUp.accept(exchange.pipeline());
    exchange.receive(head, isLast);
  }

  private void reset(ChannelHandlerContext context, Http2Stream stream, Http2Error error) {
    var _ = handler.resetStream(context, stream.id(), error.code(), context.newPromise());
  }

  /// The head as HTTP/1.1 would have it (https://www.rfc-editor.org/rfc/rfc9113#section-8.3.1).
  ///
  /// @throws IllegalArgumentException if the headers are malformed
  private static HttpRequest head(Http2Headers headers, boolean isLast) {
    if (headers.method() == null || headers.path() == null) {
      throw new IllegalArgumentException("no method or no path");
    }
    var method = HttpMethod.valueOf(headers.method().toString());
    var head = new DefaultHttpRequest(HttpVersion.HTTP_1_1, method, headers.path().toString());
    for (var header : headers) {
      if (!Http2Headers.PseudoHeaderName.hasPseudoHeaderFormat(header.getKey())) {
        head.headers().add(header.getKey(), header.getValue());
      }
    }
    if (headers.authority() != null) {
      head.headers().set(HttpHeaderNames.HOST, headers.authority());
    }
    head.headers()
        .remove(HttpHeaderNames.CONNECTION)
        .remove(HttpHeaderNames.UPGRADE)
        .remove(HttpHeaderNames.TRANSFER_ENCODING);
    if (!isLast && HttpUtil.getContentLength(head, -1L) < 0) {
      HttpUtil.setTransferEncodingChunked(head, true);
    }
    return head;
  }

  @Override
  public int onDataRead(
      ChannelHandlerContext context, int id, ByteBuf data, int padding, boolean isLast)
      throws Http2Exception {
    var exchange = exchange(id);
    if (exchange == null) {
      return listener.onDataRead(context, id, data, padding, isLast);
    }
    return padding + exchange.receive(data, isLast);
  }

  private @Nullable Http2Exchange exchange(int id) {
    var stream = open == 0 ? null : handler.connection().stream(id);
    return stream == null ? null : stream.getProperty(exchangeKey);
  }

  private void closed(Http2Stream stream) {
    Http2Exchange exchange = open == 0 ? null : stream.removeProperty(exchangeKey);
    if (exchange != null) {
      open--;
      exchange.streamClosed();
    }
  }
}
