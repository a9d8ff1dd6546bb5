package sampo.api.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.service.request.Pump;
import sampo.service.request.ResponseStream;

/// Sends the body of a large response at the speed of the client. Runs on the event loop.
final class ChunkedBody implements ResponseStream<ByteBuf> {

  private static final Logger LOGGER = LoggerFactory.getLogger(ChunkedBody.class);

  private final ChannelHandlerContext context;
  private final Consumer<ChannelFuture> ended;
  private final Pump<ByteBuf> pump;
  private boolean isWriting;

  private ChunkedBody(
      ChannelHandlerContext context, Response.Chunked body, Consumer<ChannelFuture> ended) {
    this.context = context;
    this.ended = ended;
    this.pump = Pump.ofResponse(this, this::onEventLoop, body.reader());
  }

  /// Sends a body after its head. It stops when a chunk cannot be written.
  ///
  /// @param ended gets the write of the body's end
  static void send(
      ChannelHandlerContext context, Response.Chunked body, Consumer<ChannelFuture> ended) {
    new ChunkedBody(context, body, ended).pump.start(body.source());
  }

  private void onEventLoop(Runnable task) {
    try {
      context.executor().execute(task);
    } catch (RejectedExecutionException stopped) {
      LOGGER.debug("the member has stopped during a response", stopped);
    }
  }

  @Override
  public boolean isReady() {
    return !isWriting;
  }

  @Override
  public void send(ByteBuf chunk) {
    isWriting = true;
    context
        .writeAndFlush(new DefaultHttpContent(chunk))
        .addListener(done -> onEventLoop(() -> written(done.isSuccess())));
  }

  private void written(boolean isSuccess) {
    isWriting = false;
    if (isSuccess) {
      pump.ready();
    } else {
      pump.gone();
    }
  }

  @Override
  public void pull() {}

  @Override
  public void end() {
    ended.accept(context.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT));
  }

  /// The status has been sent, so only the missing end can tell the client.
  @Override
  public void fail(Throwable why) {
    LOGGER.warn("closing the connection of {}: its response failed", context.channel(), why);
    // A close from here passes only the handlers between this one and the socket.
    context.close();
  }
}
