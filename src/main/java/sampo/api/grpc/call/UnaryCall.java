package sampo.api.grpc.call;

import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.fairness.Flow;
import sampo.fairness.Priority;
import sampo.insight.Trace;
import sampo.memory.ClientWaits;
import sampo.metrics.GrpcMetrics;
import sampo.metrics.SlowCalls;
import sampo.service.request.Caller;
import sampo.service.request.LargeRead;
import sampo.state.mvcc.read.KeyValueSource;

/// A unary call: one request, one response. It runs on the event loop of its connection; only the
/// response may become ready on another thread.
///
/// One object has several roles, which saves allocations for each call:
///
/// - the listener of the gRPC call,
/// - the callback of the response's future ([#accept]),
/// - the task that sends the response on the event loop ([#run]),
/// - the [Caller.Completion] that tells the service when the response has left memory
///   ([#whenCompleted]),
/// - the transport that takes the key-values of a large response ([#insert]),
/// - the call that is refused when there is no memory for its request ([#refuse]).
///
/// @param <Q> the request
/// @param <R> the response
final class UnaryCall<Q extends Message, R extends MessageLite>
    extends ServerCall.Listener<ReceivedRequest<Q>>
    implements BiConsumer<@Nullable R, @Nullable Throwable>,
        Runnable,
        Caller.Completion,
        Caller.Chunks,
        BodyFlowControl.Call {

  /// A message up to this size is part of [ClientMemory#CALL_BYTES].
  private static final int SMALL_BYTES = 1 << 10;

  /// Calls the service method.
  @FunctionalInterface
  public interface Handler<Q, R> {
    CompletableFuture<R> call(Q request, Caller caller);
  }

  enum Kind {
    PLAIN,
    /// The response may wait for other clients without limit, as that of Lock does.
    BLOCKING,
    /// A large response is sent in chunks ([ChunkedSend]).
    CHUNKED
  }

  /// The objects that all calls of one method share.
  record MethodContext<Q extends Message, R>(
      Handler<Q, R> handler,
      Kind kind,
      ServiceBuilder.Context context,
      GrpcMetrics.Method metrics) {

    boolean blocking() {
      return kind == Kind.BLOCKING;
    }

    SlowCalls slow() {
      return context.metrics().slow();
    }
  }

  private final MethodContext<Q, R> method;
  private final ServerCall<ReceivedRequest<Q>, R> call;
  private final Metadata headers;
  private final Executor eventLoop;
  private final long began;
  private final @Nullable Runnable stop;
  private final @Nullable BodyFlowControl connection;
  private final @Nullable Http2Stream stream;
  private List<KeyValueSource> omitted = List.of();
  private @Nullable Executor reader;
  private @Nullable ChunkedSend sending;
  private int sentBytes;

  /// 1 if the call counts as rejected for lack of memory.
  private int rejected;

  private @Nullable ReceivedRequest<Q> received;
  private int receivedBytes;
  private @Nullable CompletableFuture<R> answer;
  private @Nullable R response;
  private @Nullable Throwable failure;
  private boolean ended;
  private boolean completed;
  private @Nullable Trace trace;
  private Status status = Status.CANCELLED;
  private @Nullable Runnable release;
  private ClientWaits.@Nullable Wait wait;

  /// The memory that this call takes besides [ClientMemory#CALL_BYTES].
  private long taken;

  private long takenLasting;

  UnaryCall(MethodContext<Q, R> method, ServerCall<ReceivedRequest<Q>, R> call, Metadata headers) {
    this.method = method;
    this.call = call;
    this.headers = headers;
    this.eventLoop = EventLoopExecutor.of(call);
    this.began = method.metrics.started();
    this.stop = method.blocking() ? this::closeForShutdown : null;
    if (stop == null) {
      method.context.inFlight().begin();
    } else {
      method.context.inFlight().add(stop);
    }
    this.connection = call.getAttributes().get(BodyFlowControl.OF_CONNECTION);
    this.stream = connection == null ? null : connection.begin(this);
    // One more than expected, so that a second request is noticed and refused.
    call.request(2);
    var memory = method.context.memory();
    boolean isHeavy = connection != null && !connection.isLight();
    if (memory.beginCall(method.blocking()) && !(isHeavy && memory.calls().isTight())) {
      wait = CallWaits.begin(call, 0);
    } else {
      rejected = method.blocking() ? 0 : 1;
      memory.countRejected(rejected);
      close(GrpcStatus.of(EtcdError.TOO_MANY_REQUESTS));
    }
  }

  @Override
  public void arriving() {
    endWait();
  }

  @Override
  public Flow flow() {
    var permissions = method.context.checks().member().permissions();
    return Callers.of(call, headers, eventLoop).flow(permissions);
  }

  private void endWait() {
    if (wait != null) {
      wait.end();
      wait = null;
    }
  }

  /// Takes memory for a message that is not a small one.
  private void take(int bytes) {
    if (bytes > SMALL_BYTES) {
      var _ = method.context.memory().calls().take(bytes);
      taken += bytes;
    }
  }

  /// A request that may wait without limit must not hold the memory that others wait for.
  private void takeLasting(int bytes) {
    if (bytes <= SMALL_BYTES) {
      return;
    }
    takenLasting += bytes;
    if (!method.context.memory().takeLasting(bytes) && !ended) {
      close(GrpcStatus.of(EtcdError.TOO_MANY_REQUESTS));
    }
    if (connection != null && stream != null) {
      connection.returnMemory(stream);
    }
  }

  @Override
  public void onMessage(ReceivedRequest<Q> message) {
    if (received != null) {
      close(Status.INTERNAL.withDescription("Too many requests"));
    }
    received = message;
    if (method.blocking()) {
      takeLasting(message.bytes());
    } else {
      take(message.bytes());
    }
    if (wait == null && !ended) {
      wait = CallWaits.begin(call, 0);
    }
  }

  @Override
  public void onHalfClose() {
    var request = received;
    if (ended) {
      return;
    }
    if (request == null) {
      close(Status.INTERNAL.withDescription("Half-closed without a request"));
      return;
    }
    // The request is not kept: its service may hold it in another form already.
    received = null;
    receivedBytes = request.bytes();
    method.metrics.received(receivedBytes);
    endWait();
    var decoded = request.decode();
    var message = decoded.message();
    if (message == null) {
      close(decoded.status());
      return;
    }
    serve(message);
  }

  /// The service of a blocking call reads for itself, and must not keep the memory of these reads
  /// while it waits: the waiters before it may need that to proceed.
  private Caller.Completion completion() {
    if (method.blocking()) {
      return Caller.Completion.IMMEDIATE;
    }
    var passed =
        method.kind == Kind.CHUNKED && stream == null ? PassedCompletion.of(headers) : null;
    return passed == null ? this : passed;
  }

  private void serve(Q message) {
    var caller = Callers.of(call, headers, eventLoop, completion());
    var member = method.context.checks().member();
    trace =
        CallTraces.begin(member, call, message, caller, receivedBytes, began, method.blocking());
    var refused = method.context.checks().refuse(headers, message);
    if (refused != null) {
      close(GrpcStatus.of(refused));
      return;
    }
    var future = method.handler.call(message, caller);
    answer = future;
    if (trace != null) {
      trace.awaits(future);
    }
    var _ = future.whenComplete(this);
  }

  /// The client has cancelled the call or its deadline has passed. A request that still waits to be
  /// proposed is dropped; one that was proposed may still be applied.
  @Override
  public void onCancel() {
    if (!ended) {
      ended = true;
      method.metrics.handled(GrpcStatus.ofCancelledCall().value(), began);
    }
    cancel();
    onComplete();
  }

  private void closeForShutdown() {
    eventLoop.execute(
        () -> {
          if (!ended) {
            close(GrpcStatus.of(EtcdError.STOPPED));
            cancel();
          }
        });
  }

  private void cancel() {
    if (answer != null) {
      answer.cancel(false);
    }
    if (sending != null) {
      sending.cancel();
    }
  }

  /// The response has been sent, or the call has failed.
  @Override
  public void onComplete() {
    endWait();
    if (trace != null) {
      CallTraces.end(trace, status, response, sentBytes);
      trace = null;
    }
    method.context.memory().endCall(method.blocking(), taken);
    if (takenLasting > 0) {
      method.context.memory().giveBackLasting(takenLasting);
    }
    if (rejected > 0) {
      method.context.memory().countRejected(-rejected);
    }
    if (stop == null) {
      method.context.inFlight().end();
    } else {
      method.context.inFlight().remove(stop);
    }
    Runnable pending;
    synchronized (this) {
      completed = true;
      pending = release;
      release = null;
    }
    if (pending != null) {
      pending.run();
    }
  }

  @Override
  public void whenCompleted(Runnable next) {
    synchronized (this) {
      if (!completed) {
        var before = release;
        release =
            before == null
                ? next
                : () -> {
                  before.run();
                  next.run();
                };
        return;
      }
    }
    next.run();
  }

  @Override
  public Caller.@Nullable Chunks chunks() {
    return method.kind == Kind.CHUNKED && stream != null ? this : null;
  }

  /// Called before [#accept], on the same thread.
  @Override
  public void insert(List<KeyValueSource> keyValues, Executor with) {
    omitted = keyValues;
    reader = with;
  }

  /// The response is ready. Called on any thread.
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

  /// Sends the response. Called on the event loop.
  @Override
  public void run() {
    if (ended || call.isCancelled()) {
      return;
    }
    if (failure != null) {
      close(GrpcStatus.of(failure));
    } else if (response != null) {
      if (!isCounted()) {
        take(response.getSerializedSize());
      }
      sentBytes = response.getSerializedSize();
      boolean isLarge = reader != null || sentBytes > 2 * LargeRead.CHUNK_BYTES;
      if (isLarge && method.kind == Kind.CHUNKED && connection != null && stream != null) {
        sendInChunks(response, connection.target(stream));
      } else {
        call.sendHeaders(new Metadata());
        call.sendMessage(response);
        method.metrics.sent(sentBytes);
        close(Status.OK);
      }
    }
  }

  private void sendInChunks(R outline, ChunkedSend.Target target) {
    var chunks = new ProtobufChunks(outline, omitted, target.context().alloc());
    omitted = List.of();
    if (chunks.bytes() > Integer.MAX_VALUE) {
      close(
          Status.RESOURCE_EXHAUSTED.withDescription(
              "grpc: trying to send message larger than max (%d vs. %d)"
                  .formatted(chunks.bytes(), Integer.MAX_VALUE)));
      return;
    }
    sentBytes = (int) chunks.bytes();
    var threads = method.context.checks().member().bulkReads();
    var flow = flow();
    Executor with = reader != null ? reader : task -> threads.execute(task, flow, Priority.BULK);
    call.sendHeaders(new Metadata());
    sending = new ChunkedSend(call, target, with, this::closeAfterChunks);
    sending.start(chunks);
  }

  private void closeAfterChunks(Status with) {
    if (!ended) {
      if (with.isOk()) {
        method.metrics.sent(sentBytes);
      }
      close(with);
    }
  }

  /// Whether the service has taken the memory of the response, and wants to know when it has left.
  private synchronized boolean isCounted() {
    return release != null;
  }

  @Override
  public void refuse(Status status) {
    if (!ended) {
      close(status);
      cancel();
    }
  }

  private void close(Status with) {
    ended = true;
    status = with;
    endWait();
    wait = CallWaits.begin(call, sending == null ? sentBytes : 0);
    call.close(status, new Metadata());
    method.metrics.handled(status.getCode().value(), began);
    if (!method.blocking() && method.slow().isSlow(began)) {
      method.slow().log(summary(), began);
    }
  }

  private SlowCalls.Call summary() {
    return new SlowCalls.Call(
        call.getMethodDescriptor().getFullMethodName(),
        call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR),
        status.getCode().name(),
        receivedBytes,
        sentBytes,
        trace == null ? "" : trace.summary());
  }
}
