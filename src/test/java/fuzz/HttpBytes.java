package fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.ReferenceCountUtil;
import java.util.Map;
import java.util.concurrent.Executor;
import sampo.api.http.AccessRules;
import sampo.api.http.Endpoint;
import sampo.api.http.HttpConnections;
import sampo.api.http.HttpLimits;
import sampo.api.http.Request;
import sampo.api.http.Response;
import sampo.api.http.StreamEndpoint;
import sampo.fixture.ManualTime;
import sampo.memory.ClientMemory;

/// The bytes of an HTTP/1.1 connection, which arrive in pieces of up to 1,000 bytes.
final class HttpBytes implements Target.Reader {

  private static final int PIECE = 1000;
  private static final int MAX_MESSAGE = 2 << 20;

  private final HttpConnections connections =
      new HttpConnections(
          new HttpConnections.Site(Endpoint.now(HttpBytes::answer), new Echo(), AccessRules.OPEN),
          HttpLimits.of(MAX_MESSAGE),
          ClientMemory.unlimited(),
          new ManualTime());

  private static Response answer(Request request) {
    var text = request.method() + " " + request.path() + " " + request.query();
    return new Response(
        HttpResponseStatus.OK, "text/plain", Unpooled.copiedBuffer(text, UTF_8), Map.of());
  }

  @Override
  public void read(byte[] input) {
    var channel = new EmbeddedChannel();
    connections.accept(channel.pipeline());
    var bytes = Unpooled.wrappedBuffer(input);
    while (bytes.isReadable() && channel.isOpen()) {
      channel.writeInbound(bytes.readRetainedSlice(Math.min(PIECE, bytes.readableBytes())));
      channel.runPendingTasks();
      takeAnswers(channel);
    }
    disconnect(channel);
    if (bytes.refCnt() != 1) {
      throw new AssertionError(bytes.refCnt() - 1 + " pieces of the input stay in memory");
    }
    bytes.release();
  }

  /// Closes the connection as a client does: the handler next to the socket learns it first.
  private static void disconnect(EmbeddedChannel channel) {
    var nextToSocket = channel.pipeline().firstContext();
    if (nextToSocket != null) {
      nextToSocket.close();
    }
    channel.finishAndReleaseAll();
  }

  private static void takeAnswers(EmbeddedChannel channel) {
    for (var sent = channel.readOutbound(); sent != null; sent = channel.readOutbound()) {
      if (!(sent instanceof ByteBuf)) {
        throw new AssertionError("no bytes: " + sent);
      }
      ReferenceCountUtil.release(sent);
    }
  }

  /// Streams that return what they receive.
  private static final class Echo implements StreamEndpoint {

    @Override
    public boolean serves(String path) {
      return path.startsWith("/s");
    }

    @Override
    public Inbound open(Request head, Outbound answer) {
      Executor thread = answer.thread();
      return new Inbound() {
        @Override
        public void received(byte[] bytes) {
          thread.execute(() -> answer.send(HttpResponseStatus.OK, "line\n".getBytes(UTF_8)));
        }

        @Override
        public void ended() {
          answer.end();
        }

        @Override
        public void resumed() {}

        @Override
        public void cancelled() {}
      };
    }
  }
}
