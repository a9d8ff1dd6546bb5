package sampo.api.grpc.call;

import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2FrameWriter;
import io.netty.handler.codec.http2.Http2LocalFlowController;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import java.time.Duration;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import sampo.memory.RequestMemory;
import sampo.memory.Uploads;
import sampo.util.time.Time;

/// Applies [Uploads] to the calls of gRPC. It replaces the flow control of one HTTP/2 connection
/// (https://www.rfc-editor.org/rfc/rfc9113#section-5.2), and sees the DATA frames of all calls
/// before gRPC does. A message that arrives in one frame is served at once. Any other gives its
/// stream a [RequestBody].
///
/// In a burst, the member narrows the window of each stream. Withholding the window of the
/// connection would not do: the client spreads it over all its requests, and none would end. A
/// limit of streams comes too late, and would reject watches.
public final class BodyFlowControl implements Http2LocalFlowController {

  /// The window of the connection, which is refilled as soon as bytes arrive. It only bounds what
  /// is on the way.
  private static final int CONNECTION_WINDOW_BYTES = 1 << 20;

  private final GrpcHttp2ConnectionHandler handler;
  private final Http2Connection connection;
  private final Http2LocalFlowController windows;
  private final Uploads uploads;
  private final Duration timeout;
  private final int maxMessageBytes;
  private final Http2Connection.PropertyKey bodyKey;
  private final Http2Connection.PropertyKey callKey;
  private @Nullable ChannelHandlerContext context;

  private BodyFlowControl(
      GrpcHttp2ConnectionHandler handler,
      Executor eventLoop,
      Time time,
      RequestMemory memory,
      int maxMessageBytes) {
    this.handler = handler;
    this.connection = handler.connection();
    this.windows = connection.local().flowController();
    this.uploads = new Uploads(eventLoop, time, memory, this::announceWindow);
    this.timeout = memory.timeout();
    this.maxMessageBytes = maxMessageBytes;
    this.bodyKey = connection.newKey();
    this.callKey = connection.newKey();
  }

  /// Replaces the flow control of a new connection.
  ///
  /// @param maxMessageBytes size limit of a message
  static BodyFlowControl install(
      GrpcHttp2ConnectionHandler handler,
      Executor eventLoop,
      Time time,
      RequestMemory memory,
      int maxMessageBytes) {
    var control = new BodyFlowControl(handler, eventLoop, time, memory, maxMessageBytes);
    handler.decoder().frameListener(control.new Frames(handler.decoder().frameListener()));
    control.connection.local().flowController(control);
    control.connection.addListener(
        new Http2ConnectionAdapter() {
          @Override
          public void onStreamClosed(Http2Stream stream) {
            RequestBody body = stream.getProperty(control.bodyKey);
            if (body != null) {
              body.release();
            }
          }
        });
    return control;
  }

  /// Notes the call of the newest stream. To be called when the call begins, before its first
  /// message.
  @Nullable Http2Stream begin(ArrivingCall call) {
    var stream = connection.stream(connection.remote().lastStreamCreated());
    if (stream != null) {
      stream.setProperty(callKey, call);
    }
    return stream;
  }

  /// Returns the memory of a call's complete message before the call ends.
  void returnMemory(Http2Stream stream) {
    RequestBody body = stream.getProperty(bodyKey);
    if (body != null && !body.isUnfinished()) {
      body.release();
    }
  }

  /// The admission of the requests of this connection.
  public Uploads uploads() {
    return uploads;
  }

  Uploads.Upload beginUpload(int length, RequestBody body) {
    return uploads.begin(length, timeout, body);
  }

  int maxMessageBytes() {
    return maxMessageBytes;
  }

  private void announceWindow(int bytes) {
    var active = context();
    var settings = new Http2Settings().initialWindowSize(bytes);
    var _ = handler.encoder().writeSettings(active, settings, active.newPromise());
    active.flush();
  }

