package sampo.api.grpc.call;

import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2LocalFlowController;
import io.netty.handler.codec.http2.Http2Stream;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.fairness.Flow;
import sampo.memory.Uploads;

/// Follows the messages of one call in its DATA frames, as soon as one of them takes more than a
/// frame, and keeps the window of the stream as [Uploads] decides. Runs on the event loop.
///
/// 1. The first bytes of a message are its length. If the message needs a claim, the window is not
///    refilled.
/// 2. The memory is claimed when the client has used half of the window, and shows by it that it
///    does send.
/// 3. The memory is returned when the call ends, when its next message begins, or when the call
///    begins a wait without limit.
final class RequestBody implements Uploads.Transport {

  /// Each gRPC message begins with a flag for compression and its length.
  private static final int PREFIX_BYTES = 5;

  private final BodyFlowControl connection;
  private final Http2LocalFlowController windows;
  private final Http2Stream stream;
  private final @Nullable ArrivingCall call;
  private int prefix;
  private int length;
  private int missing;

  /// The current message, if it takes more than a frame.
  private Uploads.@Nullable Upload upload;

  /// Bytes that gRPC has taken and that are not returned to the client's window yet.
  private int withheld;

  /// @param windows the flow control of Netty
  /// @param call null if no service has taken the call
  RequestBody(
      BodyFlowControl connection,
      Http2LocalFlowController windows,
      Http2Stream stream,
      @Nullable ArrivingCall call) {
    this.connection = connection;
    this.windows = windows;
    this.stream = stream;
    this.call = call;
  }

  /// The position behind the last message that is complete in a frame that begins with a message.
  static int behindWholeMessages(ByteBuf data) {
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

  /// Follows the bytes of a frame from a position on.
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
        if (upload != null && !upload.receive(part) && missing > 0) {
          reject(GrpcStatus.of(EtcdError.TOO_MANY_REQUESTS));
        }
      }
      if (prefix == PREFIX_BYTES && missing == 0) {
        complete();
      }
    }
    claimIfDue();
  }

  /// @param there the bytes that have arrived behind the prefix of the new message
  private void begin(int there) {
    release();
    missing = length;
    if (length < 0 || length > connection.maxMessageBytes()) {
      reject(
          ReceivedRequest.tooLarge(Integer.toUnsignedLong(length), connection.maxMessageBytes()));
    } else if (length > there) {
      if (call != null) {
        call.arriving();
      }
      upload = connection.beginUpload(length, this);
    }
  }

  /// The memory is still needed: the message is about to be served.
  private void complete() throws Http2Exception {
    prefix = 0;
    if (upload != null) {
      upload.complete();
      refill();
    }
  }

  /// Whether a message has begun, and its end has not arrived.
  boolean isUnfinished() {
    return upload != null && missing > 0;
  }

  /// Whether the bytes of an unfinished message are counted one by one.
  boolean lacksMemory() {
    return upload != null && missing > 0 && !upload.isGranted();
  }

  private boolean mustWait() {
    return upload != null
        && missing > 0
        && upload.needsClaim(windows.initialWindowSize() - PREFIX_BYTES);
  }

  /// Keeps bytes that gRPC has taken out of the window while the message needs memory.
  ///
  /// @return false if the client may send as many again
  boolean withholds(int bytes) {
    boolean mustWait = mustWait();
    withheld += mustWait ? bytes : 0;
    return mustWait;
  }

  void claimIfDue() throws Http2Exception {
    boolean isDue = mustWait() && windows.windowSize(stream) <= windows.initialWindowSize() / 2;
    if (isDue && upload != null && upload.claim()) {
      refill();
    }
  }

  private void refill() throws Http2Exception {
    int bytes = withheld;
    withheld = 0;
    windows.consumeBytes(stream, bytes);
  }

  @Override
  public Flow flow() {
    return call == null ? Flow.LOCAL : call.flow();
  }

  @Override
  public void widenWindow(int bytes) {
    try {
      windows.incrementWindowSize(stream, bytes);
    } catch (Http2Exception broken) {
      connection.resetLater(stream, broken.error());
    }
  }

  @Override
  public void resume() {
    try {
      refill();
      connection.context().flush();
    } catch (Http2Exception broken) {
      connection.resetLater(stream, broken.error());
    }
  }

  @Override
  public void expire() {
    reject(
        Status.RESOURCE_EXHAUSTED.withDescription(
            "sampo: the request of %d bytes did not arrive in time, %d are missing"
                .formatted(length, missing)));
  }

  /// Ends the call and its stream. gRPC sees the current frame first, and writes the status in a
  /// task of its own.
  private void reject(Status status) {
    missing = Integer.MAX_VALUE;
    release();
    connection
        .context()
        .executor()
        .execute(() -> {
          if (call != null) {
            call.reject(status);
          }
          connection.resetLater(stream, Http2Error.NO_ERROR);
        });
  }

  /// Returns the memory of the current message.
  void release() {
    if (upload != null) {
      upload.release();
      upload = null;
    }
  }
}
