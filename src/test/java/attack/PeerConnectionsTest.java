package attack;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Cluster;
import process.fixture.Member;
import process.fixture.Scrape;

/// Connections to the peer port that take memory and file descriptors, and never become those of a
/// member. This class finds connections that keep a restarted member out.
@Tag("process")
@Tag("slow")
@Timeout(300)
final class PeerConnectionsTest {

  private static final int MAX = 40;

  /// Twice the memory for unfinished frames, in frames of 2 MiB.
  private static final int FRAMES = 36;

  private static final int FRAME_BYTES = 2 << 20;

  @RegisterExtension
  static final Cluster cluster =
      Cluster.of(3).withElections().with("-Dsampo.limits.max-peer-connections=" + MAX, "-Xmx128m");

  private static byte[] beginOfFrame(int length, int sent) {
    return ByteBuffer.allocate(9 + sent)
        .order(ByteOrder.LITTLE_ENDIAN)
        .put("AKKA\u0002".getBytes(StandardCharsets.US_ASCII))
        .putInt(length)
        .array();
  }

  private static void awaitEnded(Member member, int connections) {
    Awaitility.await("%s has ended %d connections".formatted(member, connections))
        .until(() ->
            Scrape.of(member).values("sampo_peer_refused_messages_total").entrySet().stream()
                .filter(entry -> entry.getKey().contains("connection"))
                .anyMatch(entry -> entry.getValue() >= connections));
  }

  /// Without a limit, the member would run out of file descriptors, and log each attempt to accept.
  @Test
  void silentConnectionsKeepNoMemberOut() throws IOException {
    Member target = cluster.awaitLeader();
    Member other = cluster.awaitFollower();
    try (var _ = new Silence(target, 3 * MAX, new byte[0])) {
      awaitEnded(target, MAX);
      other.kill();
      other.start();
      other.awaitServing();
      assertThat(cluster.members()).allMatch(Member::isRunning);
      assertThat(target.log()).hasSizeLessThan(200);
    }
  }

  @Test
  void unfinishedFramesDoNotFillTheMemory() throws IOException {
    Member target = cluster.awaitFollower();
    try (var _ = new Silence(target, FRAMES, beginOfFrame(FRAME_BYTES, FRAME_BYTES - 1))) {
      awaitEnded(target, FRAMES / 2 - 2);
      target.awaitServing();
    }
  }

  @Test
  void aFrameThatIsLargerThanAnyMessageEndsItsConnection() throws IOException {
    Member target = cluster.awaitLeader();
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), target.flags().peerPort())) {
      socket.setSoTimeout((int) Member.TIMEOUT.toMillis());
      socket.getOutputStream().write(beginOfFrame(Integer.MAX_VALUE, 0));
      assertThat(read(socket)).as("the end of the connection").isNegative();
    }
    target.awaitServing();
  }

  private static int read(Socket socket) {
    try {
      return socket.getInputStream().read();
    } catch (java.net.SocketTimeoutException open) {
      throw new AssertionError("the connection stays open", open);
    } catch (IOException reset) {
      return -1;
    }
  }
}
