package process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import process.fixture.Member;
import process.fixture.MemberFlags;
import process.fixture.Ports;
import process.fixture.Processes;
import process.fixture.Program;
import sampo.client.SampoClient;
import sampo.client.SampoClientBuilder;

/// A member of `sampo init` at an IPv6 address, which starts with nothing but its configuration
/// file. This class finds a command or a Java client that cannot connect to such an address.
@Tag("process")
@Tag("slow")
final class Ipv6Test {

  @TempDir private Path directory;

  @Test
  void commandsAndBothTransportsOfTheClientConnect() throws IOException {
    assumeTrue(
        NetworkInterface.getByInetAddress(InetAddress.ofLiteral("::1")) != null,
        "the loopback interface has no IPv6 address");
    var flags = MemberFlags.alone(directory, "data");
    try (var member = new Member(flags.with("--config-file=" + configure(flags)))) {
      member.start();
      await().until(member::hasBeenReady);
      assertThat(asAdmin("auth status")).contains("Authentication Status: true");
      assertThat(asAdmin("endpoint status --cluster")).contains("https://[::1]:");
      assertThat(asAdmin("top --once")).contains("m1");
      assertThat(asAdmin("doctor --wait 1m -w json")).contains("single-member");
      asAdmin("snapshot save saved.db");
      Path admin = directory.resolve("admin");
      put(
          "grpc",
          SampoClient.builder()
              .endpoints("https://[::1]:" + flags.clientPort())
              .trustedCertificates(admin.resolve("ca.pem"))
              .clientCertificate(admin.resolve("cert.pem"), admin.resolve("key.pem")));
      put(
          "remoting",
          SampoClient.builder()
              .contactPoints("[::1]:" + flags.peerPort())
              .setting("pekko.remote.artery.canonical.hostname", "[::1]")
              .peerSecretFile(admin.resolve("peer-secret"))
              .user("root", Files.readString(admin.resolve("root-password")).strip()));
      assertThat(asAdmin("get a z")).contains("grpc", "remoting");
    }
  }

  /// Replaces the paths and ports of a machine by those of this test.
  private Path configure(MemberFlags flags) throws IOException {
    shell("\"$@\" init --dir . m1=::1 --backups /backups");
    Path shared = directory.resolve("admin/cluster.yml");
    Files.writeString(
        shared,
        Files.readString(shared)
            .replace("/etc/sampo", directory + "/m1")
            .replace("/var/lib/sampo", directory.toString())
            .replace("/backups", directory + "/backups")
            .replace("[::]:2379", "[::1]:" + flags.clientPort())
            .replace("[::]:2380", "[::1]:" + flags.peerPort())
            .replace("[::]:2381", "[::1]:" + Ports.free()));
    shell("\"$@\" init --dir .");
    return directory.resolve("m1/sampo.yml");
  }

  private static void put(String key, SampoClientBuilder builder) {
    try (var client = builder.timeout(Duration.ofMinutes(1)).connect()) {
      client.put(key, "1").toCompletableFuture().join();
    }
  }

  private String asAdmin(String command) {
    return shell(". admin/env; \"$@\" " + command + " --dial-timeout=30s --command-timeout=30s");
  }

  /// @param script in which `"$@"` is the program
  private String shell(String script) {
    var words = new ArrayList<>(List.of("sh", "-ec", "cd \"$0\"; " + script, directory.toString()));
    words.addAll(Program.client());
    var result = Processes.run(Map.of(), "", words);
    assertThat(result.exitCode()).as("%s: %s", script, result).isZero();
    return result.out();
  }
}
