package sampo.api.grpc.call;

import io.grpc.Attributes;
import io.grpc.Status;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameWriter;
import io.netty.handler.codec.http2.Http2LocalFlowController;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.fairness.Flow;
import sampo.memory.MemoryBudget;
import sampo.memory.RequestMemory;

/// Lets clients send large messages only when there is memory for them. It replaces the flow
/// control of one HTTP/2 connection (https://www.rfc-editor.org/rfc/rfc9113#section-5.2), through
/// which all bytes of all calls pass.
///
/// 1. A message that arrives in one frame is served at once. It needs nothing of what follows.
/// 2. The first bytes of any other message are its length. The client can send [#WINDOW_BYTES] of
///    it.
/// 3. Memory for the whole message is claimed when half of that has arrived. When it is granted,
///    the client may send the rest.
/// 4. The memory is returned when the call ends, when its next message begins, or when the call
///    begins a wait without limit.
///
/// A client that does not send what it has announced loses the memory again: its call fails at its
/// [ArrivalTimeout], which does not run while the member withholds the window.
public final class BodyFlowControl implements Http2LocalFlowController {

  /// The attribute of a connection's calls that holds its flow control.
  public static final Attributes.Key<BodyFlowControl> OF_CONNECTION =
      Attributes.Key.create("body-flow-control");

  /// The bytes of a call that a client may send before the member has looked at them: the default
  /// of HTTP/2, which clients use before they know another value.
  public static final int WINDOW_BYTES = 65_535;

  /// The window of the connection, which is refilled as soon as bytes arrive. It only bounds what
  /// is on the way.
  private static final int CONNECTION_WINDOW_BYTES = 1 << 20;

  /// Each gRPC message begins with a flag for compression and its length.
  private static final int PREFIX_BYTES = 5;

  /// The calls of a connection with more are the first to be rejected when memory is tight.
  private static final int LIGHT_CALLS = 32;

  /// A call that can be refused before its request is complete.
  interface Call {
    void refuse(Status status);

    /// A request has begun to arrive. This class now limits its time.
    default void arriving() {}

    /// The sender of the request.
    Flow flow();
  }

  private final GrpcHttp2ConnectionHandler handler;
  private final Http2Connection connection;
  private final Http2LocalFlowController windows;
  private final RequestMemory memory;
  private final int maxMessageBytes;
  private final Http2Connection.PropertyKey bodyKey;
  private final Http2Connection.PropertyKey callKey;
  private @Nullable ChannelHandlerContext context;

  private BodyFlowControl(
      GrpcHttp2ConnectionHandler handler, RequestMemory memory, int maxMessageBytes) {
    this.handler = handler;
    this.connection = handler.connection();
    this.windows = connection.local().flowController();
    this.memory = memory;
    this.maxMessageBytes = maxMessageBytes;
    this.bodyKey = connection.newKey();
    this.callKey = connection.newKey();
  }

  /// Replaces the flow control of a new connection.
  ///
  /// @param maxMessageBytes size limit of a message
  public static BodyFlowControl install(
      GrpcHttp2ConnectionHandler handler, RequestMemory memory, int maxMessageBytes) {
    var control = new BodyFlowControl(handler, memory, maxMessageBytes);
    control.connection.local().flowController(control);
    control.connection.addListener(
        new Http2ConnectionAdapter() {
          @Override
          public void onStreamAdded(Http2Stream stream) {
            control.limitHeaderTable();
          }

          @Override
          public void onStreamClosed(Http2Stream stream) {
            Body body = stream.getProperty(control.bodyKey);
            if (body != null) {
              body.close();
            }
          }
        });
    return control;
  }

  /// Notes the call of the newest stream. To be called when the call begins, before its first
  /// message.
  @Nullable Http2Stream begin(Call call) {
    var stream = connection.stream(connection.remote().lastStreamCreated());
    if (stream != null) {
      stream.setProperty(callKey, call);
    }
    return stream;
  }

