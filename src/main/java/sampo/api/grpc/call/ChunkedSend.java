package sampo.api.grpc.call;

import io.grpc.ServerCall;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import sampo.service.request.Pump;
import sampo.service.request.ResponseStream;

/// Sends one large message as DATA frames of a call's HTTP/2 stream, at the speed of the client.
///
/// grpc-java can only encode a whole message into buffers, on the event loop. So it sends just the
/// headers and the status of such a call, and the frames go to Netty's encoder, whose flow control
/// interleaves them with those of the connection's other calls. Runs on the event loop.
final class ChunkedSend implements ResponseStream<ByteBuf> {

  /// The HTTP/2 stream of a call.
  record Target(
      ChannelHandlerContext context, Http2ConnectionEncoder encoder, Http2Stream stream) {}

  private final ServerCall<?, ?> call;
  private final Target target;
  private final Consumer<Status> close;
  private final Pump<ByteBuf> pump;
  private boolean isWriting;

  /// @param reader reads and encodes the chunks
  /// @param close ends the call after the last chunk, or after a failure
  ChunkedSend(ServerCall<?, ?> call, Target target, Executor reader, Consumer<Status> close) {
    this.call = call;
    this.target = target;
    this.close = close;
    this.pump = Pump.ofResponse(this, EventLoopExecutor.of(call), reader);
  }

  /// Starts after the headers, which gRPC writes in a task of the event loop that is queued by now.
  void start(ProtobufChunks chunks) {
    target.context.executor().execute(() -> pump.start(chunks));
  }

  /// Stops, because the call has ended.
  void cancel() {
    pump.gone();
  }

  @Override
  public boolean isReady() {
    return !isWriting;
  }

  @Override
  public void send(ByteBuf chunk) {
    isWriting = true;
    var wait = CallWaits.begin(call, chunk.readableBytes());
    var written = target.context.newPromise();
    written.addListener(
        done -> {
          if (wait != null) {
            wait.end();
          }
          if (done.isSuccess()) {
            // Not within Netty's flow control, which is writing now.
            EventLoopExecutor.laterOf(call).execute(this::written);
          } else {
            // The stream was reset or the connection closed, and gRPC cancels the call.
            pump.gone();
          }
        });
    var _ = target.encoder.writeData(target.context, target.stream.id(), chunk, 0, false, written);
    target.context.channel().flush();
  }

  private void written() {
    isWriting = false;
    pump.ready();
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
