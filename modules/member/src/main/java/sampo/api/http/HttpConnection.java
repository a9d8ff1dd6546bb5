package sampo.api.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayDeque;
import java.util.Locale;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.api.ClientAddress;
import sampo.api.LingeringClose;

/// An HTTP/1.1 connection, or an [Http2Exchange]. Pipelined requests are answered one at a time, in
/// their order.
final class HttpConnection extends SimpleChannelInboundHandler<HttpObject> {

  private static final Logger LOGGER = LoggerFactory.getLogger(HttpConnection.class);

  /// The date format of HTTP (RFC 9110, section 5.6.7).
  private static final DateTimeFormatter DATE =
      DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.ENGLISH)
          .withZone(ZoneOffset.UTC);

  private final HttpConnections.Site site;
  private final int maxFrameBytes;
  private final ArrayDeque<HttpObject> pending = new ArrayDeque<>();
  private @Nullable CompletableFuture<Response> response;
  private @Nullable StreamExchange stream;
  private boolean autoRead = true;
  private boolean closeAfterResponse;
  private boolean closing;

  /// Whether the rest of a request is read only to find the next one.
  private boolean skipping;

  HttpConnection(HttpConnections.Site site, int maxFrameBytes) {
    this.site = site;
    this.maxFrameBytes = maxFrameBytes;
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
    if (closing) {
      return;
    }
    pending.add(ReferenceCountUtil.retain(part));
    answerNext(context);
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) throws Exception {
    if (stream != null && context.channel().isWritable()) {
      stream.resume();
    }
    answerNext(context);
    super.channelWritabilityChanged(context);
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) throws Exception {
    super.channelInactive(context);
    closing = true;
    releasePending();
    if (response != null) {
      response.cancel(false);
    }
    if (stream != null) {
      stream.cancel();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    LOGGER.debug("HTTP connection broken", cause);
    context.close();
  }

  /// Closes the connection after the response to the current request.
  void closeAfterResponse() {
    closeAfterResponse = true;
  }

  /// Whether a request of [HttpConnections.Site#endpoint] is in progress.
  boolean isAnswering() {
    return response != null;
  }

  /// Whether the last request has been answered, so that the rest is not read.
  boolean isClosing() {
    return closing;
  }

  /// Whether the rest of a request is read that has been answered.
  boolean isSkipping() {
    return skipping;
  }

  /// Whether a stream is in progress.
  boolean isStreaming() {
    return stream != null;
  }

  /// Reads more of the request body of a stream, or pauses reading.
  void setAutoRead(ChannelHandlerContext context, boolean more) {
    autoRead = more;
    updateAutoRead(context);
  }

  /// The response of a stream is complete.
  ///
  /// @param keepAlive whether the connection can serve another request
  /// @param requestRead whether the request body is complete
  void streamEnded(ChannelHandlerContext context, boolean keepAlive, boolean requestRead) {
    stream = null;
    skipping = !requestRead;
    autoRead = true;
    if (keepAlive && closeAfterResponse) {
      context.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(new LingeringClose());
    }
    closing |= closeAfterResponse || !keepAlive;
    answerNext(context);
  }

  private void answerNext(ChannelHandlerContext context) {
    while (!closing && isReady(context, pending.peek())) {
      var part = pending.remove();
      try {
        take(context, part);
      } finally {
        ReferenceCountUtil.release(part);
      }
    }
    if (closing) {
      releasePending();
    } else {
      updateAutoRead(context);
    }
  }

  /// A request waits until the ones before it are answered and the client has read most of the
  /// responses. The body parts of a stream do not wait.
  private boolean isReady(ChannelHandlerContext context, @Nullable HttpObject part) {
    return part instanceof HttpRequest
        ? response == null && stream == null && context.channel().isWritable()
        : part != null;
  }

  private void take(ChannelHandlerContext context, HttpObject part) {
    if (part instanceof HttpRequest request) {
      request
          .headers()
          .set(ClientAddress.HEADER, ClientAddress.text(context.channel().remoteAddress()));
    }
    switch (part) {
      case FullHttpRequest request -> answer(context, request);
      case HttpRequest request -> stream(context, request);
      case HttpContent content when stream != null -> stream.read(content);
      case LastHttpContent end when end.decoderResult().isFailure() -> context.close();
      case LastHttpContent _ -> skipping = false;
      default -> {}
    }
  }

  private void updateAutoRead(ChannelHandlerContext context) {
    context.channel().config().setAutoRead(autoRead && pending.isEmpty());
  }

  private void answer(ChannelHandlerContext context, FullHttpRequest request) {
    var refusal = refusal(context, request);
    if (refusal == null && upgradeToWebSocket(context, request)) {
      return;
    }
    boolean keepAlive = HttpUtil.isKeepAlive(request) && request.decoderResult().isSuccess();
    var origin = request.headers().get(HttpHeaderNames.ORIGIN);
    var info = new RequestInfo(request.protocolVersion(), origin, keepAlive);
    var user = site.access().user(request, session(context));
    var future = answer(request, user, refusal).toCompletableFuture();
    response = future;
    future
        .exceptionally(HttpConnection::internalError)
        .thenAcceptAsync(ready -> send(context, ready, info), context.executor());
  }

  private CompletionStage<Response> answer(
      FullHttpRequest request, @Nullable String user, @Nullable Response refusal) {
    if (refusal != null) {
      return CompletableFuture.completedFuture(refusal);
    }
    try {
      return site.endpoint().answer(Request.withBody(request).from(user));
    } catch (IllegalArgumentException undecodable) {
      return CompletableFuture.completedFuture(badRequest(undecodable.getMessage()));
    }
  }

  /// Switches the connection to a WebSocket if the client asks for one. This handler then receives
  /// nothing more except the end of the connection.
  ///
  /// @return whether the connection is a WebSocket now
  private boolean upgradeToWebSocket(ChannelHandlerContext context, FullHttpRequest request) {
    if (!WebSocketConnection.isRequested(request)) {
      return false;
    }
    try {
      var head = Request.withBody(request).from(site.access().user(request, session(context)));
      if (!site.streams().serves(head.path())) {
        return false;
      }
      WebSocketConnection.open(context, request, head, site.streams(), maxFrameBytes);
      closing = true;
      return true;
    } catch (IllegalArgumentException undecodable) {
      return false;
    }
  }

  private void stream(ChannelHandlerContext context, HttpRequest request) {
    var origin = request.headers().get(HttpHeaderNames.ORIGIN);
    var refusal = refusal(context, request);
    if (refusal == null) {
      try {
        if (HttpUtil.is100ContinueExpected(request)) {
          context.writeAndFlush(goOn());
        }
        var headers = site.access().headers(origin, session(context));
        var head = Request.withoutBody(request).from(site.access().user(request, session(context)));
        stream =
            new StreamExchange(
                this, context, request, headers, answer -> site.streams().open(head, answer));
        return;
      } catch (IllegalArgumentException undecodable) {
        refusal = badRequest(undecodable.getMessage());
      }
    }
    // The rest of the request is not read, so the connection cannot serve another one.
    send(context, refusal, new RequestInfo(request.protocolVersion(), origin, false));
  }

  /// Tells a client that waits for it to send the body (RFC 9110, section 10.1.1). The
  /// [RequestAggregator] does so for requests that do not pass in parts.
  private static FullHttpResponse goOn() {
    return new DefaultFullHttpResponse(
        HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE, Unpooled.EMPTY_BUFFER);
  }

  /// Returns the response to a request that is refused before it reaches an endpoint; null to
  /// accept it.
  private @Nullable Response refusal(ChannelHandlerContext context, HttpRequest request) {
    var malformed = request.decoderResult().cause();
    if (malformed != null) {
      return badRequest(malformed.getMessage());
    }
    var tls = session(context);
    var host = request.headers().get(HttpHeaderNames.HOST);
    if (host == null && request.protocolVersion().equals(HttpVersion.HTTP_1_1)) {
      return badRequest("missing required Host header");
    }
    if (tls == null && !site.access().servesHost(host)) {
      return Response.failure(
          HttpResponseStatus.MISDIRECTED_REQUEST,
          "This member is not known as "
              + AccessRules.name(host == null ? "" : host)
              + ": start it with that name in --host-whitelist, or use TLS. This keeps web pages"
              + " from reaching it under a name of their own (DNS rebinding).");
    }
    var refusal = site.access().refusal(request, tls);
    return refusal == null && request.method().equals(HttpMethod.OPTIONS)
        ? Response.text("")
        : refusal;
  }

  /// The TLS session of a connection, or of a stream of HTTP/2; null without TLS.
  static @Nullable SSLSession session(ChannelHandlerContext context) {
    var channel = context.channel();
    var socket = channel instanceof Http2Exchange ? channel.parent() : channel;
    var tls = socket.pipeline().get(SslHandler.class);
    return tls == null ? null : tls.engine().getSession();
  }

  private static Response badRequest(@Nullable String why) {
    return Response.failure(HttpResponseStatus.BAD_REQUEST, "400 Bad Request: " + why);
  }

  private static Response internalError(Throwable cause) {
    if (!(cause instanceof CancellationException)) {
      LOGGER.error("an HTTP endpoint failed", cause);
    }
    return Response.failure(HttpResponseStatus.INTERNAL_SERVER_ERROR, "Internal Server Error");
  }

  /// The parts of a request that its response depends on.
  ///
  /// @param origin the `Origin` header; null if there is none
  private record RequestInfo(HttpVersion version, @Nullable String origin, boolean keepAlive) {}

  private void send(ChannelHandlerContext context, Response response, RequestInfo request) {
    var chunked = response.chunked();
    var message =
        chunked == null
            ? new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, response.status(), response.body())
            : new DefaultHttpResponse(HttpVersion.HTTP_1_1, response.status());
    var headers = message.headers();
    site.access().headers(request.origin, session(context)).forEach(headers::set);
    response.headers().forEach(headers::set);
    headers.set(HttpHeaderNames.CONTENT_TYPE, response.contentType());
    headers.set(HttpHeaderNames.DATE, DATE.format(Instant.now()));
    // HTTP/1.0 has no chunks: the end of the connection ends such a body.
    boolean endsBody = chunked != null && request.version.equals(HttpVersion.HTTP_1_0);
    if (chunked == null) {
      HttpUtil.setContentLength(message, response.body().readableBytes());
    } else {
      HttpUtil.setTransferEncodingChunked(message, !endsBody);
    }
    boolean keepAlive = request.keepAlive && !closeAfterResponse && !endsBody;
    if (!keepAlive) {
      headers.set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
    } else if (request.version.equals(HttpVersion.HTTP_1_0)) {
      headers.set(HttpHeaderNames.CONNECTION, HttpHeaderValues.KEEP_ALIVE);
    }
    var sent = context.writeAndFlush(message);
    if (chunked == null) {
      sent(context, sent, keepAlive);
    } else {
      ChunkedBody.send(context, chunked, last -> sent(context, last, keepAlive));
    }
  }

  /// @param last the write of the response's end
  private void sent(ChannelHandlerContext context, ChannelFuture last, boolean keepAlive) {
    response = null;
    if (!keepAlive || closeAfterResponse) {
      closing = true;
      last.addListener(new LingeringClose());
    }
    answerNext(context);
  }

  private void releasePending() {
    pending.forEach(ReferenceCountUtil::release);
    pending.clear();
  }
}
