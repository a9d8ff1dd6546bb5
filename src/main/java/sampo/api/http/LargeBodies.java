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
import sampo.memory.MemoryBudget;

/// Lets a client send a large request body only when there is memory for it, as gRPC's flow control
/// does. This handler is placed before the [RequestAggregator].
///
/// 1. The client can send [#UNCLAIMED_BYTES] of a body, and shows by it that it does send.
/// 2. The connection then stops reading, so that the rest stays in the sockets and at the client.
///    The timeout of the request is suspended.
/// 3. Memory for the whole body is claimed once the responses to earlier requests have been sent.
///    They could take any time, in which the memory would be unused.
/// 4. When the memory is granted, the connection reads again. The memory is returned with the
///    response, or with the end of the body if the response may wait without limit.
///
/// A client that disconnects while it waits is noticed only at its turn.
final class LargeBodies extends ChannelDuplexHandler {

  static final int UNCLAIMED_BYTES = 64 << 10;

  /// The state of the request that is arriving.
  private enum State {
    /// It needs no memory: it is a stream, is too large to be served, or has ended.
    PASSING,
    SMALL_SO_FAR,
    WAITING,
    GRANTED
  }

  private final MemoryBudget budget;
  private final HttpConnections.Site site;
  private final HttpTimeouts timeouts;
  private final int maxBodyBytes;

  /// The parts that had been read already when reading stopped.
  private final ArrayDeque<Object> held = new ArrayDeque<>(0);

  private State state = State.PASSING;
  private @Nullable HttpRequest head;
  private long arrived;

  /// The requests whose responses have not been sent completely, including the one that arrives.
  private int unanswered;

  /// The memory of the first of these.
  private MemoryBudget.@Nullable Claim claim;

  /// @param budget the memory for large requests
  LargeBodies(
      MemoryBudget budget, HttpConnections.Site site, HttpTimeouts timeouts, int maxBodyBytes) {
    this.budget = budget;
    this.site = site;
    this.timeouts = timeouts;
    this.maxBodyBytes = maxBodyBytes;
  }

  /// Whether the body that is arriving has its memory.
  boolean isGranted() {
    return state == State.GRANTED;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (state == State.SMALL_SO_FAR && message instanceof HttpContent part) {
      arrived += part.content().readableBytes();
      if (arrived > UNCLAIMED_BYTES && unanswered > 0) {
        state = State.WAITING;
        claimAtTurn(context);
      }
    }
    if (state == State.WAITING) {
      held.add(message);
      timeouts.suspend();
      context.channel().config().setAutoRead(false);
    } else {
      pass(context, message);
    }
  }

  private void pass(ChannelHandlerContext context, Object message) {
    if (message instanceof HttpRequest request) {
      head = request;
      arrived = 0;
      unanswered++;
      boolean isCollected =
          request.decoderResult().isSuccess()
              && !RequestAggregator.beginsStream(site.streams(), request)
              && bodyBytes(request) <= maxBodyBytes;
      state = isCollected ? State.SMALL_SO_FAR : State.PASSING;
    }
    if (message instanceof LastHttpContent) {
      if (isGranted() && head != null && site.senders().mayWaitWithoutLimit(head)) {
        returnMemory();
      }
      state = State.PASSING;
      head = null;
    }
    context.fireChannelRead(message);
  }

  /// A body in chunks may have any length up to the limit.
  private long bodyBytes(HttpRequest request) {
    return HttpUtil.getContentLength(request, (long) maxBodyBytes);
  }

  private void claimAtTurn(ChannelHandlerContext context) {
    if (state != State.WAITING || unanswered > 1 || claim != null || head == null) {
      return;
    }
    Runnable granted = () -> context.executor().execute(() -> resume(context));
    var flow = site.senders().flow(head, context.channel().remoteAddress());
    claim = budget.claim(bodyBytes(head), flow, granted);
    if (claim.isImmediate()) {
      if (held.isEmpty()) {
        state = State.GRANTED;
      } else {
        granted.run();
      }
    }
  }

  private void resume(ChannelHandlerContext context) {
    if (state != State.WAITING || claim == null || !claim.isGranted()) {
      return;
    }
    state = State.GRANTED;
    timeouts.resume();
    // Before the parts are passed on: the next handlers, or the next large body, may stop it again.
    context.channel().config().setAutoRead(true);
    var parts = new ArrayDeque<>(held);
    held.clear();
    parts.forEach(part -> channelRead(context, part));
    if (context.channel().config().isAutoRead()) {
      read(context);
    }
  }

  /// The next handlers ask for the rest of a request even if auto-read is off.
  @Override
  public void read(ChannelHandlerContext context) {
    if (state != State.WAITING) {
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
          .addListener(
              _ -> {
                unanswered--;
                claimAtTurn(context);
              });
    } else {
      context.write(message, promise);
    }
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    state = State.PASSING;
    returnMemory();
    held.forEach(ReferenceCountUtil::release);
    held.clear();
  }

  private void returnMemory() {
    if (claim != null) {
      claim.release();
      claim = null;
    }
  }
}
