package sampo.cli.kv;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchGrpc;
import sampo.etcd.etcdserverpb.WatchRequest;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.tools.client.Connection;
import sampo.tools.client.Dial;

final class StoredChangesTest {

  /// Creates watches and drops the requests for their progress, as etcd's grpc-proxy does.
  private static final class Proxy extends WatchGrpc.WatchImplBase {
    @Override
    public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> responses) {
      return new StreamObserver<>() {
        @Override
        public void onNext(WatchRequest request) {
          if (request.hasCreateRequest()) {
            responses.onNext(WatchResponse.newBuilder().setCreated(true).build());
          }
        }

        @Override
        public void onError(Throwable canceled) {}

        @Override
        public void onCompleted() {}
      };
    }
  }

  @Test
  void watchThatNeverReportsItsProgressTimesOut() throws IOException {
    Server proxy =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
            .addService(new Proxy())
            .build()
            .start();
    var minute = Duration.ofMinutes(1);
    var endpoints = List.of("127.0.0.1:" + proxy.getPort());
    try (var cluster = new Connection(endpoints, new Dial(null, null), minute, minute)) {
      var changes = new StoredChanges(9, _ -> {}, Duration.ofMillis(500), Duration.ofMillis(20));
      assertThatThrownBy(() -> changes.watch(cluster, WatchCreateRequest.getDefaultInstance()))
          .hasMessageContainingAll("may be incomplete", "grpc-proxy");
    } finally {
      proxy.shutdownNow();
    }
  }
}