  /// Resets a stream after the tasks that the event loop has now, unless it has ended by then.
  void resetLater(Http2Stream stream, Http2Error error) {
    var active = context();
    active
        .executor()
        .execute(() -> {
          if (connection.stream(stream.id()) == stream) {
            var _ = handler.resetStream(active, stream.id(), error.code(), active.newPromise());
            active.flush();
          }
        });
  }

  /// The context of gRPC's handler of the connection.
  ChannelHandlerContext context() {
    var active = context;
    if (active == null) {
      throw new IllegalStateException("bytes before the connection is active");
    }
    return active;
  }

  /// Follows the messages in the frames of all calls.
  private final class Frames extends Http2FrameListenerDecorator {

    Frames(Http2FrameListener grpc) {
      super(grpc);
    }

    @Override
    public int onDataRead(ChannelHandlerContext at, int id, ByteBuf data, int padding, boolean last)
        throws Http2Exception {
      if (!follow(connection.stream(id), data)) {
        return listener.onDataRead(at, id, data, padding, last);
      }
      // A slice would keep all bytes that were read with it, which nobody counts.
      var copy = data.copy();
      try {
        return listener.onDataRead(at, id, copy, padding, last);
      } finally {
        copy.release();
      }
    }

    /// Returns whether the frame ends with the first bytes of a message.
    private boolean follow(Http2Stream stream, ByteBuf data) throws Http2Exception {
      RequestBody body = stream.getProperty(bodyKey);
      int from = body == null ? RequestBody.behindWholeMessages(data) : data.readerIndex();
      if (from == data.writerIndex()) {
        return false;
      }
      if (body == null) {
        body = new RequestBody(BodyFlowControl.this, windows, stream, stream.getProperty(callKey));
        stream.setProperty(bodyKey, body);
      }
      body.receive(data, from);
      return body.lacksMemory();
    }
  }

  /// Lets the client send more, unless its message still waits for memory.
  ///
  /// @param stream null if the bytes have arrived after the end of their stream
  @Override
  public boolean consumeBytes(@Nullable Http2Stream stream, int bytes) throws Http2Exception {
    RequestBody body = stream == null ? null : stream.getProperty(bodyKey);
    return (body == null || !body.withholds(bytes)) && windows.consumeBytes(stream, bytes);
  }

  /// The client has acknowledged another window. A narrower one may be used up already, so that the
  /// client sends nothing that would cause a claim or a refill.
  @Override
  public void initialWindowSize(int bytes) throws Http2Exception {
    windows.initialWindowSize(bytes);
    connection.forEachActiveStream(stream -> {
      RequestBody body = stream.getProperty(bodyKey);
      if (body != null) {
        body.claimIfDue();
      }
      windows.incrementWindowSize(stream, 0);
      return true;
    });
  }

  // -- the rest of the flow control is unchanged

  @Override
  public Http2LocalFlowController frameWriter(Http2FrameWriter writer) {
    windows.frameWriter(writer);
    return this;
  }

  @Override
  public void channelHandlerContext(ChannelHandlerContext active) throws Http2Exception {
    context = active;
    windows.channelHandlerContext(active);
  }

  /// gRPC would give the connection the window of a single call.
  @Override
  public void incrementWindowSize(Http2Stream stream, int delta) throws Http2Exception {
    boolean whole = stream.id() == connection.connectionStream().id();
    windows.incrementWindowSize(
        stream, whole ? CONNECTION_WINDOW_BYTES - windows.windowSize(stream) : delta);
  }

  @Override
  public int unconsumedBytes(Http2Stream stream) {
    return windows.unconsumedBytes(stream);
  }

  @Override
  public int initialWindowSize(Http2Stream stream) {
    return windows.initialWindowSize(stream);
  }

  @Override
  public void receiveFlowControlledFrame(
      @Nullable Http2Stream stream, ByteBuf data, int padding, boolean endOfStream)
      throws Http2Exception {
    windows.receiveFlowControlledFrame(stream, data, padding, endOfStream);
  }

  @Override
  public int initialWindowSize() {
    return windows.initialWindowSize();
  }

  @Override
  public int windowSize(Http2Stream stream) {
    return windows.windowSize(stream);
  }
}
