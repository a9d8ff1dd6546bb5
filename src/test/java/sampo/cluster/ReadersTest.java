package sampo.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;
import sampo.config.ApplicationConf;
import sampo.config.InvalidSettings;
import sampo.config.flags.Configuration;
import sampo.config.flags.Environment;
import sampo.config.flags.Flags;
import sampo.config.flags.UnsupportedFlags;
import sampo.tls.ClientContext;
import sampo.tls.InvalidTls;
import sampo.util.text.Verbatim;

/// Every reader of settings reports the same mistakes. `InitVerificationTest` has those in the
/// files of `sampo init`.
final class ReadersTest {

  private static final Map<String, String> MISTAKES =
      Map.of(
          "${HOME}/shop", "nothing has expanded",
          "$HOME/shop", "nothing has expanded",
          "~/shop", "nothing has expanded",
          "shop-$(POD_NAME)", "nothing has expanded",
          "shop-$HOSTNAME", "nothing has expanded",
          "shop # the web shop", "has a comment");

  /// Returns the rejection of a text, or else the warnings about it.
  private interface Reader extends Function<String, String> {}

  private static final List<Named<Reader>> READERS =
      List.of(
          reader("--data-dir", text -> met(Configuration.parse("--data-dir=" + text))),
          reader("ETCD_DATA_DIR", text -> met(ofVariable("data-dir", text))),
          reader("data-dir in YAML", text -> met(ofFile("data-dir: '" + text + "'"))),
          reader("an embedded member", text -> Flags.parse("--data-dir=" + text).toString()),
          reader("sampo.cluster.data-dir", text -> ofNode("data-dir", text)),
          reader("sampo.cluster.name", text -> ofNode("name", text)),
          reader("ETCD_BACKUP_DIR", text -> met(ofVariable("backup-dir", text))),
          reader("ETCD_NAME", text -> ofVariable("name", text).notes().toString()),
          reader("ETCD_LOG_OUTPUTS", text -> ofVariable("log-outputs", text).notes().toString()),
          reader("a secret", text -> ofVariable("peer-secret-file", text).notes().toString()),
          reader("sampo.audit.file", text -> ofSetting("sampo.audit.file", text)),
          reader("a password file", text -> ofSetting("sampo.auth.root-password-file", text)),
          reader("a client", text -> ClientContext.of(Path.of(text), null, null, false) + ""));

  private static Named<Reader> reader(String name, Reader reader) {
    return Named.of(name, reader);
  }

  static Stream<Arguments> readersAndMistakes() {
    return READERS.stream()
        .flatMap(
            reader -> MISTAKES.keySet().stream().sorted().map(one -> Arguments.of(reader, one)));
  }

  @ParameterizedTest
  @MethodSource("readersAndMistakes")
  void eachReaderReportsEachMistake(Reader reader, String text) {
    String said;
    try {
      said = reader.apply(text);
    } catch (InvalidSettings | InvalidTls rejected) {
      said = rejected.getMessage();
    }
    assertThat(said).contains(MISTAKES.get(text));
  }

  @Test
  void aDirectoryThatExistsOpensWithAWarning(@TempDir Path parent) throws IOException {
    for (String name : List.of("${HOME}", "~", "shop # the web shop")) {
      Path directory = Files.createDirectory(parent.resolve(name)).resolve("shop");
      assertThat(Configuration.parse("--data-dir=" + directory).unmet()).isEmpty();
    }
    assertThat(Configuration.parse("--data-dir=" + parent.resolve("${HOME}")).notes())
        .singleElement()
        .asString()
        .contains("nothing has expanded");
  }

