package sampo.api.grpc.call;

import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import sampo.service.request.Caller;
import sampo.service.request.Pump;
import sampo.service.request.ResponseStream;
import sampo.state.mvcc.read.KeyValueSource;

/// Sends one large message as DATA frames of a call's HTTP/2 stream, at the speed of the client.
///
/// grpc-java can only encode a whole message into buffers, on the event loop. So it sends just the
/// headers and the status of such a call, and the frames go to Netty's encoder, whose flow control
/// interleaves them with those of the connection's other calls. Runs on the event loop, except for
/// [#insert].
final class ChunkedSend implements ResponseStream<ByteBuf>, Caller.Chunks {

  private final ServerCall<?, ?> call;
  private final GrpcConnection connection;
  private final Http2Stream stream;
  private List<KeyValueSource> omitted = List.of();
  private @Nullable Executor reader;
  private Consumer<Status> close = _ -> {};
  private @Nullable Pump<ByteBuf> pump;
  private boolean isWriting;

  ChunkedSend(ServerCall<?, ?> call, GrpcConnection connection, Http2Stream stream) {
    this.call = call;
    this.connection = connection;
    this.stream = stream;
  }

  /// Called before the response is complete, on the thread that completes it.
  @Override
  public void insert(List<KeyValueSource> keyValues, Executor with) {
    omitted = keyValues;
    reader = with;
  }

  /// Whether the service has left key-values out of its response.
  boolean hasKeyValues() {
    return reader != null;
  }

  /// The response with its key-values.
  ProtobufChunks encode(Message outline) {
    var chunks = new ProtobufChunks(outline, omitted, connection.context().alloc());
    omitted = List.of();
    return chunks;
  }

  /// Sends the headers, which gRPC writes in a task of the event loop, and the chunks after that.
  ///
  /// @param encoder encodes the chunks, unless the service has named threads that read them
  /// @param end ends the call after the last chunk, or after a failure
  void start(ProtobufChunks chunks, Executor encoder, Consumer<Status> end) {
    close = end;
    var started =
        Pump.ofResponse(this, EventLoopExecutor.of(call), reader == null ? encoder : reader);
    pump = started;
    call.sendHeaders(new Metadata());
    connection.context().executor().execute(() -> started.start(chunks));
  }

  /// Stops, because the call has ended.
  void cancel() {
    if (pump != null) {
      pump.gone();
    }
  }

  @Override
  public boolean isReady() {
    return !isWriting;
  }

  @Override
  public void send(ByteBuf chunk) {
    isWriting = true;
    var wait = connection.waits().begin(chunk.readableBytes(), false);
    var context = connection.context();
    var written = context.newPromise();
    written.addListener(done -> {
      wait.end();
      if (done.isSuccess()) {
        // Not within Netty's flow control, which is writing now.
        EventLoopExecutor.laterOf(call).execute(this::written);
      } else {
        // The stream was reset or the connection closed, and gRPC cancels the call.
        cancel();
      }
    });
    var _ =
        connection.handler().encoder().writeData(context, stream.id(), chunk, 0, false, written);
    context.channel().flush();
  }

  private void written() {
    isWriting = false;
    if (pump != null) {
      pump.ready();
    }
  }

  @Override
  public void pull() {}

  @Override
  public void end() {
    close.accept(Status.OK);
  }

  @Override
  public void fail(Throwable why) {
    close.accept(GrpcStatus.of(why));
  }
}
