package sampo.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.common.base.Throwables;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HexFormat;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// [GrpcErrors] recognizes the failures that gRPC really reports.
@Timeout(120)
final class GrpcErrorsTest {

  private static final HealthCheckRequest REQUEST = HealthCheckRequest.getDefaultInstance();
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  @AutoClose private final ServerSocket listener = new ServerSocket(0, 1, LOOPBACK);

  @AutoClose("shutdownNow")
  private ManagedChannel channel;

  GrpcErrorsTest() throws IOException {}

  @Test
  void aResponseThatIsTooLargeExceedsTheLocalLimit() throws IOException {
    var server =
        NettyServerBuilder.forAddress(new InetSocketAddress(LOOPBACK, 0))
            .addService(new HealthStatusManager().getHealthService())
            .build()
            .start();
    try {
      var status = statusOf(connect(server.getPort()).withMaxInboundMessageSize(1).check(REQUEST));

      assertThat(status).matches(GrpcErrors::exceedsLocalLimit);
      assertThat(GrpcErrors.exceedsRemoteLimit(status)).isFalse();
    } finally {
      server.shutdownNow();
    }
  }

  /// The clock of the deadline stands still, so it has not passed before the call starts.
  @Test
  void aDeadlineThatEndsWithoutAResponseIsLocal() throws IOException {
    var stopped =
        new Deadline.Ticker() {
          @Override
          public long nanoTime() {
            return 0;
          }
        };
    var health = connect(listener.getLocalPort());
    var _ = health.check(REQUEST);
    try (var _ = accept()) {
      var call = health.withDeadline(Deadline.after(1, TimeUnit.MILLISECONDS, stopped));

      assertThat(statusOf(call.check(REQUEST))).matches(GrpcErrors::isLocalDeadline);
    }
  }

  @Test
  void aConnectionThatTheOtherSideEndsIsClosed() throws IOException {
    var call = connect(listener.getLocalPort()).check(REQUEST);
    try (var socket = accept()) {
      socket.shutdownOutput();

      assertThat(statusOf(call)).matches(GrpcErrors::isConnectionClosed);
    }
  }

  @Test
  void anAlertIsTlsInsteadOfHttp2() throws IOException {
    var call = connect(listener.getLocalPort()).check(REQUEST);
    try (var socket = accept()) {
      socket.getOutputStream().write(HexFormat.of().parseHex("15030300020246"));

      assertThat(Throwables.getCausalChain(statusOf(call).asException()))
          .anyMatch(GrpcErrors::isTlsInsteadOfHttp2);
    }
  }

  private HealthGrpc.HealthFutureStub connect(int port) {
    channel =
        NettyChannelBuilder.forAddress(new InetSocketAddress(LOOPBACK, port))
            .usePlaintext()
            .build();
    return HealthGrpc.newFutureStub(channel);
  }

  /// Returns a connection on which the client has begun HTTP/2.
  private Socket accept() throws IOException {
    Socket socket = listener.accept();
    assertThat(socket.getInputStream().read()).isEqualTo('P');
    return socket;
  }

  private static Status statusOf(Future<?> call) {
    return Status.fromThrowable(catchThrowableOfType(ExecutionException.class, call::get));
  }
}
