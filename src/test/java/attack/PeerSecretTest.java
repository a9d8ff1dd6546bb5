package attack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import actors.Raft;
import actors.peers.JoinRequests;
import actors.peers.PeerMessage;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Cluster;
import process.fixture.Member;
import process.fixture.Scrape;
import sampo.client.SampoClient;
import sampo.etcd.etcdserverpb.MemberListRequest;
import sampo.raft.EntryId;
import sampo.raft.MemberId;
import sampo.tls.SharedSecret;

/// The peer port of members that share a secret. This class finds a process that takes part without
/// the secret.
@Tag("process")
@Tag("slow")
@Timeout(300)
final class PeerSecretTest {

  private static final String FILE = "sampo.client.peer-secret-file";
  private static final Path SECRET = secret("0f".repeat(32));
  private static final Path OF_APPLICATIONS =
      secret(SharedSecret.ofApplications(SECRET).getFirst());

  @RegisterExtension
  static final Cluster cluster = Cluster.of(2).withElections().with("--peer-secret-file=" + SECRET);

  private static Path secret(String text) {
    try {
      Path file = Files.createTempFile("peer-secret", "");
      file.toFile().deleteOnExit();
      return Files.writeString(file, text);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private static ActorSystem<Void> application(Path secret) {
    System.setProperty(FILE, secret.toString());
    ConfigFactory.invalidateCaches();
    try {
      return ActorSystem.create(Behaviors.empty(), "application", SampoClient.config());
    } finally {
      System.clearProperty(FILE);
      ConfigFactory.invalidateCaches();
    }
  }

  private static String contact() {
    return "127.0.0.1:" + cluster.member(0).flags().peerPort();
  }

  @Test
  void anApplicationWithTheSecretIsServed() {
    var system = application(SECRET);
    try (var client = SampoClient.create(system, contact())) {
      client.put("a", "1").toCompletableFuture().join();
      assertThat(client.get("a").toCompletableFuture().join().getCount()).isEqualTo(1);
    } finally {
      system.terminate();
    }
  }

  @Test
  void anApplicationWithTheSecretOfApplicationsIsServed() {
    var system = application(OF_APPLICATIONS);
    try (var client = SampoClient.create(system, contact())) {
      client.put("b", "1").toCompletableFuture().join();
      assertThat(client.get("b").toCompletableFuture().join().getCount()).isEqualTo(1);
    } finally {
      system.terminate();
    }
  }

  /// The same forged message has an effect if its sender has the secret of the members.
  @Test
  void theSecretOfApplicationsDoesNotMakeAMember() throws IOException, InterruptedException {
    Member victim = cluster.awaitFollower();
    long term = victim.status().getRaftTerm() + 100;
    try (var stranger = new Stranger(tls(OF_APPLICATIONS))) {
      double before = endedConnections(victim);
      forgeTerm(stranger, victim, term);
      Awaitility.await("the connection is ended").until(() -> endedConnections(victim) > before);
      assertThat(victim.status().getRaftTerm()).isLessThan(term);
    }
    try (var stranger = new Stranger(tls(SECRET))) {
      forgeTerm(stranger, victim, term);
      Awaitility.await("the term of the forged message")
          .until(() -> victim.status().getRaftTerm() >= term);
    }
  }

  /// A process that wants to be a member needs the secret of the members, but no id yet.
  @Test
  void theSecretOfApplicationsAddsNoMember() throws IOException, InterruptedException {
    Member victim = cluster.awaitLeader();
    var join = new JoinRequests.Join(List.of("http://127.0.0.1:1"));
    try (var stranger = new Stranger(tls(OF_APPLICATIONS))) {
      double before = endedConnections(victim);
      stranger.actor(victim, JoinRequests.PATH).tell(join, stranger.self());
      Awaitility.await("the connection is ended").until(() -> endedConnections(victim) > before);
      assertThat(members(victim)).hasSize(2);
    }
    try (var stranger = new Stranger(tls(SECRET))) {
      stranger.actor(victim, JoinRequests.PATH).tell(join, stranger.self());
      Awaitility.await("the new member").until(() -> members(victim).size() == 3);
    }
  }

  private static List<sampo.etcd.etcdserverpb.Member> members(Member by) {
    return by.cluster().memberList(MemberListRequest.getDefaultInstance()).getMembersList();
  }

  private static double endedConnections(Member member) throws IOException, InterruptedException {
    return Scrape.of(member).values("sampo_peer_refused_messages_total").entrySet().stream()
        .filter(entry -> entry.getKey().contains("connection"))
        .mapToDouble(Map.Entry::getValue)
        .sum();
  }

  private static Map<String, Object> tls(Path secret) {
    return Map.of(
        FILE,
        secret.toString(),
        "pekko.remote.artery.transport",
        "tls-tcp",
        "pekko.remote.artery.ssl.ssl-engine-provider",
        "sampo.client.SecretEngines");
  }

  /// Asks for a vote in the name of the leader.
  private static void forgeTerm(Stranger stranger, Member victim, long term) {
    var header = victim.status().getHeader();
    var leader = new MemberId(victim.status().getLeader());
    var vote = new Raft.RequestVote(leader, term, new EntryId(1L << 40, term), true);
    var to = new MemberId(header.getMemberId());
    stranger
        .actor(victim, "/user/raft")
        .tell(new PeerMessage(header.getClusterId(), to, vote), stranger.self());
  }

  @Test
  void anApplicationWithAnotherSecretIsNot() {
    var system = application(secret("f0".repeat(32)));
    try (var client = SampoClient.create(system, contact())) {
      assertThatThrownBy(() -> client.get("a").toCompletableFuture().join())
          .hasMessageContaining("no member could be reached");
    } finally {
      system.terminate();
    }
    assertThat(cluster.members()).allMatch(Member::isRunning);
  }

  /// The member asks for a certificate with the right key before it reads a message.
  @Test
  void aProgramWithoutTheSecretCannotConnect() throws GeneralSecurityException, IOException {
    var context = SSLContext.getInstance("TLS");
    context.init(null, new TrustManager[] {new TrustsAll()}, null);
    try (var socket =
        (SSLSocket)
            context
                .getSocketFactory()
                .createSocket(
                    InetAddress.getLoopbackAddress(), cluster.member(0).flags().peerPort())) {
      socket.setSoTimeout((int) Member.TIMEOUT.toMillis());
      assertThatThrownBy(
              () -> {
                socket.startHandshake();
                socket.getOutputStream().write(new byte[] {'A', 'K', 'K', 'A', 2});
                assertThat(socket.getInputStream().read()).as("the end").isNotNegative();
              })
          .satisfiesAnyOf(
              refused -> assertThat(refused).isInstanceOf(IOException.class),
              closed -> assertThat(closed).hasMessageContaining("the end"));
    }
  }

  private static final class TrustsAll implements X509TrustManager {

    @Override
    public void checkClientTrusted(java.security.cert.X509Certificate[] chain, String type) {}

    @Override
    public void checkServerTrusted(java.security.cert.X509Certificate[] chain, String type) {}

    @Override
    public java.security.cert.X509Certificate[] getAcceptedIssuers() {
      return new java.security.cert.X509Certificate[0];
    }
  }
}
