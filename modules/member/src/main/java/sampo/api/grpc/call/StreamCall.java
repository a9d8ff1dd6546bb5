package sampo.api.grpc.call;

import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import sampo.api.Rpc;
import sampo.etcd.EtcdError;
import sampo.fairness.Flow;
import sampo.memory.ClientWaits;
import sampo.service.request.Caller;
import sampo.service.request.RequestListener;
import sampo.service.request.ResponseStream;

/// A streaming call: a stream of responses, and for some methods a stream of requests. It runs on
/// the event loop of its connection.
///
/// @param <Q> the request
/// @param <R> the response
final class StreamCall<Q extends Message, R extends Message>
    extends ServerCall.Listener<ReceivedRequest<Q>> implements ResponseStream<R>, DivertibleCall {

  private final ServedMethod<Q> method;
  private final ServerCall<ReceivedRequest<Q>, R> call;
  private final Executor eventLoop;
  private final @Nullable GrpcConnection connection;
  private final @Nullable Http2Stream stream;
  private final Metadata headers;
  private final long began;
  private final Runnable leaderLost = this::onLeaderLost;
  private final Runnable stopped = this::onStopped;
  private final RequestListener<Q> listener;
  private final StreamTraces<Q> traces;
  private final Caller caller;
  private final CallAdmission admission;
  private boolean headersSent;
  private boolean ended;
  private boolean hasRequest;

  /// Whether [Diversion] ends the call, so that the service must not.
  private boolean isSentAway;

  /// The client has not read what was sent last.
  private ClientWaits.@Nullable Wait wait;

  /// The memory of the responses since the client was last known to have read most of them.
  private long taken;

  private final Runnable roomFound = this::onRoomFound;
  private boolean awaitsRoom;

  private StreamCall(
      ServedMethod<Q> method,
      Rpc.Opener<Q, R> service,
      ServerCall<ReceivedRequest<Q>, R> call,
      Metadata headers,
      long began,
      CallAdmission admission) {
    this.admission = admission;
    this.began = began;
    this.method = method;
    this.call = call;
    this.eventLoop = EventLoopExecutor.of(call);
    this.connection = GrpcConnection.of(call);
    this.stream = connection == null ? null : connection.bodies().begin(this);
    this.headers = headers;
    this.caller = Callers.of(call, headers, eventLoop);
    this.traces = new StreamTraces<>(method, caller);
    this.listener = service.open(this, caller);
    if (CallChecks.requiresLeader(headers)) {
      method.context().leaderLoss().add(leaderLost);
    }
    call.request(1);
    if (!method.rpc().isEndless()) {
      method.context().inFlight().begin();
    } else if (!ended) {
      method.context().inFlight().add(stopped);
    }
  }

  /// Opens a stream, or rejects the call.
  static <Q extends Message, R extends Message> ServerCall.Listener<ReceivedRequest<Q>> open(
      ServedMethod<Q> method,
      Rpc.Opener<Q, R> service,
      ServerCall<ReceivedRequest<Q>, R> call,
      Metadata headers) {
    long began = method.metrics().started();
    var error = CallChecks.check(method, headers, method.rpc().emptyRequest());
    if (error == null
        || (error == EtcdError.NO_LEADER && method.context().diversion().awaitsRequest(headers))) {
      var admission =
          new CallAdmission(method.member().memory(), call, headers, method.rpc().isEssential());
      if (admission.admitStream()) {
        return new StreamCall<>(method, service, call, headers, began, admission);
      }
      admission.release();
      error = EtcdError.TOO_MANY_REQUESTS;
    }
    var status = GrpcStatus.of(error);
    call.close(status, new Metadata());
    method.metrics().handled(status.getCode().value(), began);
    return new ServerCall.Listener<>() {};
  }

  @Override
  public void onMessage(ReceivedRequest<Q> received) {
    if (ended) {
      return;
    }
    method.metrics().received(received.bytes());
    var decoded = received.decode();
    var request = decoded.message();
    if (request == null) {
      method.metrics().unreadable();
      reject(decoded.status());
    } else if (!hasRequest && method.context().diversion().sendsAway(this, method.rpc(), request)) {
      isSentAway = true;
    } else {
      hasRequest = true;
      traces.received(request, received.bytes());
      listener.next(request);
    }
  }

  @Override
  public void onHalfClose() {
    if (!ended && !isSentAway) {
      listener.halfClosed();
    }
  }

  @Override
  public void onReady() {
    giveBack();
    // gRPC calls this while it writes, and would write all that a stream sends from here too.
    EventLoopExecutor.laterOf(call).execute(this::resume);
  }

  private void resume() {
    if (!ended) {
      listener.ready();
    }
  }

  @Override
  public void onCancel() {
    if (!ended) {
      traces.ended(Status.CANCELLED);
      finish(GrpcStatus.ofCancelledCall());
      listener.gone();
    }
    completed();
  }

  /// All responses have been sent.
  @Override
  public void onComplete() {
    completed();
  }

  private void completed() {
    giveBack();
    if (awaitsRoom) {
      var _ = method.member().memory().calls().cancel(roomFound);
    }
    admission.release();
    if (!method.rpc().isEndless()) {
      method.context().inFlight().end();
    }
  }

  private void onLeaderLost() {
    var cause = method.member().withdrawal().cause();
    boolean works = method.rpc().isRenewal() && cause != null && cause.renewsLeases();
    if (!works) {
      rejectOnEventLoop(EtcdError.NO_LEADER);
    }
  }

  private void onStopped() {
    rejectOnEventLoop(EtcdError.STOPPED);
  }

  private void rejectOnEventLoop(EtcdError error) {
    eventLoop.execute(() -> reject(GrpcStatus.of(error)));
  }

  @Override
  public void reject(Status status) {
    if (!ended) {
      close(status);
      listener.gone();
    }
  }

  @Override
  public boolean isReady() {
    return !ended && call.isReady() && (isPromptRenewal() || hasMemory());
  }

  /// Renewals do not wait for memory, unless their connection leaves much unread on many streams.
  private boolean isPromptRenewal() {
    return method.rpc().isRenewal() && (connection == null || !connection.isHeavy());
  }

  /// Whether there is memory for another response. If not, the listener is told when there is. The
  /// last memory is for clients that have read what they were sent.
  private boolean hasMemory() {
    var budget = method.member().memory().calls();
    if (!awaitsRoom
        && budget.isTight()
        && (budget.isFull() || (connection != null && connection.isBehind()))) {
      awaitsRoom = budget.awaitRoom(roomFound);
    }
    return !awaitsRoom;
  }

  private void onRoomFound() {
    EventLoopExecutor.laterOf(call)
        .execute(() -> {
          awaitsRoom = false;
          resume();
        });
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

  @Override
  public boolean gainsFromReopening() {
    return !ended && listener.gainsFromReopening();
  }

  @Override
  public Flow flow() {
    return caller.flow(method.member().permissions());
  }

  /// Counts a response unless the client reads as fast as the member sends.
  private void take(int bytes) {
    if (call.isReady()) {
      return;
    }
    var _ = method.member().memory().calls().take(bytes);
    taken += bytes;
    if (wait == null && connection != null) {
      wait = connection.waits().begin(bytes, true);
    }
  }

  private void giveBack() {
    if (taken > 0) {
      method.member().memory().calls().giveBack(taken);
      taken = 0;
    }
    if (wait != null) {
      wait.end();
      wait = null;
    }
  }

  @Override
  public void send(R response) {
    if (ended) {
      return;
    }
    if (!headersSent) {
      headersSent = true;
      call.sendHeaders(new Metadata());
    }
    call.sendMessage(response);
    take(response.getSerializedSize());
    traces.sent(response);
    method.metrics().sent(response.getSerializedSize());
  }

  @Override
  public void pull() {
    if (!ended) {
      call.request(1);
    }
  }

  @Override
  public void end() {
    close(Status.OK);
  }

  @Override
  public void fail(Throwable failure) {
    close(GrpcStatus.of(failure));
  }

  private void close(Status status) {
    if (!ended) {
      traces.ended(status);
      finish(status.getCode());
      if (!headersSent && status.isOk()) {
        call.sendHeaders(new Metadata());
      }
      if (wait != null) {
        wait.end();
      }
      wait = connection == null ? null : connection.waits().begin(taken, false);
      call.close(status, new Metadata());
    }
  }

  private void finish(Status.Code code) {
    ended = true;
    method.context().leaderLoss().remove(leaderLost);
    if (method.rpc().isEndless()) {
      method.context().inFlight().remove(stopped);
      method.context().diversion().forget(this);
    }
    method.metrics().handled(code.value(), began);
  }
}
