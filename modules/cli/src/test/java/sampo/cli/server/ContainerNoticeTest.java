package sampo.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sampo.config.flags.Configuration;

/// The URLs that a member tells the health check and `sampo-admin`.
final class ContainerNoticeTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          http://0.0.0.0:1 | http://127.0.0.1:1 | http://127.0.0.1:1
          https://0.0.0.0:1 | https://127.0.0.1:1 | https://box:9
          unix:///socket,https://0.0.0.0:1,http://[::1]:2 | http://[::1]:2 | http://[::1]:2
          http://[::1]:1 --listen-client-http-urls=http://[::1]:2 | http://[::1]:2 | http://[::1]:1
          https://0.0.0.0:1 --listen-metrics-urls=http://[::1]:2 | http://[::1]:2 | https://box:9
          """)
  void theCheckGetsHttpAndCommandsGetGrpc(String listened, String health, String endpoint) {
    String flags =
        "--auto-tls --advertise-client-urls=https://box:9 --listen-client-urls=" + listened;
    assertThat(ContainerNotice.lines(Configuration.parse(flags.split(" ")).settings()))
        .contains("SAMPO_HEALTH_URL=" + health, "ETCD_ADVERTISE_CLIENT_URLS=" + endpoint);
  }

  @Test
  void onlyAMemberWithPeersIsHealthyWithoutServing() {
    String lives = "SAMPO_HEALTH_PID=" + ProcessHandle.current().pid();
    String cluster = "--initial-cluster=default=http://localhost:2380";
    assertThat(ContainerNotice.lines(Configuration.parse(cluster).settings()))
        .doesNotContain(lives);
    assertThat(ContainerNotice.lines(Configuration.parse(cluster + ",b=http://b:1").settings()))
        .contains(lives);
  }
}