  /// Returns the memory of a call's complete message before the call ends.
  void returnMemory(Http2Stream stream) {
    Body body = stream.getProperty(bodyKey);
    if (body != null && !body.unfinished) {
      body.returnMemory();
    }
  }

  /// Whether the connection has few calls.
  boolean isLight() {
    return connection.numActiveStreams() <= LIGHT_CALLS;
  }

  /// The way to send frames on a stream of this connection.
  ChunkedSend.Target target(Http2Stream stream) {
    return new ChunkedSend.Target(context(), handler.encoder(), stream);
  }

  /// A client may allow any number of headers that the member keeps to repeat them by their
  /// numbers. The member would search them for each header that it sends.
  private void limitHeaderTable() {
    var headers = handler.encoder().configuration().headersConfiguration();
    if (headers.maxHeaderTableSize() > Http2CodecUtil.DEFAULT_HEADER_TABLE_SIZE) {
      try {
        headers.maxHeaderTableSize(Http2CodecUtil.DEFAULT_HEADER_TABLE_SIZE);
      } catch (Http2Exception impossible) {
        throw new IllegalStateException(impossible);
      }
    }
  }

  private void reset(Http2Stream stream, Http2Error error) {
    var active = context;
    if (active != null && connection.stream(stream.id()) == stream) {
      var _ = handler.resetStream(active, stream.id(), error.code(), active.newPromise());
      active.flush();
    }
  }

  private ChannelHandlerContext context() {
    var active = context;
    if (active == null) {
      throw new IllegalStateException("bytes before the connection is active");
    }
    return active;
  }

  @Override
  public void receiveFlowControlledFrame(
      @Nullable Http2Stream stream, ByteBuf data, int padding, boolean endOfStream)
      throws Http2Exception {
    windows.receiveFlowControlledFrame(stream, data, padding, endOfStream);
    if (stream == null) {
      return;
    }
    Body body = stream.getProperty(bodyKey);
    int from = body == null ? behindWholeMessages(data) : data.readerIndex();
    if (from < data.writerIndex()) {
      if (body == null) {
        body = new Body(stream);
        stream.setProperty(bodyKey, body);
      }
      body.receive(data, from);
    }
  }

  /// The position behind the last message that is complete in this frame.
  private static int behindWholeMessages(ByteBuf data) {
    int at = data.readerIndex();
    int end = data.writerIndex();
    while (end - at >= PREFIX_BYTES) {
      int length = data.getInt(at + 1);
      if (length < 0 || length > end - at - PREFIX_BYTES) {
        return at;
      }
      at += PREFIX_BYTES + length;
    }
    return at;
  }

  /// Lets the client send more, unless its message still waits for memory.
  ///
  /// @param stream null if the bytes have arrived after the end of their stream
  @Override
  public boolean consumeBytes(@Nullable Http2Stream stream, int bytes) throws Http2Exception {
    Body body = stream == null ? null : stream.getProperty(bodyKey);
    if (body != null && body.large) {
      body.withheld += bytes;
      return false;
    }
    return windows.consumeBytes(stream, bytes);
  }

  /// The messages of a stream, as soon as one of them takes more than a frame.
  private final class Body {
    private final Http2Stream stream;
    private int prefix;
    private int length;
    private int missing;

    /// Whether the end of the current message has not arrived.
    private boolean unfinished;

    /// Whether the message is larger than the client's window, and has no memory yet.
    private boolean large;

    private MemoryBudget.@Nullable Claim claim;
    private @Nullable Future<?> ticks;

    /// Bytes that gRPC has taken and that are not returned to the client's window yet.
    private int withheld;

    Body(Http2Stream stream) {
      this.stream = stream;
    }

