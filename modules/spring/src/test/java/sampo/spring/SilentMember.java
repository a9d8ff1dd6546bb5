package sampo.spring;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/// A port at which nothing responds, as that of a cluster that is down. The tests with members are
/// in `samples/spring` and `src/test/applications/spring-starter`.
final class SilentMember implements BeforeEachCallback, AfterEachCallback {

  private ServerSocket socket;

  @Override
  public void beforeEach(ExtensionContext test) throws IOException {
    socket = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
  }

  @Override
  public void afterEach(ExtensionContext test) throws IOException {
    socket.close();
  }

  String endpoint() {
    return "127.0.0.1:" + socket.getLocalPort();
  }

  /// An application with only the starter.
  ApplicationContextRunner application() {
    return new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(SampoAutoConfiguration.class))
        .withPropertyValues("sampo.endpoints=" + endpoint());
  }
}
