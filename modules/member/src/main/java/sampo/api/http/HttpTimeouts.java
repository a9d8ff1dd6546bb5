package sampo.api.http;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.LastHttpContent;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import sampo.util.time.Time;

/// Closes a connection that takes too long for the head of a request, pauses within a body, or is
/// idle for too long. [LargeBodies] limits the time of a body that is collected. There is no
/// timeout while the client waits for a response, nor while it sends on a stream whose response has
/// begun. This handler is placed behind the HTTP codec.
final class HttpTimeouts extends ChannelDuplexHandler {

  private final Duration requestTimeout;
  private final Duration idleTimeout;
  private final Time time;
  private Time.@Nullable Timer deadline;
  private boolean reading;
  private boolean isSuspended;
  private @Nullable ChannelHandlerContext added;

  HttpTimeouts(Duration requestTimeout, Duration idleTimeout, Time time) {
    this.requestTimeout = requestTimeout;
    this.idleTimeout = idleTimeout;
    this.time = time;
  }

  /// The first bytes of a request have arrived when this handler is added.
  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    added = context;
    closeAfter(context, requestTimeout);
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    cancel();
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (message instanceof LastHttpContent) {
      reading = false;
      cancel();
    } else if (!reading || deadline != null) {
      reading = true;
      closeAfter(context, requestTimeout);
    }
    context.fireChannelRead(message);
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    if (message instanceof LastHttpContent) {
      if (!reading) {
        closeAfter(context, idleTimeout);
      } else if (deadline == null) {
        // The client may send the rest of a request that has been answered.
        closeAfter(context, requestTimeout);
      }
    } else if (message instanceof HttpResponse) {
      cancel();
    }
    context.write(message, promise);
  }

  /// Whether part of a request has arrived but not its end.
  boolean isReading() {
    return reading;
  }

  /// Stops all timeouts until [#resume], while a body is collected.
  void suspend() {
    isSuspended = true;
    cancel();
  }

  /// The body has arrived. The next request may have begun.
  void resume() {
    isSuspended = false;
    if (reading && added != null) {
      closeAfter(added, requestTimeout);
    }
  }

  private void closeAfter(ChannelHandlerContext context, Duration timeout) {
    cancel();
    if (isSuspended) {
      return;
    }
    deadline = time.schedule(timeout, context.executor(), context::close);
  }

  private void cancel() {
    if (deadline != null) {
      deadline.cancel();
      deadline = null;
    }
  }
}
