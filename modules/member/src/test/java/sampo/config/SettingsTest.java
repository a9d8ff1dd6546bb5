package sampo.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import actors.RaftSettings.FirstElection;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.components.NodeConfig;
import sampo.config.flags.Flags;

/// The flags, defaults and rules of etcd.
final class SettingsTest {

  @Test
  void defaultsAreThoseOfEtcd() {
    Settings settings = Flags.parse();
    assertThat(settings.name()).isEqualTo("default");
    assertThat(settings.dataDir()).isEqualTo(Path.of("default.etcd").toAbsolutePath());
    assertThat(settings.listenClientUrls()).hasToString("[http://localhost:2379]");
    assertThat(settings.advertiseClientUrls()).hasToString("[http://localhost:2379]");
    assertThat(settings.listenPeerUrls()).hasToString("[http://localhost:2380]");
    assertThat(settings.initialAdvertisePeerUrls()).hasToString("[http://localhost:2380]");
    assertThat(settings.initialClusterState()).isEqualTo(Settings.ClusterState.NEW);
    assertThat(settings.heartbeatInterval()).isEqualTo(Duration.ofMillis(100));
    assertThat(settings.electionTimeout()).isEqualTo(Duration.ofSeconds(1));
  }

  @Test
  void theFirstElectionTimeoutIsShortByDefault() {
    assertThat(new NodeConfig(Flags.parse()).raft().firstElection()).isEqualTo(FirstElection.EARLY);
    var patient = Flags.parse("--initial-election-tick-advance=false");
    assertThat(new NodeConfig(patient).raft().firstElection()).isEqualTo(FirstElection.LATE);
  }

  @ParameterizedTest
  @CsvSource({
    "--name=a,PT5M",
    "--feature-gates=LeaseCheckpoint=true,PT5M",
    "--feature-gates=LeaseCheckpoint=false,PT0S",
    "--experimental-enable-lease-checkpoint=false,PT0S",
  })
  void leasesAreCheckpointedByDefault(String flag, Duration interval) {
    var times = new NodeConfig(Flags.parse(flag)).leases().leases();
    assertThat(times.checkpointInterval()).isEqualTo(interval);
  }

  @Test
  void flagsHaveAnEqualsSignOrASpace() {
    assertThat(Flags.parse("--name=a", "--heartbeat-interval=10", "--data-dir=/d"))
        .isEqualTo(Flags.parse("--name", "a", "--heartbeat-interval", "10", "--data-dir", "/d"));
  }

  @Test
  void theDataFolderIsNamedAfterTheMember() {
    assertThat(Flags.parse("--name=a").dataDir().getFileName()).hasToString("a.etcd");
  }

  @Test
  void aMemberWithAnotherNameIsAClusterOfOne() {
    assertThat(Flags.parse("--name=a").initialCluster().members()).containsOnlyKeys("a");
  }

