package sampo.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.config.InvalidSettings;
import sampo.config.Settings;
import sampo.config.flags.Flags;

final class ClusterSettingsTest {

  private static final String THREE =
      """
      members { m1 = "10.0.0.1:2380", m2 = " Shop-1.shop:2380 ", m3 = "[fd00::3]:4380" }
      data-dir = data
      """;

  private static final Function<String, List<InetAddress>> DNS =
      host ->
          host.equals("Shop-1.shop") || host.equals("10.0.0.2")
              ? List.of(InetAddress.ofLiteral("10.0.0.2"))
              : List.of();

  private static ClusterSettings of(String more) {
    return ClusterSettings.of(
        ConfigFactory.parseString(THREE + more)
            .resolve()
            .atPath("sampo.cluster")
            .withFallback(ConfigFactory.defaultReference()));
  }

  private static Settings member(String more, String name) {
    return Flags.parse(of(more).flagsOf(name, "shop").toArray(String[]::new));
  }

  @Test
  void aNodeRunsTheMemberOfItsNameOrElseOfItsHost() {
    assertThat(of("").ownMember(Optional.of("10.0.0.1"), DNS)).hasValue("m1");
    assertThat(of("").ownMember(Optional.of("shop-1.shop"), DNS)).hasValue("m2");
    assertThat(of("").ownMember(Optional.of("10.0.0.4"), DNS)).isEmpty();
    assertThat(of("").ownMember(Optional.of("10.0.0.2"), DNS)).hasValue("m2");
    assertThat(of("name = m3").ownMember(Optional.of("10.0.0.1"), DNS)).hasValue("m3");
    assertThat(of("name = m4").ownMember(Optional.of("10.0.0.1"), DNS)).isEmpty();
    assertThatThrownBy(() -> of("").ownMember(Optional.empty(), DNS))
        .hasMessageContaining("set sampo.cluster.name");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "data-dir = \"%s\"",
        "flags = [\"--data-dir=%s\"]",
        "flags = [\"-data-dir\", \"%s\"]"
      })
  void aNodeWithAMembersDataDoesNotBecomeAClientBecauseANameFailsToResolve(
      String setting, @TempDir Path data) throws IOException {
    var settings = of(setting.formatted(data));
    Function<String, List<InetAddress>> complete =
        host -> List.of(InetAddress.ofLiteral(host.equals("Shop-1.shop") ? "10.0.0.9" : host));
    var failing =
        complete.andThen(found ->
            found.contains(InetAddress.ofLiteral("10.0.0.9")) ? List.<InetAddress>of() : found);
    var host = Optional.of("10.0.0.2");
    assertThat(settings.ownMember(host, failing)).isEmpty();

    Files.createDirectory(data.resolve("member"));

    assertThat(settings.ownMember(host, complete)).isEmpty();
    assertThatThrownBy(() -> settings.ownMember(host, failing))
        .hasMessageContainingAll("[Shop-1.shop] have no address", "set sampo.cluster.name");
  }

  @Test
  void aMemberServesEtcdsClientsOnlyOnItsOwnMachine() {
    var named = member("", "m2");

    assertThat(named.listenPeerUrls()).hasToString("[http://0.0.0.0:2380]");
    assertThat(named.listenClientUrls()).hasToString("[http://127.0.0.1:2379]");
    assertThat(named.initialClusterState()).isEqualTo(Settings.ClusterState.AUTO);
    assertThat(named.initialCluster().members()).hasSize(3);
    assertThat(member("", "m1").listenPeerUrls()).hasToString("[http://10.0.0.1:2380]");
    assertThat(member("", "m3").listenClientUrls()).hasToString("[http://127.0.0.1:4379]");
  }

  @ParameterizedTest
  @CsvSource({
    "127.0.0.2:2380,   127.0.0.1:2380, 127.0.0.2:2379",
    "127.0.0.1:2380,   127.0.0.2:2380, 127.0.0.1:2379",
    "127.0.0.2:2380,   localhost:2380, 127.0.0.2:2379",
    "localhost:2380,   127.0.0.2:2380, 127.0.0.1:2379",
    "[::1]:2380,       127.0.0.1:2380, [::1]:2379",
    "127.0.0.2:2380,   127.0.0.1:2390, 127.0.0.1:2379",
    "127.0.0.2:2380,   127.shop:2380,  127.0.0.1:2379",
    "10.0.0.9:2380,    127.0.0.1:2380, 127.0.0.1:2379"
  })
  void onlyLoopbackMembersThatShareAPortServeClientsAtTheirOwnAddress(
      String own, String other, String client) {
    var settings = member("members { m2 = \"%s\", m3 = \"%s\" }".formatted(own, other), "m2");

    assertThat(settings.listenClientUrls()).hasToString("[http://" + client + "]");
    assertThat(settings.advertiseClientUrls()).isEqualTo(settings.listenClientUrls());
  }

  @Test
  void aMemberProtectsItsQuotaUnlessAFlagSaysOtherwise() {
    assertThat(member("", "m1").service().space().protectsQuota()).isTrue();
    assertThat(
            member("flags = [\"--protect-quota=false\"]", "m1").service().space().protectsQuota())
        .isFalse();
  }

  private static List<String> reserved(Settings settings) {
    return settings.service().space().reservedPrefixes().stream()
        .map(ByteString::toStringUtf8)
        .toList();
  }

  private static List<String> reservedWith(String path, Object prefix) {
    var config =
        ConfigFactory.parseMap(Map.of(path, prefix))
            .withFallback(ConfigFactory.parseString(THREE).atPath("sampo.cluster"))
            .withFallback(ConfigFactory.defaultReference());
    return reserved(
        Flags.parse(ClusterSettings.of(config).flagsOf("m1", "shop").toArray(String[]::new)));
  }

  @Test
  void aMemberReservesRoomForPekkosCoordinationUnlessAFlagSaysOtherwise() {
    assertThat(reserved(member("", "m1")))
        .containsExactly("pekko/clusters/", "pekko/leases/", "pekko/services/");
    assertThat(reserved(member("flags = [\"--reserved-prefixes=a/\"]", "m1")))
        .containsExactly("a/", "pekko/clusters/", "pekko/leases/", "pekko/services/");
    assertThat(reserved(member("flags = [\"--reserved-prefixes=\"]", "m1"))).isEmpty();
    assertThat(reserved(member("flags = [\"--protect-quota=false\"]", "m1"))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"own/", "a,b/", " ", "a=1/", "*", "\"a\"", "${a}", "100%", "a+b", "a\nb", "--ä;"})
  void anyPrefixOfTheApplicationIsReservedAsItIs(String prefix) {
    for (String path :
        List.of(
            "pekko.coordination.lease.sampo.prefix",
            "pekko.coordination.lease.sampo-resolver.prefix",
            "pekko.discovery.sampo.prefix",
            "sampo.pekko.clusters")) {
      assertThat(reservedWith(path, prefix)).contains(prefix, "pekko/leases/").hasSizeLessThan(5);
    }
  }

  @Test
  void aPrefixThatHasTheApplicationsDataOrIsNoTextIsNotReserved() {
    for (Object prefix : List.of("", "pekko/", "pekko/state/", List.of("a"))) {
      assertThat(reservedWith("pekko.discovery.sampo.prefix", prefix))
          .containsExactly("pekko/clusters/", "pekko/leases/");
    }
  }

  @Test
  void flagsReplaceThoseThatFollowFromTheSettings() {
    var given =
        member(
            """
            flags = ["--listen-client-urls", "http://10.0.0.1:1"]
            flags += "--advertise-client-urls=http://a:1"
            """,
            "m1");

    assertThat(given.listenClientUrls()).hasToString("[http://10.0.0.1:1]");
    assertThat(given.advertiseClientUrls()).hasToString("[http://a:1]");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          member = m1                           | sampo.cluster.member is no setting
          members.m1 = "10.0.0.1"               | write host:peer-port
          members.m1 = "http://10.0.0.1:2380"   | write host:peer-port
          members.m1 = "10.0.0.1:99999"         | write host:peer-port
          members.shop.4 = "10.0.0.4:2380"      | quote a name that has a dot
          members.m4 = "10.0.0.1:2380"          | has an address twice
          members.m4 = "10.0.0.1:2390"          | several members have this node's host
          members = ["10.0.0.1:2380"]           | LIST rather than OBJECT
          members = null, members {}            | members is empty
          data-dir = " "                        | data-dir is empty
          flags = ["--peer-secret-file=s"]      | set sampo.cluster.peer-secret-file
          flags = ["--quota"]                   | --quota
          """)
  void aWrongSettingIsNamed(String setting, String message) {
    assertThatThrownBy(
            () -> member(setting, of(setting).ownMember(Optional.of("10.0.0.1"), DNS).get()))
        .isInstanceOf(InvalidSettings.class)
        .hasMessageContaining(message);
  }
}
