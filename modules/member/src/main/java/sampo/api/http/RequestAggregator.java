package sampo.api.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.nio.charset.StandardCharsets;
import sampo.api.LingeringClose;

/// Collects the parts of each request into one message, up to a size limit. Requests to a
/// [StreamEndpoint] pass in parts.
final class RequestAggregator extends HttpObjectAggregator {

  /// The code of gRPC for a request that is too large.
  private static final int RESOURCE_EXHAUSTED = 8;

  private final StreamEndpoint streams;

  RequestAggregator(StreamEndpoint streams, int maxBodyBytes) {
    super(maxBodyBytes, true);
    this.streams = streams;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
    if (message instanceof HttpRequest request && isLengthUnclear(request)) {
      request.setDecoderResult(
          DecoderResult.failure(new IllegalArgumentException("unknown Transfer-Encoding")));
    }
    super.channelRead(context, message);
  }

  /// Whether other servers may see another end of the request, and so another next request
  /// (https://www.rfc-editor.org/rfc/rfc9112#section-6.3).
  private static boolean isLengthUnclear(HttpRequest request) {
    var encodings = request.headers().getAll(HttpHeaderNames.TRANSFER_ENCODING);
    return !encodings.isEmpty()
        && (encodings.size() > 1
            || !HttpHeaderValues.CHUNKED.contentEqualsIgnoreCase(encodings.getFirst().trim()));
  }

  /// Refuses a body over the limit with the JSON error of the gateway, which is the only one that
  /// takes bodies. The rest of the body is not read.
  @Override
  protected void handleOversizedMessage(ChannelHandlerContext context, HttpMessage oversized) {
    var text =
        "{\"error\":\"%1$s\",\"code\":%2$d,\"message\":\"%1$s\",\"details\":[]}"
            .formatted("request body too large", RESOURCE_EXHAUSTED);
    var refusal =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1,
            HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE,
            Unpooled.copiedBuffer(text, StandardCharsets.UTF_8));
    refusal
        .headers()
        .set(HttpHeaderNames.CONTENT_TYPE, HttpHeaderValues.APPLICATION_JSON)
        .set(HttpHeaderNames.CONTENT_LENGTH, refusal.content().readableBytes())
        .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
    context.writeAndFlush(refusal).addListener(new LingeringClose());
  }

  @Override
  public boolean acceptInboundMessage(Object message) throws Exception {
    boolean stream = message instanceof HttpRequest request && beginsStream(streams, request);
    return !stream && super.acceptInboundMessage(message);
  }

  /// Whether a request passes in parts.
  static boolean beginsStream(StreamEndpoint streams, HttpRequest request) {
    return request.decoderResult().isSuccess()
        && request.method().equals(HttpMethod.POST)
        && streams.serves(new QueryStringDecoder(request.uri()).rawPath());
  }
}