    void receive(ByteBuf data, int from) throws Http2Exception {
      int end = data.writerIndex();
      for (int at = from; at < end; ) {
        if (prefix < PREFIX_BYTES) {
          int next = data.getByte(at++) & 0xff;
          length = prefix == 0 ? 0 : length << 8 | next;
          if (++prefix == PREFIX_BYTES) {
            begin(end - at);
          }
        } else {
          int part = Math.min(missing, end - at);
          missing -= part;
          at += part;
        }
        if (prefix == PREFIX_BYTES && missing == 0) {
          complete();
        }
      }
      if (large && claim == null && length - missing >= WINDOW_BYTES / 2) {
        claimMemory();
      }
    }

    /// A message begins.
    ///
    /// @param there the bytes that have arrived behind its prefix
    private void begin(int there) {
      returnMemory();
      missing = length;
      if (length < 0 || length > maxMessageBytes) {
        missing = Integer.MAX_VALUE;
        refuse(ReceivedRequest.tooLarge(Integer.toUnsignedLong(length), maxMessageBytes));
      } else if (length > there) {
        Call call = stream.getProperty(callKey);
        if (call != null) {
          call.arriving();
        }
        if (memory.begin(isLight())) {
          unfinished = true;
          large = length > WINDOW_BYTES - PREFIX_BYTES;
          startTicks();
        } else {
          refuse(GrpcStatus.of(EtcdError.TOO_MANY_REQUESTS));
        }
      }
    }

    /// Asks for memory once the client has used half of its window, and shows by it that it does
    /// send the message.
    private void claimMemory() throws Http2Exception {
      var loop = context().executor();
      Call call = stream.getProperty(callKey);
      var flow = call == null ? Flow.LOCAL : call.flow();
      var open = memory.budget().claim(length, flow, () -> loop.execute(this::grantedLater));
      claim = open;
      stopTicks();
      if (open.isImmediate()) {
        letSend();
      }
    }

    private void grantedLater() {
      if (!large || claim == null || !claim.isGranted()) {
        return;
      }
      try {
        letSend();
        context().flush();
      } catch (Http2Exception broken) {
        reset(stream, broken.error());
      }
    }

    private void letSend() throws Http2Exception {
      large = false;
      startTicks();
      windows.incrementWindowSize(stream, length);
      int bytes = withheld;
      withheld = 0;
      windows.consumeBytes(stream, bytes);
    }

    private void startTicks() {
      var timeout = new ArrivalTimeout(memory.timeout(), missing);
      long nanos = ArrivalTimeout.TICK.toNanos();
      ticks =
          context()
              .executor()
              .scheduleWithFixedDelay(() -> tick(timeout), nanos, nanos, TimeUnit.NANOSECONDS);
    }

    private void tick(ArrivalTimeout timeout) {
      if (timeout.expiresAtTick(missing, memory.isScarce())) {
        stopTicks();
        refuse(
            Status.RESOURCE_EXHAUSTED.withDescription(
                "sampo: the request of %d bytes did not arrive in time, %d are missing"
                    .formatted(length, missing)));
      }
    }

    private void stopTicks() {
      if (ticks != null) {
        ticks.cancel(false);
        ticks = null;
      }
    }

    /// The memory is still needed: the message is about to be served.
    private void complete() throws Http2Exception {
      prefix = 0;
      large = false;
      finish();
      if (claim != null) {
        windows.incrementWindowSize(stream, -length);
      }
    }

    private void finish() {
      stopTicks();
      if (unfinished) {
        unfinished = false;
        memory.end();
      }
    }

    /// Answers the call and ends its stream. gRPC sees the current frame first.
    private void refuse(Status status) {
      context()
          .executor()
          .execute(
              () -> {
                Call call = stream.getProperty(callKey);
                if (call != null) {
                  call.refuse(status);
                }
                // gRPC writes the answer in a task of its own.
                context().executor().execute(() -> reset(stream, Http2Error.NO_ERROR));
              });
    }

    private void returnMemory() {
      if (claim != null) {
        claim.release();
        claim = null;
      }
    }

    void close() {
      finish();
      returnMemory();
    }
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
  public void initialWindowSize(int bytes) throws Http2Exception {
    windows.initialWindowSize(bytes);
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
