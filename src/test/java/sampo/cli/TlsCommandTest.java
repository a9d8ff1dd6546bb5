package sampo.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import process.fixture.Member;
import sampo.api.grpc.ClientPort;
import sampo.config.InvalidSettings;
import sampo.tls.CertificateSource;
import sampo.tls.LiveTls;
import sampo.tls.TestCa;
import sampo.tls.TlsProtocols;
import sampo.tls.TlsSettings;

/// Client commands with a member that uses TLS and requires client certificates.
final class TlsCommandTest {

  private final StringWriter err = new StringWriter();
  @TempDir private Path folder;
  private LiveTls tls;
  private ClientPort port;

  @BeforeEach
  void open() {
    TestCa ca = new TestCa("ca");
    TestCa.write(folder.resolve("ca.pem"), ca.pem());
    TestCa.write(folder.resolve("other.pem"), new TestCa("other").pem());
    ca.issue("member").write(folder, "member");
    var files =
        new CertificateSource.Files(
            folder.resolve("member.pem"),
            folder.resolve("member-key.pem"),
            null,
            null,
            folder.resolve("ca.pem"),
            null);
    tls =
        LiveTls.open(
            "client",
            new TlsSettings(files, true, List.of(), List.of(), TlsProtocols.defaults()),
            folder,
            List.of(),
            new LiveTls.Options(Duration.ofSeconds(5), 1));
    port = new ClientPort(Member.TIMEOUT, tls);
  }

  @AfterEach
  void close() {
    port.close();
    tls.close();
  }

  @Test
  void aCommandUsesACertificateAndVerifiesTheMembers() {
    assertThat(put("https://localhost", "--cacert", "ca", "--cert", "member")).isZero();
    assertThat(put("localhost", "--cacert", "ca", "--cert", "member")).isZero();
  }

  /// This test finds a tool whose own connections ignore the flags for TLS.
  @Test
  @Tag("slow")
  void benchAndVerifySupportTls() {
    // verify waits for leases to expire.
    port.close();
    port = ClientPort.inRealTime(tls);
    String[] who = {"--cacert", "ca", "--cert", "member"};
    assertThat(run("https://localhost", "bench put --total 20 --no-progress", who)).isZero();
    assertThat(run("localhost", "verify --seconds 2 --clients 10", who)).isZero();
    assertThat(run("localhost", "bench put --total 1 --no-progress", "--cacert", "other"))
        .isNotZero();
  }

  @Test
  void aMemberWithACertificateOfAnotherCaIsRefused() {
    assertThat(put("localhost", "--cacert", "other", "--cert", "member")).isNotZero();
    assertThat(put("localhost", "--insecure-skip-tls-verify", "--cert", "member")).isZero();
  }

  @Test
  void aCommandWithoutACertificateIsRefused() {
    assertThat(put("localhost", "--cacert", "ca")).isNotZero();
    assertThat(err.toString().lines()).hasSize(1);
  }

  private int put(String host, String... words) {
    return run(host, "put a b", words);
  }

  private int run(String host, String command, String... words) {
    Stream<String> flags =
        Stream.of(words).map(word -> word.startsWith("-") ? word : folder.resolve(word) + ".pem");
    Stream<String> key =
        List.of(words).contains("--cert")
            ? Stream.of("--key", folder.resolve("member-key.pem").toString())
            : Stream.of();
    CommandLine sampo =
        Main.commandLine(
            _ -> {
              throw new InvalidSettings("not in this test");
            },
            RunInJvm.LONG_TIMEOUTS);
    sampo.setErr(new PrintWriter(err, true));
    return sampo.execute(
        Stream.of(
                Stream.of(command.split(" ")),
                Stream.of("--endpoints", host + ":" + port.port()),
                flags,
                key)
            .flatMap(parts -> parts)
            .toArray(String[]::new));
  }
}
