package sampo.tools.bench;

import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// A gRPC server on the loopback interface, for the length of one test.
final class LoopbackServer implements BeforeEachCallback, AfterEachCallback {

  private final Server server;

  LoopbackServer(BindableService... services) {
    var builder = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0));
    for (var service : services) {
      builder.addService(service);
    }
    server = builder.build();
  }

  String endpoint() {
    return "127.0.0.1:" + server.getPort();
  }

  /// Starts to build a connection without TLS.
  static NettyChannelBuilder dial(String endpoint) {
    return NettyChannelBuilder.forTarget("dns:///" + endpoint).usePlaintext();
  }

  void stop() throws InterruptedException {
    server.shutdownNow().awaitTermination();
  }

  @Override
  public void beforeEach(ExtensionContext context) throws IOException {
    server.start();
  }

  @Override
  public void afterEach(ExtensionContext context) {
    server.shutdownNow();
  }
}
