package sampo.api.grpc;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import sampo.api.ConnectionLimit;
import sampo.etcd.etcdserverpb.LeaseGrantRequest;
import sampo.etcd.etcdserverpb.LeaseGrpc;
import sampo.etcd.etcdserverpb.LeaseKeepAliveRequest;
import sampo.etcd.etcdserverpb.MaintenanceGrpc;
import sampo.etcd.etcdserverpb.StatusRequest;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchGrpc;
import sampo.etcd.etcdserverpb.WatchRequest;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.fixture.ManualTime;
import sampo.memory.ClientMemory;
import sampo.memory.RequestMemory;

/// At each limit, a member renews leases and serves its operators.
final class EssentialCallsTest {

  private static final int LIMIT = 2 << 20;
  private static final long LEASE = 7;

  private final ClientMemory memory = new ClientMemory(() -> LIMIT, 0, RequestMemory.defaults());
  private final ClientPort port =
      new ClientPort(memory, new ConnectionLimit(100, memory).withReserve(new ManualTime()));
  private final List<ManagedChannel> channels = new ArrayList<>();

  @BeforeEach
  void grantLease() {
    grant(port.channel(), LEASE);
  }

  @AfterEach
  void close() {
    channels.forEach(ManagedChannel::shutdownNow);
    port.close();
  }

  @Test
  void theWatchersOfOneConnectionLeaveRoomForOthers() throws Exception {
    var heavy = WatchGrpc.newBlockingV2Stub(connect()).watch();
    while (addWatcher(heavy)) {}
    assertThat(addWatcher(WatchGrpc.newBlockingV2Stub(connect()).watch())).isTrue();
    assertEssentialsAreServed();
    channels.forEach(ManagedChannel::shutdownNow);
    await().until(() -> memory.held() == ClientMemory.CONNECTION_BYTES);
  }

  @Test
  void withoutMemoryForStreams() throws Exception {
    while (memory.beginCall(true)) {}
    assertEssentialsAreServed();
  }

  @Test
  void withoutMemoryForCalls() throws Exception {
    var _ = memory.calls().take(LIMIT);
    assertThatThrownBy(() -> grant(port.channel(), 8)).hasMessageContaining("too many requests");
    assertEssentialsAreServed();
  }

  @Test
  void withoutRoomForConnections() throws Exception {
    while (memory.takeConnection()) {}
    assertThatThrownBy(() -> grant(connect(), 8)).hasMessageContaining("no room");
    assertThat(http("GET /version", "")).startsWith("HTTP/1.1 503").contains("no room");
    assertEssentialsAreServed();
  }

  private void assertEssentialsAreServed() throws Exception {
    var renewal = LeaseKeepAliveRequest.newBuilder().setID(LEASE).build();
    for (var channel : List.of(port.channel(), connect())) {
      var renewed =
          ClientCalls.blockingUnaryCall(
              channel, LeaseGrpc.getLeaseKeepAliveMethod(), CallOptions.DEFAULT, renewal);
      assertThat(renewed.getTTL()).isPositive();
      var _ = MaintenanceGrpc.newBlockingStub(channel).status(StatusRequest.getDefaultInstance());
      var _ = HealthGrpc.newBlockingStub(channel).check(HealthCheckRequest.getDefaultInstance());
    }
    assertThat(http("POST /v3/lease/keepalive", "{\"ID\":7}")).contains("\"TTL\":\"600\"");
    assertThat(http("GET /readyz", "")).startsWith("HTTP/1.1 200");
    assertThat(http("GET /metrics", "")).startsWith("HTTP/1.1 200");
    await().until(() -> memory.held() >= memory.nearestLimit());
  }

  private static void grant(ManagedChannel channel, long id) {
    var _ =
        LeaseGrpc.newBlockingStub(channel)
            .leaseGrant(LeaseGrantRequest.newBuilder().setID(id).setTTL(600).build());
  }

  private static boolean addWatcher(BlockingClientCall<WatchRequest, WatchResponse> stream)
      throws Exception {
    var create = WatchCreateRequest.newBuilder().setKey(ByteString.copyFrom(new byte[1200]));
    stream.write(WatchRequest.newBuilder().setCreateRequest(create).build());
    return !stream.read().getCanceled();
  }

  private ManagedChannel connect() {
    channels.add(NettyChannelBuilder.forAddress("127.0.0.1", port.port()).usePlaintext().build());
    return channels.getLast();
  }

  private String http(String line, String body) throws IOException {
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), port.port())) {
      var request =
          "%s HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s"
              .formatted(line, body.length(), body);
      socket.getOutputStream().write(request.getBytes(US_ASCII));
      return new String(socket.getInputStream().readAllBytes(), US_ASCII);
    }
  }
}
