package sampo.api.http;

import static org.assertj.core.api.Assertions.assertThatNoException;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;
import process.fixture.Ports;
import sampo.api.ConnectionLimit;
import sampo.fixture.ManualTime;
import sampo.memory.ClientMemory;

final class HttpPortsTest {

  /// A member listens at the port for metrics right after the probes of its startup have closed it.
  @Test
  void aPortIsFreeAfterItsClose() throws IOException {
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), Ports.free());
    var site =
        new HttpConnections.Site(
            Endpoint.now(_ -> {
              throw new AssertionError();
            }),
            StreamEndpoint.NONE,
            AccessRules.OPEN);
    try (var http =
        new HttpConnections(
            site, HttpLimits.of(1024), ClientMemory.unlimited(), new ManualTime())) {
      for (int i = 0; i < 200; i++) {
        try (var ports = new HttpPorts()) {
          var _ = ports.listen(address, null, http, new ConnectionLimit(1));
        }
        assertThatNoException()
            .isThrownBy(() -> new ServerSocket(address.getPort(), 1, address.getAddress()).close());
      }
    }
  }
}
