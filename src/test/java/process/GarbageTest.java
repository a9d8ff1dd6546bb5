package process;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import process.fixture.Bytes;
import process.fixture.Cluster;
import process.fixture.FailingCalls;
import process.fixture.Garbage;
import process.fixture.Member;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.PutResponse;

/// Malformed input at its ports harms neither a member nor the cluster.
@Tag("process")
final class GarbageTest {

  @RegisterExtension static final Cluster cluster = Cluster.shared();

  @ParameterizedTest
  @EnumSource
  void theClientPortSurvives(Garbage garbage) {
    Member member = cluster.member(0);
    garbage.send(member.flags().clientPort());
    assertServes(member);
  }

  /// The input goes to the leader, whose followers must still receive its messages.
  @ParameterizedTest
  @EnumSource
  void thePeerPortSurvives(Garbage garbage) {
    Member leader = cluster.awaitLeader();
    garbage.send(leader.flags().peerPort());
    cluster.members().forEach(GarbageTest::assertServes);
  }

  /// A plain GET over HTTP/2, without gRPC, gets an HTTP response on its stream.
  @Test
  void plainHttp2IsAnswered() {
    assertThat(Garbage.HTTP2_GET.answer(cluster.member(0).flags().clientPort())).isNotEmpty();
  }

  /// A gRPC call to the peer port fails at once and does not hang.
  @Test
  void thePeerPortServesNoClients() {
    Member member = cluster.member(1);
    ManagedChannel channel =
        ManagedChannelBuilder.forAddress("127.0.0.1", member.flags().peerPort())
            .usePlaintext()
            .build();
    try {
      assertThat(FailingCalls.of(() -> FailingCalls.put(channel, "peer")).getStatus().isOk())
          .isFalse();
    } finally {
      channel.shutdownNow();
    }
    assertServes(member);
  }

  /// Many idle connections, as a broken client or a port scanner leaves them, do not keep other
  /// clients out.
  @Test
  void idleConnectionsDoNotBlockClients() throws Exception {
    Member member = cluster.member(0);
    List<Socket> idle = new ArrayList<>();
    try {
      for (int i = 0; i < 300; i++) {
        idle.add(new Socket(InetAddress.getLoopbackAddress(), member.flags().clientPort()));
        idle.add(new Socket(InetAddress.getLoopbackAddress(), member.flags().peerPort()));
      }
      cluster.members().forEach(GarbageTest::assertServes);
    } finally {
      for (Socket socket : idle) {
        socket.close();
      }
    }
  }

  private static void assertServes(Member member) {
    assertThat(member.isRunning()).as("%s runs", member).isTrue();
    PutResponse response =
        member.kv(Member.TIMEOUT).put(PutRequest.newBuilder().setKey(Bytes.of("garbage")).build());
    assertThat(response.getHeader().getRevision()).isPositive();
  }
}
