package sampo.api.grpc.call;

import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.fairness.Flow;
import sampo.memory.ClientWaits;
import sampo.metrics.GrpcMetrics;
import sampo.service.request.Caller;
import sampo.service.request.RequestListener;
import sampo.service.request.ResponseStream;

/// A streaming call: a stream of responses, and for some methods a stream of requests. It runs on
/// the event loop of its connection.
///
/// @param <Q> the request
/// @param <R> the response
final class StreamCall<Q extends Message, R extends MessageLite>
    extends ServerCall.Listener<ReceivedRequest<Q>>
    implements ResponseStream<R>, BodyFlowControl.Call {

  /// Calls the service method.
  @FunctionalInterface
  public interface Handler<Q, R> {
    /// Opens a stream.
    ///
    /// @return receives the client's requests and the end of the stream
    RequestListener<Q> open(ResponseStream<R> client, Caller caller);
  }

  /// How long the streams of a method last, and whether learners serve them.
  enum Lifetime {
    /// The stream ends when its client ends it, as a watch does.
    ENDLESS,
    /// The stream ends after its last response.
    FINITE,
    /// As [#FINITE], and learners serve it too.
    FINITE_ON_LEARNERS
  }

  /// The objects that all streams of one method share.
  record MethodContext<Q extends Message, R>(
      Handler<Q, R> handler,
      Lifetime lifetime,
      ServiceBuilder.Context context,
      GrpcMetrics.Method metrics) {}

  private final MethodContext<Q, R> method;
  private final ServerCall<ReceivedRequest<Q>, R> call;
  private final Executor eventLoop;
  private final long began;
  private final Runnable leaderLost = this::onLeaderLost;
  private final Runnable stopped = this::onStopped;
  private final RequestListener<Q> listener;
  private final StreamTraces traces;
  private final Caller caller;
  private boolean headersSent;
  private boolean ended;

  /// The client has not read what was sent last.
  private ClientWaits.@Nullable Wait wait;

  /// The memory of the responses since the client was last known to have read most of them.
  private long taken;

  private final Runnable roomFound = this::onRoomFound;
  private boolean awaitsRoom;

  private StreamCall(
      MethodContext<Q, R> method,
      ServerCall<ReceivedRequest<Q>, R> call,
      Metadata headers,
      long began) {
    this.began = began;
    this.method = method;
    this.call = call;
    this.eventLoop = EventLoopExecutor.of(call);
    var connection = call.getAttributes().get(BodyFlowControl.OF_CONNECTION);
    if (connection != null) {
      var _ = connection.begin(this);
    }
    this.caller = Callers.of(call, headers, eventLoop);
    this.traces = new StreamTraces(method.context.checks().member(), call, caller);
    this.listener = method.handler.open(this, caller);
    if (CallChecks.requiresLeader(headers)) {
      method.context.leaderLoss().add(leaderLost);
    }
    call.request(1);
    if (!isEndless()) {
      method.context.inFlight().begin();
    } else if (!ended) {
      method.context.inFlight().add(stopped);
    }
  }

  private boolean isEndless() {
    return method.lifetime == Lifetime.ENDLESS;
  }

  /// Opens a stream, or refuses the call.
  static <Q extends Message, R extends MessageLite> ServerCall.Listener<ReceivedRequest<Q>> open(
      MethodContext<Q, R> method, ServerCall<ReceivedRequest<Q>, R> call, Metadata headers) {
    long began = method.metrics.started();
    boolean onLearners = method.lifetime == Lifetime.FINITE_ON_LEARNERS;
    var refused = method.context.checks().refuseStream(headers, onLearners);
    if (refused == null) {
      if (method.context.memory().beginCall(true)) {
        return new StreamCall<>(method, call, headers, began);
      }
      method.context.memory().endCall(true, 0);
      refused = EtcdError.TOO_MANY_REQUESTS;
    }
    var status = GrpcStatus.of(refused);
    call.close(status, new Metadata());
    method.metrics.handled(status.getCode().value(), began);
    return new ServerCall.Listener<>() {};
  }

  @Override
  public void onMessage(ReceivedRequest<Q> received) {
    if (ended) {
      return;
    }
    method.metrics.received(received.bytes());
    var decoded = received.decode();
    var request = decoded.message();
    if (request == null) {
      method.metrics.unreadable();
      abort(decoded.status());
    } else {
      traces.received(request, received.bytes());
      listener.next(request);
    }
  }

  @Override
  public void onHalfClose() {
    if (!ended) {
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
      var _ = method.context.memory().calls().cancel(roomFound);
    }
    method.context.memory().endCall(true, 0);
    if (!isEndless()) {
      method.context.inFlight().end();
    }
  }

  private void onLeaderLost() {
    abortOnEventLoop(EtcdError.NO_LEADER);
  }

  private void onStopped() {
    abortOnEventLoop(EtcdError.STOPPED);
  }

  private void abortOnEventLoop(EtcdError error) {
    eventLoop.execute(() -> abort(GrpcStatus.of(error)));
  }

  @Override
  public void refuse(Status status) {
    abort(status);
  }

  private void abort(Status status) {
    if (!ended) {
      close(status);
      listener.gone();
    }
  }

  @Override
  public boolean isReady() {
    return !ended && call.isReady() && hasMemory();
  }

  /// Whether there is memory for another response. If not, the listener is told when there is. The
  /// last memory is for clients that have read what they were sent.
  private boolean hasMemory() {
    var budget = method.context.memory().calls();
    if (!awaitsRoom && budget.isTight() && (budget.isFull() || CallWaits.isBehind(call))) {
      awaitsRoom = budget.awaitRoom(roomFound);
    }
    return !awaitsRoom;
  }

  private void onRoomFound() {
    EventLoopExecutor.laterOf(call)
        .execute(
            () -> {
              awaitsRoom = false;
              resume();
            });
  }

  @Override
  public Flow flow() {
    return caller.flow(method.context.checks().member().permissions());
  }

  /// Counts a response unless the client reads as fast as the member sends.
  private void take(int bytes) {
    if (call.isReady()) {
      return;
    }
    var _ = method.context.memory().calls().take(bytes);
    taken += bytes;
    if (wait == null) {
      wait = CallWaits.beginLasting(call, bytes);
    }
  }

  private void giveBack() {
    if (taken > 0) {
      method.context.memory().calls().giveBack(taken);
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
    method.metrics.sent(response.getSerializedSize());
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
      wait = CallWaits.begin(call, taken);
      call.close(status, new Metadata());
    }
  }

  private void finish(Status.Code code) {
    ended = true;
    method.context.leaderLoss().remove(leaderLost);
    if (isEndless()) {
      method.context.inFlight().remove(stopped);
    }
    method.metrics.handled(code.value(), began);
  }
}
