package sampo.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import process.fixture.Ports;
import sampo.api.ask.WatchPoll;
import sampo.api.grpc.ClientPort;
import sampo.tls.CertificateSource;
import sampo.tls.LiveTls;
import sampo.tls.TestCa;
import sampo.tls.TlsProtocols;
import sampo.tls.TlsSettings;
import sampo.tools.probe.RootUser;

/// The client over gRPC, with the client port of a Sampo member.
final class GrpcClientTest extends GrpcClientRules {

  private final ClientTime time = new ClientTime();
  private final ClientPort port = new ClientPort();

  @AfterEach
  void stop() {
    port.close();
  }

  @Override
  List<String> endpoints() {
    return List.of(urlOf(port));
  }

  /// A watch without a response to its progress request waits a third of the attempt timeout. That
  /// takes 160 steps of [#getLater], and its own timeout 1,440.
  @Override
  ActorSystem<Void> startApplication() {
    var never = Duration.ofDays(5);
    return time.start(
        "local",
        Map.of(
            "sampo.client.timeout",
            never,
            "sampo.client.attempt-timeout",
            Duration.ofHours(4),
            "sampo.client.knock-timeout",
            never));
  }

  @Override
  Duration timeToLive() {
    return Duration.ofMinutes(10);
  }

  @Override
  void pass(Duration duration) {
    time.jump(duration);
  }

  @Override
  <T> T get(CompletionStage<T> stage) {
    return time.get(stage);
  }

  @Override
  <T> T getLater(CompletionStage<T> stage) {
    return time.get(stage, () -> time.jump(WatchPoll.MAX_WAIT));
  }

  private static String urlOf(ClientPort port) {
    return "http://127.0.0.1:" + port.port();
  }

  @Test
  void anEndpointThatDoesNotServeIsPassedOver() {
    try (var leaderless = new ClientPort()) {
      leaderless.member().loseLeader();
      var nobody = "http://127.0.0.1:" + Ports.free();
      var settings = settings(List.of(nobody, urlOf(leaderless), urlOf(port)));
      try (var client = SampoClient.create(application, settings)) {
        assertThat(get(client.put("a", "1")).getHeader().getRevision()).isEqualTo(2);
      }
      var useless = settings(List.of(nobody, urlOf(leaderless))).withTimeout(Duration.ofSeconds(1));
      try (var client = SampoClient.create(application, useless)) {
        assertThat(get(client.inner().route().search())).isFalse();
        assertThatThrownBy(() -> getLater(client.put("a", "1")))
            .cause()
            .isInstanceOf(ClientException.NoMemberReachable.class)
            .hasMessageContaining(nobody + " refuses connections")
            .hasMessageContaining(urlOf(leaderless) + " knows no leader");
      }
    }
  }

  /// A learner serves no writes, and refuses a status without a user.
  @Test
  void aLearnerIsPassedOver() {
    try (var learner = new ClientPort()) {
      learner.member().becomeLearner();
      var both = settings(List.of(urlOf(learner), urlOf(port)));
      try (var client = SampoClient.create(application, both)) {
        assertThat(get(client.put("a", "1")).getHeader().getRevision()).isEqualTo(2);
        assertThat(learner.scrape().lines().filter(line -> line.contains("\"Put\"")))
            .noneMatch(
                line -> line.startsWith("grpc_server_started_total") && !line.endsWith(" 0"));
      }
    }
    try (var learner = new ClientPort()) {
      RootUser.enableAuth(learner.channel());
      learner.member().becomeLearner();
      var both =
          settings(List.of(urlOf(learner), urlOf(port))).withUser(RootUser.NAME, RootUser.NAME);
      try (var client = SampoClient.create(application, both)) {
        assertThat(get(client.put("a", "2")).getHeader().getRevision()).isEqualTo(3);
      }
    }
  }

  /// A member with auth enabled refuses a status without a user.
  @Test
  void aMemberWithoutALeaderIsPassedOverAlsoWithUsers() {
    try (var leaderless = new ClientPort()) {
      RootUser.enableAuth(leaderless.channel());
      leaderless.member().loseLeader();
      var settings =
          settings(List.of(urlOf(leaderless), urlOf(port))).withUser(RootUser.NAME, RootUser.NAME);
      try (var client = SampoClient.create(application, settings)) {
        assertThat(get(client.put("a", "1")).getHeader().getRevision()).isEqualTo(2);
      }
    }
  }

  /// A member reads its history for each new stream.
  @Test
  void aQuietWatchHasOneStreamAndItsProgressIsThatOfTheMember() {
    try (var client = SampoClient.create(application, settings())) {
      var updates = client.watch("quiet").runWith(Sink.queue(1), application);
      assertThat(getLater(updates.pull())).isPresent();
      long last = get(client.put("other", "1")).getHeader().getRevision();
      WatchUpdate update;
      do {
        update = getLater(updates.pull()).orElseThrow();
      } while (!update.equals(new WatchUpdate.Progress(last)));
      getLater(updates.pull());
      get(client.put("quiet", "1"));
      assertThat(take(updates, 1)).hasSize(1);
      assertThat(started("Watch")).endsWith(" 1");
      updates.cancel();
      Awaitility.await().until(() -> port.member().hub().watchers() == 0);
    }
  }

