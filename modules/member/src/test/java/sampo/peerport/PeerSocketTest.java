package sampo.peerport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.javadsl.Tcp;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.config.ApplicationConf;

/// The TCP streams of Pekko, which remoting is made of, on the sockets of a [PeerPort].
@Timeout(120)
final class PeerSocketTest {

  private static final String EVENT_LOOP = "actors.runtime.EventLoopDispatcher$Configurator";

  /// More than the buffers of the operating system take.
  private static final int MANY_BYTES = 16 << 20;

  private final ServerSocket peer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
  private final List<ActorSystem> systems = new ArrayList<>();

  PeerSocketTest() throws IOException {}

  @AfterEach
  void close() throws Exception {
    for (var system : systems) {
      system.terminate();
      system.getWhenTerminated().toCompletableFuture().get();
    }
    peer.close();
  }

  /// @return all that the peer has sent
  private CompletableFuture<ByteString> send(String executor, Source<ByteString, ?> bytes) {
    var settings =
        Map.of(
            "pekko.actor.provider",
            JoiningRefProvider.class.getName(),
            "pekko.remote.artery.canonical.hostname",
            "127.0.0.1",
            "pekko.remote.artery.canonical.port",
            "0",
            "sampo.dispatchers.raft.executor",
            executor);
    var config = ConfigFactory.parseMap(settings).withFallback(ApplicationConf.load());
    var system = ActorSystem.create("test", config);
    systems.add(system);
    return bytes
        .via(Tcp.get(system).outgoingConnection("localhost", peer.getLocalPort()))
        .runFold(ByteString.emptyByteString(), ByteString::concat, system)
        .toCompletableFuture();
  }

  private static byte[] manyBytes() {
    byte[] bytes = new byte[MANY_BYTES];
    new Random(1).nextBytes(bytes);
    return bytes;
  }

  @ParameterizedTest
  @ValueSource(strings = {EVENT_LOOP, "thread-pool-executor"})
  void allBytesArriveInBothDirectionsBeforeThePeersClose(String executor) throws Exception {
    var bytes = ByteString.fromArray(manyBytes());
    var echo = send(executor, Source.single(bytes).concat(Source.never()));
    try (var socket = peer.accept()) {
      socket.getOutputStream().write(socket.getInputStream().readNBytes(MANY_BYTES));
    }
    assertThat(echo.get().asByteBuffer()).isEqualTo(bytes.asByteBuffer());
  }

  @Test
  void aStreamEndsAfterItsLastByteThoughThePeerDoesNotClose() throws Exception {
    var ended = send(EVENT_LOOP, Source.single(ByteString.fromArray(manyBytes())));
    try (var socket = peer.accept()) {
      assertThat(socket.getInputStream().readAllBytes().length).isEqualTo(MANY_BYTES);
      assertThat(ended.get().length()).isZero();
    }
  }

  @Test
  void aResetFailsTheStream() throws Exception {
    var ended = send(EVENT_LOOP, Source.single(ByteString.fromString("a")).concat(Source.never()));
    try (var socket = peer.accept()) {
      assertThat(socket.getInputStream().read()).isEqualTo('a');
      socket.setSoLinger(true, 0);
    }
    assertThatThrownBy(ended::get).hasMessageContaining("The connection closed with error");
  }

  @ParameterizedTest
  @CsvSource({"0, 65536", "100000, 100000", "2147483647, 524288"})
  void aSocketIsNotReadWhileItsStreamTakesNothing(int allowed, int readAhead) {
    var channel = new EmbeddedChannel();
    var socket = new PeerSocket(channel, () -> allowed);
    channel.pipeline().addLast(socket);
    channel.writeInbound(Unpooled.wrappedBuffer(new byte[readAhead - 1]));
    assertThat(channel.config().isAutoRead()).isTrue();
    channel.writeInbound(Unpooled.wrappedBuffer(new byte[1]));
    assertThat(channel.config().isAutoRead()).isFalse();
    socket.resumeReading();
    assertThat(channel.config().isAutoRead()).isTrue();
  }
}
