package sampo.api.grpc.call;

import com.google.protobuf.Message;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import sampo.api.Rpc;
import sampo.fairness.Priority;
import sampo.monitoring.insight.Trace;
import sampo.monitoring.metrics.SlowCalls;
import sampo.service.request.Caller;
import sampo.service.request.LargeRead;

/// Ends a [UnaryCall] once, with the response of its service or with a failure, and reports that to
/// the metrics and to its trace. The response may become ready on any thread ([#accept]). This
/// object is then its own task for the event loop ([#run]), where everything else runs.
///
/// @param <R> the response
final class CallResponse<R extends Message>
    implements BiConsumer<@Nullable R, @Nullable Throwable>, Runnable, Caller.Completion {

  private final ServedMethod<?> method;
  private final ServerCall<?, R> call;
  private final Metadata headers;
  private final Executor eventLoop;
  private final @Nullable Http2Stream stream;
  private final CallMemory memory;
  private final long began;
  private @Nullable Trace trace;
  private int receivedBytes;
  private int sentBytes;

  private @Nullable CompletableFuture<R> pending;
  private @Nullable R response;
  private @Nullable Throwable failure;

  /// Exists only for a large response.
  private @Nullable ChunkedSend chunks;

  /// Null until the call has ended.
  private @Nullable Status status;

  /// @param stream null without a connection
  CallResponse(
      ServedMethod<?> method,
      ServerCall<?, R> call,
      Metadata headers,
      Executor eventLoop,
      @Nullable Http2Stream stream,
      CallMemory memory) {
    this.method = method;
    this.call = call;
    this.headers = headers;
    this.eventLoop = eventLoop;
    this.stream = stream;
    this.memory = memory;
    this.began = method.metrics().started();
  }

  /// When the call began, as [System#nanoTime].
  long began() {
    return began;
  }

  boolean hasEnded() {
    return status != null;
  }

  /// The request has arrived.
  void received(int bytes) {
    receivedBytes = bytes;
    method.metrics().received(bytes);
  }

  /// @param by null if the member does not observe the request
  void observe(@Nullable Trace by) {
    trace = by;
  }

  /// Ends the call with the result of its service.
  void sendWhenDone(CompletableFuture<R> result) {
    pending = result;
    if (trace != null) {
      trace.awaits(result);
    }
    var _ = result.whenComplete(this);
  }

  @Override
  public void whenCompleted(Runnable release) {
    memory.releaseWith(release);
  }

  /// The service asks for this only with a large response, before it completes that.
  @Override
  public @Nullable ChunkedSend chunks() {
    var connection = GrpcConnection.of(call);
    if (chunks == null
        && method.rpc().kind() == Rpc.Kind.CHUNKED
        && connection != null
        && stream != null) {
      chunks = new ChunkedSend(call, connection, stream);
    }
    return chunks;
  }

  @Override
  public void accept(@Nullable R result, @Nullable Throwable broken) {
    response = result;
    failure = broken;
    var observed = trace;
    if (observed != null) {
      observed.answered();
    }
    eventLoop.execute(this);
  }

  @Override
  public void run() {
    if (hasEnded() || call.isCancelled()) {
      return;
    }
    if (failure != null) {
      close(GrpcStatus.of(failure), 0);
    } else if (response != null) {
      send(response);
    }
  }

  private void send(R message) {
    sentBytes = message.getSerializedSize();
    memory.takeResponse(sentBytes);
    boolean isLarge = sentBytes > 2 * LargeRead.CHUNK_BYTES;
    var large = isLarge ? chunks() : chunks;
    if (large != null && (isLarge || large.hasKeyValues())) {
      sendInChunks(large, message);
    } else {
      call.sendHeaders(new Metadata());
      call.sendMessage(message);
      method.metrics().sent(sentBytes);
      close(Status.OK, sentBytes);
    }
  }

  private void sendInChunks(ChunkedSend large, R outline) {
    var encoded = large.encode(outline);
    if (encoded.bytes() > Integer.MAX_VALUE) {
      var text = "grpc: trying to send message larger than max (%d vs. %d)";
      fail(
          Status.RESOURCE_EXHAUSTED.withDescription(
              text.formatted(encoded.bytes(), Integer.MAX_VALUE)));
      return;
    }
    sentBytes = (int) encoded.bytes();
    var threads = method.member().bulkReads();
    var flow = Callers.of(call, headers, eventLoop).flow(method.member().permissions());
    large.start(
        encoded, task -> threads.execute(task, flow, Priority.BULK), this::closeAfterChunks);
  }

  private void closeAfterChunks(Status with) {
    if (!hasEnded()) {
      if (with.isOk()) {
        method.metrics().sent(sentBytes);
      }
      close(with, 0);
    }
  }

  /// Ends the call unless it has ended, and stops its work.
  void fail(Status with) {
    if (!hasEnded()) {
      close(with, 0);
      stopWork();
    }
  }

  /// The client has ended the call.
  void cancel() {
    if (!hasEnded()) {
      status = Status.CANCELLED;
      method.metrics().handled(GrpcStatus.ofCancelledCall().value(), began);
    }
    stopWork();
  }

  /// A request that still waits to be proposed is dropped; one that was proposed may be applied.
  private void stopWork() {
    if (pending != null) {
      pending.cancel(false);
    }
    if (chunks != null) {
      chunks.cancel();
    }
  }

  /// @param unreadBytes the size of a response that gRPC holds until the client has read it
  private void close(Status with, int unreadBytes) {
    status = with;
    memory.endWait();
    memory.beginWait(unreadBytes);
    call.close(with, new Metadata());
    method.metrics().handled(with.getCode().value(), began);
    var slow = method.context().metrics().slow();
    if (!method.rpc().isEndless() && slow.isSlow(began)) {
      slow.log(summary(with), began);
    }
  }

  private SlowCalls.Call summary(Status with) {
    return new SlowCalls.Call(
        call.getMethodDescriptor().getFullMethodName(),
        call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR),
        with.getCode().name(),
        receivedBytes,
        sentBytes,
        trace == null ? "" : trace.summary());
  }

  /// The client has the response, or has gone.
  void completed() {
    if (trace != null) {
      trace.ended(response, GrpcStatus.text(status == null ? Status.CANCELLED : status), sentBytes);
      trace = null;
    }
  }
}
