package sampo.pekko;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Map;
import org.apache.pekko.management.javadsl.PekkoManagement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import process.fixture.Ports;
import sampo.api.grpc.ClientPort;

/// The readiness of an application, as Kubernetes asks Pekko Management for it.
@Timeout(120)
final class HealthCheckTest {

  private static int statusOf(HttpClient http, int management)
      throws IOException, InterruptedException {
    var ready = URI.create("http://127.0.0.1:%d/ready".formatted(management));
    return http.send(HttpRequest.newBuilder(ready).build(), BodyHandlers.discarding()).statusCode();
  }

  @Test
  @Tag("slow")
  void anApplicationIsReadyWhileTheClusterServes() {
    int management = Ports.free();
    try (var http = HttpClient.newHttpClient();
        var port = new ClientPort();
        var applications = new Applications()) {
      var application =
          applications.start(
              Map.of(
                  "pekko.management.health-checks.readiness-checks.sampo",
                  "sampo.pekko.SampoHealthCheck",
                  "pekko.management.http.hostname",
                  "127.0.0.1",
                  "pekko.management.http.port",
                  management,
                  "sampo.client.endpoints",
                  List.of("http://127.0.0.1:" + port.port())));
      PekkoManagement.get(application).start().toCompletableFuture().join();
      await().until(() -> statusOf(http, management) == 200);
      port.member().fallSilent();
      await().until(() -> statusOf(http, management) == 500);
      port.member().goOn();
      await().until(() -> statusOf(http, management) == 200);
    }
  }
}
