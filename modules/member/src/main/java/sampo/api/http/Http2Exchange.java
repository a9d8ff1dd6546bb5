package sampo.api.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.AbstractChannel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.HttpConversionUtil;
import java.net.SocketAddress;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import sampo.api.LingeringClose;

/// A stream of HTTP/2 as a channel with one request and its response, so that the handlers of
/// HTTP/1.1 serve it. Netty's own channels for streams need a connection handler that gRPC does not
/// use. Runs on the event loop of the connection.
///
/// - A channel that does not read does not refill the window of its stream.
/// - A write is complete when flow control has passed it to the socket.
/// - The channel closes with its stream. If it is closed first, it resets the stream.
final class Http2Exchange extends AbstractChannel {

  private static final ChannelMetadata METADATA = new ChannelMetadata(false);

  private final ChannelConfig config = new DefaultChannelConfig(this);
  private final ChannelHandlerContext connection;
  private final Http2ConnectionHandler handler;
  private final Http2Stream stream;

  /// The response to HEAD has no body.
  private final boolean omitsBody;

  /// The bytes of the request that are not returned to the client's window yet.
  private int withheld;

  private boolean hasBegun;
  private boolean isWriting;
  private boolean isAnswered;
  private boolean isOpen = true;

  Http2Exchange(
      ChannelHandlerContext connection,
      Http2ConnectionHandler handler,
      Http2Stream stream,
      HttpMethod method) {
    super(connection.channel());
    this.connection = connection;
    this.handler = handler;
    this.stream = stream;
    this.omitsBody = method.equals(HttpMethod.HEAD);
  }

  /// Passes on the head of the request.
  void receive(HttpRequest head, boolean isLast) {
    if (!isOpen) {
      return;
    }
    hasBegun = true;
    pipeline().fireChannelRead(head);
    if (isLast) {
      receiveEnd();
    }
  }

  /// Passes on a part of the body, and returns the bytes that the client may send again.
  int receive(ByteBuf data, boolean isLast) {
    int bytes = data.readableBytes();
    if (isOpen && bytes > 0) {
      // A slice would keep the bytes of other streams, which nobody counts.
      pipeline().fireChannelRead(new DefaultHttpContent(data.copy()));
    }
    if (isLast) {
      receiveEnd();
    }
    if (isOpen && !config.isAutoRead()) {
      withheld += bytes;
      return 0;
    }
    return bytes;
  }

  void receiveEnd() {
    if (isOpen) {
      pipeline().fireChannelRead(LastHttpContent.EMPTY_LAST_CONTENT);
    }
  }

  /// Changes how much of its body the client may send without waiting for a round trip.
  void widenWindow(int bytes) {
    if (stream.state() == Http2Stream.State.CLOSED) {
      return;
    }
    try {
      handler.decoder().flowController().incrementWindowSize(stream, bytes);
      parent().flush();
    } catch (Http2Exception broken) {
      closeNow();
    }
  }

  @Override
  protected void doBeginRead() throws Http2Exception {
    int bytes = withheld;
    withheld = 0;
    if (handler.decoder().flowController().consumeBytes(stream, bytes)) {
      parent().flush();
    }
  }

  /// The stream has ended, was reset, or has lost its connection.
  void streamClosed() {
    later(this::closeNow);
  }

  private void closeNow() {
    unsafe().close(unsafe().voidPromise());
  }

  /// Runs a task outside of Netty's flow control, unless the event loop has ended.
  private void later(Runnable task) {
    try {
      eventLoop().execute(task);
    } catch (RejectedExecutionException stopped) {
      closeNow();
    }
  }

  @Override
  protected void doWrite(ChannelOutboundBuffer waiting) {
    var message = isWriting ? null : waiting.current();
    if (message != null) {
      isWriting = true;
      send(message).addListener(sent -> later(() -> written(waiting, sent.isSuccess())));
      parent().flush();
    }
  }

  private void written(ChannelOutboundBuffer waiting, boolean isSuccess) {
    if (isOpen && isSuccess) {
      waiting.remove();
    }
    isWriting = false;
    if (!isSuccess || isAnswered) {
      closeNow();
    } else if (isOpen) {
      doWrite(waiting);
    }
  }

  /// Sends a head, a part of a body, or both. Any other message only awaits those before it.
  private ChannelFuture send(Object message) {
    var encoder = handler.encoder();
    var sent = connection.newSucceededFuture();
    if (message instanceof HttpResponse head) {
      var headers = HttpConversionUtil.toHttp2Headers(head, false);
      sent =
          encoder.writeHeaders(connection, stream.id(), headers, 0, false, connection.newPromise());
      if (head.status().codeClass() == HttpStatusClass.INFORMATIONAL) {
        return sent;
      }
    }
    if (message instanceof HttpContent part) {
      isAnswered = part instanceof LastHttpContent;
      var data = omitsBody ? Unpooled.EMPTY_BUFFER : part.content().retainedDuplicate();
      sent =
          encoder.writeData(connection, stream.id(), data, 0, isAnswered, connection.newPromise());
    }
    return sent;
  }

  @Override
  protected void doClose() {
    isOpen = false;
    if (!isAnswered || isWriting) {
      // A client may retry a request that was not looked at.
      reset(hasBegun ? Http2Error.CANCEL : Http2Error.REFUSED_STREAM);
    } else if (stream.state() != Http2Stream.State.CLOSED) {
      // The rest of the request may be on its way. After a reset it would cause a second one, with
      // an error, for which a client may drop the response.
      var _ =
          eventLoop()
              .schedule(
                  () -> reset(Http2Error.NO_ERROR),
                  LingeringClose.LINGER.toMillis(),
                  TimeUnit.MILLISECONDS);
    }
  }

  private void reset(Http2Error error) {
    if (stream.state() != Http2Stream.State.CLOSED) {
      var _ = handler.resetStream(connection, stream.id(), error.code(), connection.newPromise());
      parent().flush();
    }
  }

  // -- the rest is that of the connection, or has no meaning for a stream

  @Override
  public ChannelConfig config() {
    return config;
  }

  @Override
  public boolean isOpen() {
    return isOpen;
  }

  @Override
  public boolean isActive() {
    return isOpen;
  }

  @Override
  public ChannelMetadata metadata() {
    return METADATA;
  }

  @Override
  protected SocketAddress localAddress0() {
    return parent().localAddress();
  }

  @Override
  protected SocketAddress remoteAddress0() {
    return parent().remoteAddress();
  }

  @Override
  protected boolean isCompatible(EventLoop loop) {
    return true;
  }

  @Override
  protected void doDisconnect() {
    doClose();
  }

  @Override
  protected void doBind(SocketAddress address) {
    throw new UnsupportedOperationException();
  }

  @Override
  protected AbstractUnsafe newUnsafe() {
    return new AbstractUnsafe() {
      @Override
      public void connect(SocketAddress remote, SocketAddress local, ChannelPromise promise) {
        promise.setFailure(new UnsupportedOperationException());
      }
    };
  }
}
