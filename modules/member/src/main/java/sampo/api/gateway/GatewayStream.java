package sampo.api.gateway;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import sampo.api.Rpc;
import sampo.api.http.StreamEndpoint;
import sampo.etcd.EtcdError;
import sampo.memory.ClientMemory;
import sampo.memory.MemoryBudget;

/// A streaming call of the gateway, which forwards JSON requests to a gRPC method and its responses
/// to the client. Flow control works in both directions: the next response is requested when the
/// connection is writable, and the request body is read only while the service accepts requests. At
/// most one request at a time is read from JSON, and a large one on another thread.
///
/// @param <Q> the request
/// @param <R> the response
final class GatewayStream<Q extends Message, R extends Message> extends ClientCall.Listener<R>
    implements StreamEndpoint.Inbound {

  private final Rpc<Q, R> rpc;
  private final ClientCall<Q, R> call;
  private final StreamEndpoint.Outbound out;
  private final JsonSplitter json;
  private final Executor readers;
  private final MemoryBudget memory;

  /// The memory of requests that are not complete.
  private long taken;

  private boolean reading;
  private boolean requestSent;
  private boolean halfClosed;
  private boolean bodyEnded;
  private boolean requestOnResume;
  private boolean ended;

  /// @param readers reads large requests
  /// @param maxMessageBytes size limit of a request, in JSON
  /// @param memory the memory of clients
  GatewayStream(
      Rpc<Q, R> rpc,
      ClientCall<Q, R> call,
      StreamEndpoint.Outbound out,
      Executor readers,
      int maxMessageBytes,
      MemoryBudget memory) {
    this.memory = memory;
    this.rpc = rpc;
    this.call = call;
    this.out = out;
    this.readers = readers;
    this.json = new JsonSplitter(maxMessageBytes);
  }

  void start() {
    call.start(this, new Metadata());
    call.request(1);
  }

  @Override
  public void received(byte[] bytes) {
    if (!ended && !bodyEnded) {
      json.add(bytes);
      sendRequests();
      count();
    }
  }

  private void count() {
    long more = (ended ? 0 : json.size()) - taken;
    taken += more;
    if (more < 0) {
      memory.giveBack(-more);
    } else if (more > 0 && !memory.take(more) && taken > ClientMemory.TINY_BYTES) {
      fail(Status.RESOURCE_EXHAUSTED.withDescription(EtcdError.TOO_MANY_REQUESTS.text()));
    }
  }

  /// The client may end its requests and still read responses, as curl does.
  @Override
  public void ended() {
    if (!ended && !bodyEnded) {
      bodyEnded = true;
      sendRequests();
    }
  }

  @Override
  public void resumed() {
    if (requestOnResume) {
      requestOnResume = false;
      call.request(1);
    }
  }

  @Override
  public void cancelled() {
    close();
    call.cancel("the client has gone", null);
  }

  /// Called on a thread of the gRPC channel, which may spend time on encoding a large response.
  @Override
  public void onMessage(R response) {
    var line = Json.result(response);
    onEventLoop(() -> answer(line));
  }

  @Override
  public void onReady() {
    onEventLoop(this::sendRequests);
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    onEventLoop(() -> end(status));
  }

  /// When the event loops have ended, the connections are closed and the call is cancelled.
  private void onEventLoop(Runnable work) {
    try {
      out.thread().execute(work);
    } catch (RejectedExecutionException ended) {
      call.cancel("the member stops", ended);
    }
  }

  private void answer(byte[] line) {
    if (ended) {
      return;
    }
    out.send(HttpResponseStatus.OK, line);
    if (out.isReady()) {
      call.request(1);
    } else {
      requestOnResume = true;
    }
  }

  /// Sends the requests that have arrived, as long as the service accepts them.
  private void sendRequests() {
    try {
      while (!ended && !halfClosed && !reading && acceptsRequests()) {
        byte[] text = json.next();
        if (text == null) {
          break;
        }
        read(text);
      }
    } catch (DecoderException | InvalidProtocolBufferException malformed) {
      fail(Status.INVALID_ARGUMENT.withDescription(malformed.getMessage()));
    }
    if (!ended && !halfClosed && !reading && bodyEnded && json.isDone()) {
      finishRequests();
    }
    if (!ended) {
      out.setAutoRead(!reading && (halfClosed || json.isDone()));
    }
  }

  /// gRPC does not call [#onReady] for a method with only one request.
  private boolean acceptsRequests() {
    return !rpc.takesStream() || call.isReady();
  }

  private void read(byte[] text) throws InvalidProtocolBufferException {
    if (text.length <= Gateway.INLINE_BYTES) {
      send(Json.read(text, rpc.emptyRequest()));
      return;
    }
    reading = true;
    CompletableFuture.supplyAsync(() -> readLarge(text), readers)
        .whenComplete((request, failure) -> onEventLoop(() -> finishReading(request, failure)));
  }

  private Q readLarge(byte[] text) {
    try {
      return Json.read(text, rpc.emptyRequest());
    } catch (InvalidProtocolBufferException malformed) {
      throw Status.INVALID_ARGUMENT.withDescription(malformed.getMessage()).asRuntimeException();
    }
  }

  private void finishReading(@Nullable Q request, @Nullable Throwable failure) {
    reading = false;
    if (ended) {
      return;
    }
    if (request == null) {
      fail(Status.fromThrowable(failure));
    } else {
      send(request);
      sendRequests();
    }
  }

  private void send(Q request) {
    requestSent = true;
    call.sendMessage(request);
    if (!rpc.takesStream()) {
      halfClose();
    }
  }

  private void finishRequests() {
    if (json.hasIncompleteObject()) {
      fail(Status.INVALID_ARGUMENT.withDescription("unexpected EOF"));
    } else if (rpc.takesStream() || requestSent) {
      halfClose();
    } else {
      send(rpc.emptyRequest());
    }
  }

  private void halfClose() {
    if (!halfClosed) {
      halfClosed = true;
      bodyEnded = true;
      call.halfClose();
    }
  }

  /// Ends the call with an error that the gateway found.
  private void fail(Status status) {
    end(status);
    call.cancel(status.getDescription(), null);
  }

  private void end(Status status) {
    if (ended) {
      return;
    }
    close();
    if (!status.isOk()) {
      out.send(HttpCodes.of(status.getCode()), Json.failureLine(status));
    }
    out.end();
  }

  private void close() {
    ended = true;
    count();
    json.close();
  }
}
