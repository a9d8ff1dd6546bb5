package differential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import process.fixture.Member;
import process.fixture.MemberFlags;
import process.fixture.Ports;
import process.fixture.Program;

/// `--host-whitelist` guards the same ports in etcd and in Sampo.
@Tag("process")
final class HostWhitelistTest {

  @ParameterizedTest
  @EnumSource(names = {"NEWEST_ETCD", "SAMPO"})
  void probesAtTheMetricsUrlMayUseAnAddress(Program program, @TempDir Path directory)
      throws Exception {
    assumeTrue(program.missing().isEmpty());
    String metrics = "http://127.0.0.1:" + Ports.free();
    var flags =
        MemberFlags.alone(directory, "m1")
            .with("--host-whitelist=etcd.example.com", "--listen-metrics-urls=" + metrics);
    try (var member = new Member(program, flags, directory.resolve("log"))) {
      member.start();
      member.awaitServing();
      assertThat(status(flags.clientUrl() + "/livez")).isEqualTo(421);
      assertThat(status(metrics + "/livez")).isEqualTo(200);
      assertThat(status(metrics + "/metrics")).isEqualTo(200);
    }
  }

  private static int status(String url) throws Exception {
    try (var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      var request = HttpRequest.newBuilder(URI.create(url)).timeout(Member.TIMEOUT).build();
      return http.send(request, BodyHandlers.discarding()).statusCode();
    }
  }
}
