package sampo.api.grpc.call;

import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.insight.Trace;
import sampo.memory.ClientWaits;
import sampo.metrics.GrpcMetrics;
import sampo.metrics.SlowCalls;
import sampo.service.request.Caller;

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
/// - the call that is refused when there is no memory for its request ([#refuse]).
///
/// @param <Q> the request
/// @param <R> the response
final class UnaryCall<Q extends Message, R extends MessageLite>
    extends ServerCall.Listener<ReceivedRequest<Q>>
    implements BiConsumer<@Nullable R, @Nullable Throwable>,
        Runnable,
        Caller.Completion,
        BodyFlowControl.Call {

  /// A message up to this size is part of [ClientMemory#CALL_BYTES].
  private static final int SMALL_BYTES = 1 << 10;

  /// Calls the service method.
  @FunctionalInterface
  public interface Handler<Q, R> {
    CompletableFuture<R> call(Q request, Caller caller);
  }

  /// The objects that all calls of one method share.
  ///
  /// @param blocking whether the response may wait for other clients without limit, as that of Lock
  ///   does
  record MethodContext<Q extends Message, R>(
      Handler<Q, R> handler,
      boolean blocking,
      ServiceBuilder.Context context,
      GrpcMetrics.Method metrics) {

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

  UnaryCall(MethodContext<Q, R> method, ServerCall<ReceivedRequest<Q>, R> call, Metadata headers) {
    this.method = method;
    this.call = call;
    this.headers = headers;
    this.eventLoop = EventLoopExecutor.of(call);
    this.began = method.metrics.started();
    this.stop = method.blocking ? this::closeForShutdown : null;
    if (stop == null) {
      method.context.inFlight().begin();
    } else {
      method.context.inFlight().add(stop);
    }
    var connection = call.getAttributes().get(BodyFlowControl.OF_CONNECTION);
    if (connection != null) {
      connection.begin(this);
    }
    // One more than expected, so that a second request is noticed and refused.
    call.request(2);
    if (method.context.memory().beginCall(method.blocking)) {
      wait = CallWaits.begin(call, 0);
    } else {
      close(GrpcStatus.of(EtcdError.TOO_MANY_REQUESTS));
    }
  }

  @Override
  public void arriving() {
    endWait();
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

  @Override
  public void onMessage(ReceivedRequest<Q> message) {
    if (received != null) {
      close(Status.INTERNAL.withDescription("Too many requests"));
    }
    received = message;
    take(message.bytes());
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

  private void serve(Q message) {
    var caller = Callers.of(call, headers, eventLoop, this);
    var member = method.context.checks().member();
    trace = CallTraces.begin(member, call, message, caller, receivedBytes, began, method.blocking);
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
  }

  /// The response has been sent, or the call has failed.
  @Override
  public void onComplete() {
    endWait();
    if (trace != null) {
      CallTraces.end(trace, status, response);
      trace = null;
    }
    method.context.memory().endCall(method.blocking, taken);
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
      call.sendHeaders(new Metadata());
      call.sendMessage(response);
      method.metrics.sent(response.getSerializedSize());
      close(Status.OK);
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
    wait = CallWaits.begin(call, response == null ? 0 : response.getSerializedSize());
    call.close(status, new Metadata());
    method.metrics.handled(status.getCode().value(), began);
    if (method.slow().isSlow(began)) {
      method.slow().log(summary(), began);
    }
  }

  private SlowCalls.Call summary() {
    return new SlowCalls.Call(
        call.getMethodDescriptor().getFullMethodName(),
        call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR),
        status.getCode().name(),
        receivedBytes,
        response == null ? 0 : response.getSerializedSize(),
        trace == null ? "" : trace.summary());
  }
}
