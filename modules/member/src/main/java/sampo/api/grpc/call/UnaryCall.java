package sampo.api.grpc.call;

import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import sampo.api.Interceptor;
import sampo.api.Rpc;
import sampo.etcd.EtcdError;
import sampo.fairness.Flow;
import sampo.service.request.Caller;

/// A call with one request and one response. This class receives the request and passes it to its
/// service. [CallResponse] ends the call, and [CallMemory] counts what it holds. All run on the
/// event loop of the connection.
///
/// @param <Q> the request
/// @param <R> the response
final class UnaryCall<Q extends Message, R extends Message>
    extends ServerCall.Listener<ReceivedRequest<Q>> implements DivertibleCall {

  private final ServedMethod<Q> method;
  private final Interceptor.Method<Q, R> service;
  private final ServerCall<ReceivedRequest<Q>, R> call;
  private final Metadata headers;
  private final Executor eventLoop;
  private final @Nullable GrpcConnection connection;
  private final @Nullable Http2Stream stream;
  private final CallMemory memory;
  private final CallResponse<R> response;

  /// Ends an endless call at a shutdown; null for any other, which is awaited.
  private final @Nullable Runnable stop;

  private @Nullable ReceivedRequest<Q> received;

  UnaryCall(
      ServedMethod<Q> method,
      Interceptor.Method<Q, R> service,
      ServerCall<ReceivedRequest<Q>, R> call,
      Metadata headers) {
    this.method = method;
    this.service = service;
    this.call = call;
    this.headers = headers;
    this.eventLoop = EventLoopExecutor.of(call);
    this.connection = GrpcConnection.of(call);
    this.stream = connection == null ? null : connection.bodies().begin(this);
    var clients = method.member().memory();
    var admission = new CallAdmission(clients, call, headers, method.rpc().isEssential());
    this.memory = new CallMemory(clients, connection, method.rpc().isEndless(), admission);
    this.response = new CallResponse<>(method, call, headers, eventLoop, stream, memory);
    this.stop = method.rpc().isEndless() ? this::stop : null;
    // One more than expected, so that a second request is noticed and rejected.
    call.request(2);
    if (memory.admit()) {
      memory.beginWait(0);
    } else {
      reject(GrpcStatus.of(EtcdError.TOO_MANY_REQUESTS));
    }
    if (stop == null) {
      method.context().inFlight().begin();
    } else {
      method.context().inFlight().add(stop);
    }
  }

  @Override
  public void arriving() {
    memory.endWait();
  }

  @Override
  public Rpc<?, ?> rpc() {
    return method.rpc();
  }

  @Override
  public Metadata headers() {
    return headers;
  }

  @Override
  public @Nullable GrpcConnection connection() {
    return connection;
  }

  @Override
  public @Nullable Http2Stream stream() {
    return stream;
  }

  /// A `Lock` or `Campaign` continues at another member, at its place if its key still exists.
  @Override
  public boolean gainsFromReopening() {
    return true;
  }

  @Override
  public Flow flow() {
    return Callers.of(call, headers, eventLoop).flow(method.member().permissions());
  }

  @Override
  public void reject(Status status) {
    response.fail(status);
  }

  private void stop() {
    eventLoop.execute(() -> reject(GrpcStatus.of(EtcdError.STOPPED)));
  }

  @Override
  public void onMessage(ReceivedRequest<Q> message) {
    if (received != null) {
      reject(Status.INTERNAL.withDescription("Too many requests"));
    }
    received = message;
    if (!memory.takeRequest(message.bytes(), stream)) {
      reject(GrpcStatus.of(EtcdError.TOO_MANY_REQUESTS));
    }
    if (!response.hasEnded()) {
      memory.beginWait(0);
    }
  }

  @Override
  public void onHalfClose() {
    var request = received;
    if (response.hasEnded()) {
      return;
    }
    if (request == null) {
      reject(Status.INTERNAL.withDescription("Half-closed without a request"));
      return;
    }
    // The request is not kept: its service may hold it in another form already.
    received = null;
    response.received(request.bytes());
    memory.endWait();
    var decoded = request.decode();
    var message = decoded.message();
    if (message == null) {
      reject(decoded.status());
    } else if (!method.context().diversion().sendsAway(this, method.rpc(), message)) {
      serve(message, request.bytes());
    }
  }

  private void serve(Q request, int bytes) {
    var caller = Callers.of(call, headers, eventLoop, completion());
    boolean isLoad = !method.rpc().isEndless();
    response.observe(method.trace(request, caller, bytes, response.began(), isLoad));
    var error = CallChecks.check(method, headers, request);
    if (error == null) {
      response.sendWhenDone(service.call(request, caller));
    } else {
      reject(GrpcStatus.of(error));
    }
  }

  /// The service of an endless call reads for itself, and must not keep the memory of these reads
  /// while it waits: the waiters before it may need that to proceed.
  private Caller.Completion completion() {
    return switch (method.rpc().kind()) {
      case FINITE -> response;
      case CHUNKED -> {
        var passed = stream == null ? PassedCompletion.of(headers) : null;
        yield passed == null ? response : passed;
      }
      case ENDLESS -> Caller.Completion.IMMEDIATE;
    };
  }

  /// The client has cancelled the call, or its deadline has passed.
  @Override
  public void onCancel() {
    response.cancel();
    onComplete();
  }

  /// The response has been sent, or the call has failed.
  @Override
  public void onComplete() {
    response.completed();
    memory.release();
    if (stop == null) {
      method.context().inFlight().end();
    } else {
      method.context().inFlight().remove(stop);
      method.context().diversion().forget(this);
    }
  }
}
