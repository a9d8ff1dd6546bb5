package sampo.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import process.fixture.Ports;
import sampo.cli.RunInJvm;
import sampo.config.flags.Configuration;
import sampo.fixture.ManualTime;
import sampo.startup.Decision;
import sampo.tls.TestCa;

/// A process that waits says why at its client URLs. This class finds that this ignores client
/// certificates, shows the backup location, or keeps the ports from the member.
@Tag("slow")
final class StartupProbesTest {

  private static final Decision.Wait WAIT =
      new Decision.Wait(
          Decision.Cause.OTHER_INSTALLATION,
          List.of(),
          "waits: the files in s3://private/a are foreign");

  private final ManualTime time = new ManualTime();
  @TempDir private Path directory;

  private String[] words(String line) {
    return line.replace("{dir}", directory.toString()).split(" ");
  }

  @ParameterizedTest
  @ValueSource(strings = {"http", "https"})
  void doctorLearnsTheReasonOfALongWait(String scheme) throws Exception {
    var ca = new TestCa("ca");
    TestCa.write(directory.resolve("ca.pem"), ca.pem());
    ca.issue("root").write(directory, "root");
    var url = scheme + "://127.0.0.1:" + Ports.free();
    var flags =
        "--data-dir={dir}/m --listen-client-urls=%1$s --advertise-client-urls=%1$s"
            + " --listen-peer-urls=http://127.0.0.1:%2$d --client-cert-auth"
            + " --cert-file={dir}/root.pem --key-file={dir}/root-key.pem"
            + " --trusted-ca-file={dir}/ca.pem";
    var settings = Configuration.parse(words(flags.formatted(url, Ports.free()))).settings();
    var tls =
        scheme.equals("https")
            ? " --cacert={dir}/ca.pem --cert={dir}/root.pem --key={dir}/root-key.pem"
            : "";
    try (var probes = new StartupProbes(settings, time)) {
      probes.show(WAIT, List.of());
      PortCheck.requireFree(settings);
      time.advance(Duration.ofSeconds(10));
      probes.show(WAIT, List.of());
      for (var user : List.of("", " --user=root:pw")) {
        var doctor = RunInJvm.run(url, 0, List.of(words("doctor" + tls + user)));
        assertThat(doctor.exit()).as(doctor.err()).isEqualTo(2);
        assertThat(doctor.out())
            .as(doctor.err())
            .startsWith("CRITICAL")
            .contains("waits: the files in its backup location are foreign. (member-waits)");
      }
      assertThat(RunInJvm.run(url, 0, List.of(words("put k v" + tls))).err())
          .contains("no member answers", "sampo doctor says why");
      if (!tls.isEmpty()) {
        assertThat(RunInJvm.run(url, 0, List.of(words("doctor --cacert={dir}/ca.pem"))).toString())
            .doesNotContain("foreign");
      }
      time.advance(Duration.ofMinutes(1));
      assertThat(probes.reason()).startsWith("restores a backup");
    }
    PortCheck.requireFree(settings);
  }
}
