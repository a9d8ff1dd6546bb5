package sampo.api.http;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;
import sampo.fairness.Flow;
import sampo.memory.Uploads;

/// Lets a client send a large request body only when [Uploads] admits it. This handler is placed
/// before the [RequestAggregator].
///
/// 1. The client can send a window of a body, and shows by it that it does send.
/// 2. The connection then stops reading, so that the rest stays in the sockets and at the client.
/// 3. Memory for the whole body is claimed once the responses to earlier requests have been sent.
///    They could take any time, in which the memory would be unused.
/// 4. When the memory is granted, the connection reads again. A slow body may return to step 2.
/// 5. The memory is returned with the response, or with the end of the body if the response may
///    wait without limit.
///
/// A client of HTTP/1.1 that disconnects while it waits is noticed only at its turn.
final class LargeBodies extends ChannelDuplexHandler {

  private final Uploads uploads;
  private final HttpConnections.Site site;
  private final HttpTimeouts timeouts;
  private final HttpLimits limits;

  /// The parts that had been read already when reading stopped.
  private final ArrayDeque<Object> held = new ArrayDeque<>(0);

  /// The body that is arriving; null for a stream, and for one that is too large to be served.
  private @Nullable Body body;

  /// The requests whose responses have not been sent completely, including the one that arrives.
  private int unanswered;

  /// The memory of the first of these.
  private Uploads.@Nullable Upload claimed;

  LargeBodies(
      Uploads uploads, HttpConnections.Site site, HttpTimeouts timeouts, HttpLimits limits) {
    this.uploads = uploads;
    this.site = site;
    this.timeouts = timeouts;
    this.limits = limits;
  }

  private final class Body implements Uploads.Transport {
    final ChannelHandlerContext context;
    final HttpRequest head;
    final Uploads.Upload upload;
    boolean isStopped;

    Body(ChannelHandlerContext context, HttpRequest head, int length) {
      this.context = context;
      this.head = head;
      this.upload = uploads.begin(length, limits.requestTimeout(), this);
    }

    /// [HttpMemory] rejects a request for which there is no memory.
    void receive(int bytes) {
      var _ = upload.receive(bytes);
      isStopped = upload.hasUsedWindow() && unanswered > 0 && !claimAtTurn();
      if (isStopped) {
        upload.pause();
      }
    }

    /// Returns whether the memory is granted now.
    boolean claimAtTurn() {
      if (unanswered > 1 || (claimed != null && claimed != upload)) {
        return false;
      }
      claimed = upload;
      return upload.claim();
    }

    @Override
    public Flow flow() {
      var user = site.access().user(head, HttpConnection.session(context));
      return site.senders().flow(head, user, context.channel().remoteAddress());
    }

    @Override
    public boolean hasShareOfClient() {
      return true;
    }

    @Override
    public void widenWindow(int bytes) {
      if (context.channel() instanceof Http2Exchange stream) {
        stream.widenWindow(bytes);
      }
    }

    @Override
    public void resume() {
      isStopped = false;
      // Before the parts are passed on: the next handlers, or the next body, may stop it again.
      context.channel().config().setAutoRead(true);
      var parts = new ArrayDeque<>(held);
      held.clear();
      parts.forEach(part -> channelRead(context, part));
      if (context.channel().config().isAutoRead()) {
        read(context);
      }
    }

    @Override
    public void expire() {
      context.close();
    }
  }

  /// Whether [Uploads] has admitted the body that is arriving, and bounds its memory.
  boolean isAdmitted() {
    return body != null && body.upload.isAdmitted();
  }

  private boolean isStopped() {
    return body != null && body.isStopped;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (body != null && !body.isStopped && message instanceof HttpContent part) {
      body.receive(part.content().readableBytes());
    }
    if (isStopped()) {
      held.add(message);
      context.channel().config().setAutoRead(false);
      return;
    }
    if (message instanceof HttpRequest request) {
      begin(context, request);
    }
    if (body != null && message instanceof LastHttpContent) {
      if (isAdmitted() && site.senders().mayWaitWithoutLimit(body.head)) {
        returnMemory();
      }
      body.upload.complete();
      body = null;
      timeouts.resume();
    }
    context.fireChannelRead(message);
  }

  private void begin(ChannelHandlerContext context, HttpRequest request) {
    unanswered++;
    if (request.decoderResult().isFailure()
        || RequestAggregator.beginsStream(site.streams(), request)) {
      return;
    }
    // A body in chunks may have any length up to the limit.
    long length =
        HttpUtil.isTransferEncodingChunked(request)
            ? limits.maxBodyBytes()
            : HttpUtil.getContentLength(request, 0L);
    if (length > 0 && length <= limits.maxBodyBytes()) {
      timeouts.suspend();
      body = new Body(context, request, (int) length);
    }
  }

  /// The next handlers ask for the rest of a request even if auto-read is off.
  @Override
  public void read(ChannelHandlerContext context) {
    if (!isStopped()) {
      context.read();
    }
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    if (message instanceof HttpResponse response) {
      if (response.status().codeClass() == HttpStatusClass.INFORMATIONAL) {
        context.write(message, promise);
        return;
      }
      returnMemory();
    }
    if (message instanceof LastHttpContent) {
      context
          .write(message, promise.unvoid())
          .addListener(_ -> {
            unanswered--;
            var next = body;
            if (next != null && next.isStopped && next.claimAtTurn()) {
              context.executor().execute(next::resume);
            }
          });
    } else {
      context.write(message, promise);
    }
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    if (body != null) {
      body.upload.release();
      body = null;
    }
    returnMemory();
    held.forEach(ReferenceCountUtil::release);
    held.clear();
  }

  private void returnMemory() {
    if (claimed != null) {
      claimed.release();
      claimed = null;
    }
  }
}
