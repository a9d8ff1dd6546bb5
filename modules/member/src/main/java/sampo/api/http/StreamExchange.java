package sampo.api.http;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Function;
import sampo.api.LingeringClose;

/// A stream over HTTP/1.1: the request body and the response body are both sent in chunks.
final class StreamExchange implements StreamEndpoint.Outbound {

  private static final String MALFORMED =
      "{\"error\":\"malformed chunk\",\"code\":3,\"message\":\"malformed chunk\"}\n";

  private final HttpConnection connection;
  private final ChannelHandlerContext context;
  private final Map<CharSequence, String> headers;
  private final boolean chunked;
  private final StreamEndpoint.Inbound inbound;

  /// Whether the connection can serve another request afterwards. The response says so.
  private boolean keepAlive;

  private boolean requestRead;
  private boolean headSent;
  private boolean ended;

  StreamExchange(
      HttpConnection connection,
      ChannelHandlerContext context,
      HttpRequest request,
      Map<CharSequence, String> headers,
      Function<StreamEndpoint.Outbound, StreamEndpoint.Inbound> open) {
    this.connection = connection;
    this.context = context;
    this.headers = headers;
    this.chunked = !request.protocolVersion().equals(HttpVersion.HTTP_1_0);
    this.keepAlive = chunked && HttpUtil.isKeepAlive(request);
    this.inbound = open.apply(this);
  }

  /// Passes on a part of the request body.
  void read(HttpContent part) {
    if (ended) {
      return;
    }
    if (part.decoderResult().isFailure()) {
      refuseRest();
      return;
    }
    // Known first, because the response to a malformed part depends on it.
    requestRead = part instanceof LastHttpContent;
    if (part.content().isReadable()) {
      inbound.received(ByteBufUtil.getBytes(part.content()));
    }
    if (requestRead) {
      inbound.ended();
    }
  }

  /// Ends a request whose next chunk is malformed. A response that has begun cannot become an
  /// error.
  private void refuseRest() {
    inbound.cancelled();
    if (headSent) {
      ended = true;
      context.close();
    } else {
      send(HttpResponseStatus.BAD_REQUEST, MALFORMED.getBytes(StandardCharsets.US_ASCII));
      end();
    }
  }

  /// The connection is writable again.
  void resume() {
    if (!ended) {
      inbound.resumed();
    }
  }

  /// The client has disconnected.
  void cancel() {
    if (!ended) {
      ended = true;
      inbound.cancelled();
    }
  }

  @Override
  public Executor thread() {
    return context.executor();
  }

  @Override
  public boolean isReady() {
    return context.channel().isWritable();
  }

  @Override
  public void send(HttpResponseStatus status, byte[] line) {
    if (!ended) {
      sendHead(status);
      context.writeAndFlush(new DefaultHttpContent(Unpooled.wrappedBuffer(line)));
    }
  }

  @Override
  public void setAutoRead(boolean more) {
    connection.setAutoRead(context, more);
  }

  @Override
  public void end() {
    if (ended) {
      return;
    }
    sendHead(HttpResponseStatus.OK);
    ended = true;
    var sent = context.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT);
    if (!keepAlive) {
      sent.addListener(new LingeringClose());
    }
    connection.streamEnded(context, keepAlive, requestRead);
  }

  private void sendHead(HttpResponseStatus status) {
    if (headSent) {
      return;
    }
    headSent = true;
    var head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, status);
    headers.forEach(head.headers()::set);
    head.headers().set(HttpHeaderNames.CONTENT_TYPE, HttpHeaderValues.APPLICATION_JSON);
    HttpUtil.setTransferEncodingChunked(head, chunked);
    // Nothing follows a failure, and the rest of its request may be long.
    keepAlive &= requestRead || status.equals(HttpResponseStatus.OK);
    if (!keepAlive) {
      head.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
    }
    context.write(head);
  }
}