  /// The second member stands for the first one after a restore.
  @Test
  void anObserverFindsTheLeaderOfAnotherHistory() {
    try (var restored = new ClientPort();
        var direct = SampoClient.create(application, settings(List.of(urlOf(restored))))) {
      get(direct.put("boss/2", "restored"));
      var first = SampoClient.create(application, settings());
      for (int i = 0; i < 3; i++) {
        get(first.put("boss/1", "lost"));
      }
      first.close();
      restored.member().loseLeader();
      var both = settings(List.of(urlOf(port), urlOf(restored)));
      try (var client = SampoClient.create(application, both)) {
        var leaders =
            client
                .observeLeader("boss")
                .map(leader -> leader.getValue().toStringUtf8())
                .runWith(Sink.queue(1), application);
        assertThat(get(leaders.pull())).contains("lost");
        restored.member().cluster().elect(restored.member());
        port.close();
        assertThat(getLater(leaders.pull())).contains("restored");
      }
    }
  }

  @Test
  void aWatchThatStartsInTheFutureIsNoSignOfARestore() {
    try (var client = SampoClient.create(application, settings())) {
      var updates = client.watch(from("a", 4)).runWith(Sink.queue(1), application);
      assertThat(getLater(updates.pull())).contains(new WatchUpdate.Progress(3));
      for (int i = 0; i < 3; i++) {
        get(client.put("a", "" + i));
      }
      assertThat(take(updates, 1).getFirst().getKv().getModRevision()).isEqualTo(4);
    }
  }

  private String started(String method) {
    return port.scrape()
        .lines()
        .filter(line ->
            line.startsWith("grpc_server_started_total") && line.contains('"' + method + '"'))
        .findFirst()
        .orElseThrow();
  }

  /// etcd would apply it twice.
  @Test
  void aWriteWithoutAnAnswerIsSentOnce() {
    try (var client = SampoClient.create(application, settings())) {
      get(client.put("a", "1"));
      port.member().fallSilent();
      var write = client.put("a", "2");
      time.until(() -> started("Put").endsWith(" 2"));
      time.jump(settings().timeout());
      assertThatThrownBy(() -> get(write)).hasCauseInstanceOf(ClientException.OutcomeUnknown.class);
      assertThat(started("Put")).endsWith(" 2");
    }
  }

  /// Here the client has time left for another attempt, which would succeed.
  @Test
  void aWriteThatTimesOutAtTheMemberIsSentOnce() {
    try (var client = SampoClient.create(application, settings())) {
      get(client.put("a", "1"));
      port.member().fallSilent();
      var write = client.put("a", "2");
      time.until(() -> port.member().heldProposals() > 0);
      port.member().loseHeldProposals();
      port.member().goOn();
      assertThatThrownBy(() -> get(write)).hasCauseInstanceOf(ClientException.OutcomeUnknown.class);
      assertThat(started("Put")).endsWith(" 2");
    }
  }

  /// The keys are in PKCS#1, as those of many clusters.
  @Test
  void bothSidesShowTheirCertificates(@TempDir Path folder) {
    var ca = new TestCa("ca");
    ca.issue("server").write(folder, "server");
    ca.issue("client").write(folder, "client");
    var trusted = folder.resolve("ca.pem");
    TestCa.write(trusted, ca.pem());
    var files =
        new CertificateSource.Files(
            folder.resolve("server.pem"),
            folder.resolve("server-key.pem"),
            null,
            null,
            trusted,
            null);
    var server = new TlsSettings(files, true, List.of(), List.of(), TlsProtocols.defaults());
    var options = new LiveTls.Options(LONG, 1);
    try (var tls = LiveTls.open("client", server, folder, List.of(), options);
        var secure = new ClientPort(LONG, tls)) {
      var urls = List.of("https://localhost:" + secure.port());
      var certificate = folder.resolve("client.pem");
      var key = folder.resolve("client-key.pem");
      var endpoints = new ClientSettings.Endpoints(urls, trusted, certificate, key);
      try (var client = SampoClient.create(application, settings().withEndpoints(endpoints))) {
        assertThat(get(client.put("a", "1")).getHeader().getRevision()).isEqualTo(2);
      }
      var anonymous =
          settings()
              .withEndpoints(new ClientSettings.Endpoints(urls, trusted, null, null))
              .withTimeout(Duration.ofSeconds(1));
      try (var client = SampoClient.create(application, anonymous)) {
        assertThat(get(client.inner().route().search())).isFalse();
        assertThatThrownBy(() -> getLater(client.put("a", "1")))
            .hasCauseInstanceOf(ClientException.NoMemberReachable.class);
      }
    }
  }
}