  @Test
  void urlsAreSorted() {
    assertThat(
            Flags.parse(
                    "--listen-client-urls=http://127.0.0.2:1,http://127.0.0.1:1",
                    "--advertise-client-urls=http://h:2,http://h:1")
                .listenClientUrls())
        .hasToString("[http://127.0.0.1:1, http://127.0.0.2:1]");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "http://127.0.0.1:1",
        "http://0.0.0.0:1",
        "http://localhost:1",
        "http://[::1]:1",
      })
  void aMemberCanListenAtIpAddresses(String url) {
    assertThat(Flags.parse("--listen-peer-urls=" + url).listenPeerUrls())
        .hasToString("[" + url + "]");
  }

  @ParameterizedTest
  @ValueSource(strings = {"http://example.org:1", "http://member-1:1"})
  void aMemberCannotListenAtHostNames(String url) {
    refuses("expected IP or localhost in URL for binding", "--listen-peer-urls=" + url);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        ",",
        "h",
        "h:1",
        "http://h",
        "http://h:65536",
        "http://:1",
        "http://h:1/",
        "http://h:1/path",
        "http://u@h:1",
        "http://h:1?q",
        "ftp://h:1",
        "http://h:x",
        "http://a b:1",
        "unix://",
      })
  void aUrlHasOnlySchemeHostAndPort(String url) {
    refuses("--advertise-client-urls: ", "--advertise-client-urls=" + url);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"http://stack_etcd:1", "https://a_b.c-d:1", "http://[::1]:1", "http://é:1"})
  void aUrlMayHaveAnyHostThatResolversKnow(String url) {
    var settings = Flags.parse("--advertise-client-urls=" + url + ",,", "--cors=,a, b,");
    assertThat(settings.advertiseClientUrls()).hasToString("[" + url + "]");
    assertThat(settings.service().http().cors()).containsExactly("a", "b");
  }

  @Test
  void aUnixSocketOfAMemberIsAPortOfTheLoopbackInterface() {
    refuses("--listen-peer-urls: URL address", "--listen-peer-urls=unix:///run/sampo.sock");
    var settings =
        Flags.parse(
            "--listen-peer-urls=unix://m.sock:7",
            "--initial-advertise-peer-urls=unix://m.sock:7",
            "--initial-cluster=default=unix://m.sock:7");
    assertThat(settings.listenPeerUrls())
        .containsExactly(new HttpUrl("unix://m.sock:7", false, "127.0.0.1", 7));
    assertThat(settings.notes()).singleElement().asString().endsWith("listens at 127.0.0.1:7");
  }

  @Test
  void clientsCanUseAUnixSocket() {
    assertThat(
            Flags.parse(
                    "--listen-client-urls=unixs:///s",
                    "--advertise-client-urls=unixs:///s",
                    "--cert-file=c",
                    "--key-file=k")
                .listenClientUrls())
        .containsExactly(new HttpUrl("unixs:///s", true, "/s", HttpUrl.UNIX_SOCKET));
  }

  @Test
  void httpsNeedsACertificateAndItsKey() {
    refuses(
        "--cert-file and --key-file must both be given for https://127.0.0.1:1",
        "--listen-client-urls=https://127.0.0.1:1",
        "--advertise-client-urls=https://h:1");
    refuses(
        "(--cert-file, --key-file) must be provided for metrics secure url https://127.0.0.1:1",
        "--listen-metrics-urls=https://127.0.0.1:1");
    refuses("--cert-file and --key-file must both be given", "--cert-file=c.pem");
    refuses(
        "--peer-cert-file and --peer-key-file must both be given for https://127.0.0.1:2",
        "--listen-peer-urls=https://127.0.0.1:2",
        "--initial-advertise-peer-urls=https://h:2");
    Settings settings =
        Flags.parse(
            "--listen-client-urls=https://127.0.0.1:1,http://127.0.0.1:2",
            "--advertise-client-urls=https://h:1",
            "--auto-tls");
    assertThat(settings.listenClientUrls())
        .extracting(HttpUrl::secure)
        .containsExactly(false, true);
  }

  @Test
  void eitherAllPeerUrlsUseTlsOrNone() {
    refuses(
        "peers are all at http or all at https",
        "--listen-peer-urls=https://127.0.0.1:2",
        "--initial-advertise-peer-urls=https://h:2",
        "--peer-auto-tls",
        "--initial-cluster=default=https://h:2,b=http://h:3");
  }

  @Test
  void theInitialClusterContainsTheMember() {
    refuses(
        "no member of this --name: \"a\"; it has [b, c]",
        "--name=a",
        "--initial-cluster=b=http://h:1,c=http://h:2");
  }

  @Test
  void advertisedPeerUrlsAreThoseOfTheInitialCluster() {
    refuses(
        "--initial-cluster has http://h:1 but missing from"
            + " --initial-advertise-peer-urls=http://localhost:2380",
        "--initial-cluster=default=http://h:1");
  }

  @Test
  void aUrlCountsOnceButBelongsToOneMember() {
    assertThat(Flags.parse("--advertise-client-urls=http://h:1,HTTP://h:1").advertiseClientUrls())
        .containsExactly(HttpUrl.parse("http://h:1"));
    refuses("has duplicate url: http://h:1", "--initial-cluster=default=http://h:1,b=http://h:1");
  }

  /// Scripts write `--log-level=$LEVEL` and have no value for it.
  @Test
  void anEmptyFlagHasItsDefault() {
    assertThat(
            Flags.parse(
                "--data-dir=",
                "--config-file=",
                "--listen-client-urls=",
                "--advertise-client-urls=",
                "--listen-peer-urls=",
                "--initial-advertise-peer-urls=",
                "--metrics=",
                "--log-level=",
                "--log-format="))
        .isEqualTo(Flags.parse());
  }

  @Test
  void clientsAndPeersCannotShareAPort() {
    refuses("cannot share", "--listen-peer-urls=http://localhost:2379");
    refuses("cannot share", "--listen-metrics-urls=http://localhost:2379");
    refuses("cannot share", "--listen-metrics-urls=http://localhost:2380");
  }

  @Test
  void aMemberHasOnePeerUrl() {
    refuses(
        "members know each other by one URL",
        "--initial-advertise-peer-urls=http://h:1,http://h:2",
        "--initial-cluster=default=http://h:1,default=http://h:2");
  }

  @Test
  void listenClientUrlsRequireAdvertiseClientUrls() {
    refuses(
        "--advertise-client-urls is required when --listen-client-urls is set explicitly",
        "--listen-client-urls=http://127.0.0.1:1");
  }

  @Test
  void theElectionTimeoutIsAtLeastFiveHeartbeats() {
    refuses(
        "--election-timeout[499ms] should be at least as 5 times as --heartbeat-interval[100ms]",
        "--election-timeout=499");
    assertThat(Flags.parse("--election-timeout=500").electionTimeout())
        .isEqualTo(Duration.ofMillis(500));
  }

  @Test
  void theElectionTimeoutIsAtMostFiftySeconds() {
    refuses("is too long", "--election-timeout=50001");
    assertThat(Flags.parse("--election-timeout=50000").electionTimeout())
        .isEqualTo(Duration.ofSeconds(50));
  }

  @Test
  void timesArePositive() {
    refuses("--heartbeat-interval must be >0 (set to 0ms)", "--heartbeat-interval=0");
    refuses("--election-timeout must be >0 (set to -1ms)", "--election-timeout=-1");
  }

  @Test
  void theClusterStateIsNewOrExisting() {
    assertThat(Flags.parse("--initial-cluster-state=existing").initialClusterState())
        .isEqualTo(Settings.ClusterState.EXISTING);
    refuses("is new, existing or auto, not \"old\"", "--initial-cluster-state=old");
  }

  @Test
  void anEmptyNameIsRefused() {
    refuses("--name is empty", "--name=", "--initial-cluster=a=http://localhost:2380");
  }

  private static void refuses(String why, String... flags) {
    assertThatThrownBy(() -> Flags.parse(flags))
        .isInstanceOf(InvalidSettings.class)
        .hasMessageContaining(why);
  }
}
