package sampo.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import sampo.cli.Commands;
import sampo.etcd.etcdserverpb.ClusterGrpc;
import sampo.etcd.etcdserverpb.Member;
import sampo.etcd.etcdserverpb.MemberListRequest;
import sampo.etcd.etcdserverpb.MemberListResponse;
import sampo.etcd.etcdserverpb.ResponseHeader;
import sampo.history.wire.HistoryGrpc;
import sampo.history.wire.SaveBackupRequest;
import sampo.history.wire.SaveBackupResponse;

/// `--make-current` must reach one cluster only, because a second one would give the first one up.
final class SnapshotNowTest {

  private final List<Server> servers = new CopyOnWriteArrayList<>();

  /// The clusters that were asked for a backup.
  private final List<Long> asked = new CopyOnWriteArrayList<>();

  @AfterEach
  void stop() {
    servers.forEach(Server::shutdownNow);
  }

  /// Starts a server that responds as the first member of a cluster, and returns its URL.
  private String serve(long cluster, Member... others) throws IOException {
    var header = ResponseHeader.newBuilder().setClusterId(cluster).setMemberId(cluster).build();
    var list = MemberListResponse.newBuilder().setHeader(header);
    list.addMembers(Member.newBuilder().setID(cluster)).addAllMembers(List.of(others));
    var members =
        new ClusterGrpc.ClusterImplBase() {
          @Override
          public void memberList(MemberListRequest in, StreamObserver<MemberListResponse> out) {
            out.onNext(list.build());
            out.onCompleted();
          }
        };
    var backups =
        new HistoryGrpc.HistoryImplBase() {
          @Override
          public void saveBackup(SaveBackupRequest in, StreamObserver<SaveBackupResponse> out) {
            asked.add(cluster);
            out.onNext(SaveBackupResponse.newBuilder().setHeader(header).setFile("a.db").build());
            out.onCompleted();
          }
        };
    var builder = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0));
    servers.add(builder.addService(members).addService(backups).build().start());
    return "http://127.0.0.1:" + servers.getLast().getPort();
  }

  private static void makeCurrent(String endpoints) {
    Commands.run("snapshot", "now", "--make-current", "--endpoints=" + endpoints);
  }

  @Test
  void endpointsOfTwoClustersAreRejectedBeforeAnyIsAsked() throws Exception {
    String endpoints = serve(1) + "," + serve(2);
    assertThatThrownBy(() -> makeCurrent(endpoints)).hasMessageContaining("different clusters");
    assertThat(asked).isEmpty();
  }

  @Test
  void aClusterAtTheClientUrlOfAMemberIsNotAsked() throws Exception {
    var moved = Member.newBuilder().setID(3).setName("m2").addClientURLs(serve(2)).build();
    String endpoint = serve(1, moved);
    assertThatThrownBy(() -> makeCurrent(endpoint)).hasMessageContaining("m2 remains");
    assertThat(asked).containsExactly(1L);
  }
}
