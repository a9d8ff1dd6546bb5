package sampo.tls;

import static org.assertj.core.api.Assertions.assertThat;

import actors.peers.PeerAddresses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sampo.peerport.PeerTls;
import sampo.raft.MemberId;

/// A member sends what it replicates only to processes that have proved to be members.
final class MemberAddressTest {

  private static final MemberId SELF = new MemberId(1);
  private static final PeerAddresses PEERS =
      new PeerAddresses(7, Map.of(SELF, "pekko://sampo@10.0.0.1:2380"));

  @TempDir private Path folder;

  private LiveTls open(String name, String secret) throws IOException {
    var file = Files.writeString(folder.resolve(name), secret);
    var settings =
        new TlsSettings(
            new CertificateSource.Secret(file),
            false,
            List.of(),
            List.of(),
            TlsProtocols.defaults());
    return LiveTls.open(
        "peer", settings, folder, List.of(), new LiveTls.Options(Duration.ofSeconds(5), 1));
  }

  private static boolean accepts(LiveTls member, LiveTls other, int port) throws IOException {
    var tls = new PeerTls(member, PEERS);
    var dialing = tls.client("10.0.0.1", port).engine();
    LiveTlsTest.handshake(other.serverEngine(), dialing);
    return !tls.isImpostor("10.0.0.1", port, dialing.getSession());
  }

  @Test
  void anApplicationCannotListenInPlaceOfAMember() throws IOException {
    try (var member = open("member", "0123456789abcdef0123456789abcdef");
        var application =
            open("application", SharedSecret.ofApplications(folder.resolve("member")).getFirst())) {
      assertThat(accepts(member, member, 2380)).isTrue();
      assertThat(accepts(member, application, 4711)).isTrue();
      assertThat(accepts(member, application, 2380)).isFalse();
    }
  }
}