  @ParameterizedTest
  @CsvSource({
    "${PASSWORD}, true",
    "$(PASSWORD), true",
    "$ROOT_PASSWORD, true",
    "secret # rotate in May, true",
    "0123456, false",
    "~pa$$#w${rd, false"
  })
  void onlyAWholeVariableOrACommentMakesAPasswordDoubtful(String password, boolean isDoubtful) {
    assertThat(Verbatim.doubtOfPassword(password).isPresent()).isEqualTo(isDoubtful);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          name: a;---;TLS:;  client-cert-auth: true                     | first document | 1
          ---;name: a;...;---;{"backup-dir": "/b"}                      | first document | 1
          name: a;--- {TLS: {cert-file: '', auto-tls: true}}            | first document | 1
          name: a;---;host-whitelist:;  - a                             | first document | 1
          name: a;---;name: b;# cert-file: c;auto-tls: false;cert-file: | first document | 0
          name: a;---;cert-file:;  /etc/cert.pem                        | first document | 1
          name: a;---;cert-file:;---;cert-file: null                    | first document | 0
          name: a;---;&loop [*loop];---;{{ malformed                    | first document | 0
          name: a;---;a: "\\UFFFFFFFF"                                   | first document | 0
          host-whitelist: a;---;host-whitelist: a;auto-tls: no          | first document | 0
          <<: {TLS: {}};<<: {TLS: {auto-tls: true}}                     | does not set   | 1
          x: &t {auto-tls: true};x: &u {}                               | again          | 0
          x: &t {auto-tls: true};TLS: {auto-tls: false, <<: *t}         | line 1 has no  | 0
          auto-tls: true;TLS: {auto-tls: false}                         | effect beside  | 0
          name: a;---;- auto-tls: true                                  | first document | 0
          name: {{ name }};name: a                                      | again          | 0
          TLS: {auto-tls: true};TLS: {}                                 | again          | 1
          TLS: {allowed-hostname: [a]};TLS: {}                          | again          | 1
          TLS: {auto-tls: false};TLS: {}                                | again          | 0
          TLS: {auto-tls: true};TLS: {cert-file: c, key-file: k};HTTPS  | again          | 0
          TLS: {cert-file: c, key-file: k};TLS: {auto-tls: true};HTTPS  | does not set   | 1
          TLS: {trusted-ca-file: };---;TLS: {trusted-ca-file: ca}       | does not set   | 1
          host-whitelist: a;host-whitelist:                             | again          | 0
          auto-tls: ;TLS: {auto-tls: };auto-tls: true;HTTPS             | again          | 0
          listen-metrics-urls: https://[::1]:1;TLS: &t {auto-tls: on};TLS: {<<: *t} | again | 0
          """)
  void aPartOfAFileThatDoesNotCountIsReported(String lines, String note, int unmet) {
    var read =
        ofFile(
            lines
                .replace(';', '\n')
                .replace("TLS", "client-transport-security")
                .replace("HTTPS", "listen-metrics-urls: https://[::1]:1"));
    assertThat(read.notes()).anyMatch(each -> each.contains(note));
    assertThat(read.unmet()).hasSize(unmet);
    assertThat(ofFile("---\nname: a\n---\n# name: b\n").notes()).isEmpty();
    assertThat(ofFile("--- {name: a, host-whitelist: b}").unmet()).isEmpty();
  }

  @Test
  void digitsStayAsTheyAreWritten() {
    assertThat(ofFile("initial-cluster-token: 0123456").settings().initialCluster().token())
        .isEqualTo("0123456");
    var config = ConfigFactory.parseString("sampo.auth.root-password = 0123456");
    assertThat(config.getString("sampo.auth.root-password")).isEqualTo("0123456");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --advertise-client-urls=http://10.0.0.1:1 | --listen-client-urls has only a loopback
          --advertise-client-urls=http://etcd:1 --listen-client-urls=http://[::1]:1 | a loopback
          --initial-advertise-peer-urls=http://10.0.0.1:1 | --listen-peer-urls has only a loopback
          --initial-cluster=default=http://localhost:2380,b=http://b:1 | cannot reach http://local
          """)
  void anAdvertisedLoopbackListenerIsReported(String flags, String note) {
    assertThat(Configuration.parse(flags.split(" ")).notes())
        .singleElement()
        .asString()
        .contains(note);
  }

  private static String met(Configuration configuration) {
    configuration.requireMet();
    return "";
  }

  private static Configuration ofFile(String text) {
    return Configuration.parse(Path.of("sampo.yml"), text);
  }

  private static Configuration ofVariable(String flag, String value) {
    String name = "ETCD_" + flag.toUpperCase(Locale.ROOT).replace('-', '_');
    var environment = new Environment(Map.of(name, value));
    var flags = new Flags();
    var command = new CommandLine(flags).setDefaultValueProvider(environment);
    UnsupportedFlags.addTo(command.getCommandSpec());
    return Configuration.of(flags, command.parseArgs(), environment);
  }

  private static String ofSetting(String name, String value) {
    var config = ConfigFactory.parseMap(Map.of(name, value));
    return Configuration.parse().notes(config.withFallback(ApplicationConf.defaults())).toString();
  }

  private static String ofNode(String setting, String value) {
    String text = "members.m1 = \"127.0.0.1:2380\", data-dir = data, %s = %s";
    var cluster =
        ClusterSettings.of(
            ConfigFactory.parseString(text.formatted(setting, ConfigUtil.quoteString(value)))
                .atPath("sampo.cluster")
                .withFallback(ConfigFactory.defaultReference()));
    return cluster
        .ownMember(Optional.of("127.0.0.1"), _ -> List.of())
        .map(name -> Flags.parse(cluster.flagsOf(name, "shop").toArray(String[]::new)).toString())
        .orElse("");
  }
}
