package sampo.api.http;

import io.netty.buffer.ByteBufHolder;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.util.ReferenceCountUtil;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import sampo.api.LingeringClose;
import sampo.etcd.EtcdError;
import sampo.memory.ClientMemory;
import sampo.memory.ClientWaits;

/// Counts the memory of an HTTP/1.1 connection: the body of a request until it is answered, and
/// each answer until the client has read it. Without memory, the request is rejected, unless
/// [LargeBodies] has admitted it. This handler is placed between the codec and that one.
final class HttpMemory extends ChannelDuplexHandler {

  private final ClientMemory memory;
  private final HttpConnections.Site site;
  private final LargeBodies large;
  private final ClientWaits waits;

  /// The wait for the rest of a WebSocket message. [HttpTimeouts] limits that for a body.
  private ClientWaits.@Nullable Wait messageWait;

  /// Whether the request goes to a stream, which counts its memory itself.
  private boolean inParts;

  private boolean isEndless;
  private boolean refused;
  private long request;

  /// The bytes of an admitted body. They count only when it is complete, as over gRPC: slow clients
  /// must not fill the memory of calls.
  private long admitted;

  /// The bytes of complete requests that may wait without limit.
  private long lasting;

  HttpMemory(ClientMemory memory, HttpConnections.Site site, LargeBodies large, ClientWaits waits) {
    this.memory = memory;
    this.site = site;
    this.large = large;
    this.waits = waits;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (message instanceof HttpRequest head) {
      inParts = RequestAggregator.beginsStream(site.streams(), head);
      isEndless = !inParts && site.senders().mayWaitWithoutLimit(head);
    }
    if (!refused && !inParts && message instanceof ByteBufHolder part) {
      refused = !receive(part) || (isEndless && part instanceof LastHttpContent && !makeLasting());
      if (refused) {
        refuse(context, message);
      }
    }
    if (refused) {
      ReferenceCountUtil.release(message);
      return;
    }
    context.fireChannelRead(message);
    if (message instanceof WebSocketFrame frame && frame.isFinalFragment()) {
      giveBackRequest();
    }
  }

  private boolean receive(ByteBufHolder part) {
    long bytes = part.content().readableBytes();
    if (large.isAdmitted() && !(part instanceof LastHttpContent)) {
      admitted += bytes;
      return true;
    }
    bytes += admitted;
    admitted = 0;
    if (bytes == 0) {
      return true;
    }
    request += bytes;
    if (messageWait == null && part instanceof WebSocketFrame) {
      messageWait = waits.begin(0, true);
    }
    return memory.calls().take(bytes) || large.isAdmitted();
  }

  /// Waits for locks must not take the memory of the calls that would release them.
  private boolean makeLasting() {
    long bytes = request;
    memory.calls().giveBack(bytes);
    request = 0;
    lasting += bytes;
    return memory.takeLasting(bytes);
  }

  private void refuse(ChannelHandlerContext context, Object message) {
    giveBackRequest();
    if (message instanceof WebSocketFrame) {
      context.close();
      return;
    }
    var text = EtcdError.TOO_MANY_REQUESTS.text() + "\n";
    var response =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1,
            HttpResponseStatus.TOO_MANY_REQUESTS,
            Unpooled.copiedBuffer(text, StandardCharsets.US_ASCII));
    HttpUtil.setContentLength(response, text.length());
    response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
    context.writeAndFlush(response).addListener(new LingeringClose());
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    int bytes = message instanceof ByteBufHolder part ? part.content().readableBytes() : 0;
    if (message instanceof LastHttpContent) {
      giveBackRequest();
    }
    if (bytes == 0) {
      context.write(message, promise);
      return;
    }
    var _ = memory.calls().take(bytes);
    var wait = waits.begin(bytes, false);
    context
        .write(message, promise.unvoid())
        .addListener(_ -> {
          wait.end();
          memory.calls().giveBack(bytes);
        });
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    giveBackRequest();
  }

  private void giveBackRequest() {
    if (request > 0) {
      memory.calls().giveBack(request);
      request = 0;
    }
    if (lasting > 0) {
      memory.giveBackLasting(lasting);
      lasting = 0;
    }
    if (messageWait != null) {
      messageWait.end();
      messageWait = null;
    }
  }
}
