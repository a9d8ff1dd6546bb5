package sampo.config.flags;

import static org.assertj.core.api.Assertions.assertThat;
import static sampo.config.flags.ConfigurationTest.inEnvironment;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import sampo.config.ApplicationConf;

/// A flag, a variable or a setting works, or is reported.
final class NotesTest {

  private static final String TLS =
      "--listen-client-urls=https://0.0.0.0:1 --advertise-client-urls=https://h:1 --cert-file=c"
          + " --key-file=k";

  private static List<String> notes(String flags) {
    return Configuration.parse(flags.replace("TLS ", TLS + " ").split(" ")).notes();
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " => ",
      quoteCharacter = '~',
      textBlock =
          """
          --client-cert-auth => --client-cert-auth has no effect without --cert-file
          --auto-tls --trusted-ca-file=ca => --trusted-ca-file has no effect without --cert-file
          TLS --client-crl-file=crl => --client-crl-file has no effect without --trusted-ca-file
          TLS --client-cert-auth --listen-client-http-urls=http://127.0.0.1:2 => has no TLS
          TLS --grpc-gateway-cert-auth => has no effect without --client-cert-auth
          --grpc-gateway-cert-auth --enable-grpc-gateway=false => with --enable-grpc-gateway
          TLS --auto-tls => --auto-tls has no effect beside --cert-file
          --peer-auto-tls --peer-cert-allowed-cn=m => --peer-cert-allowed-cn has no effect without
          --self-signed-cert-validity=9 => has no effect without --auto-tls
          --tls-min-version=TLS1.3 => has no effect without TLS
          --auto-compaction-mode=revision => has no effect without --auto-compaction-retention
          --auth-token=jwt,sign-method=RS256 --auth-token-ttl=9 => add ttl=TIME to --auth-token
          --auth-token=simple,ttl=9m => see --auth-token-ttl
          --grpc-keepalive-interval=0 --grpc-keepalive-timeout=1s => timeout has no effect
          --feature-gates=CompactHashCheck=false --compact-hash-check-time=5s => time has no effect
          --backup-delete=false => has no effect without --backup-dir
          --cors=https://*.example.com => matches no web page
          --cors=https://example.com/ => matches no web page
          --cors=example.com => matches no web page
          --cors=https://example.com:443 => matches no web page
          --cors=*,https://example.com => allows everything
          --host-whitelist=*.example.com => is no host name
          --host-whitelist=m1:2379 => is no host name
          --client-cert-allowed-hostname=10.0.0.0/8 => is no host name
          --peer-cert-allowed-cn=member-* => matches only exactly this name
          --log-outputs=STDERR => is taken for the name of a file
          --log-outputs=file:///var/log/a => is taken for the name of a file
          --prefix-quota=/a/=3GiB => above --quota-backend-bytes
          --reserved-prefixes=/a/ => no effect without --protect-quota
          --leader-priority=m*=2 => counts only at a member with exactly this name
          --initial-cluster=default=http://localhost:2380,b=http://b:1 --leader-priority=c=2 => "c"
          """)
  void aFlagWithoutEffectIsReported(String flags, String note) {
    assertThat(notes(flags)).anySatisfy(one -> assertThat(one).contains(note));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/tenants/*/",
        "/a/=1GB:/b/",
        "/a/=1000:/b/",
        "/a/=1GiB/b/",
        "/a/=",
        "^/tenants/",
        "/t/[a-z]+/",
        "/t/.+",
        "/t/{a}/",
        "/t/<name>/",
        "/t/$TENANT/",
        "/a/|/b/",
        "/a/\"",
        "“/a/”"
      })
  void aQuotaThatMatchesNothingNamesTheWorkingForm(String prefix) {
    assertThat(notes("--prefix-quota=" + prefix + "=1kB"))
        .singleElement()
        .asString()
        .contains(prefix, "/tenants/a/=100MB,/tenants/b/=1GiB");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--prefix-quota=/id=7/=1kB,app:a:=1kB,/registry/example.io/a-b_c/=1kB,/bär/=1kB",
        "--cors=https://a.example.com,http://localhost:3000,http://[::1]:8080",
        "--host-whitelist=m1,10.0.0.1,::1,a.example.com",
        "--cors=* --host-whitelist=* --log-outputs=default,/var/log/a.log,b.log",
        "--client-cert-auth=false --auto-tls=false --tls-min-version=TLS1.2 --cipher-suites=",
        "--auto-compaction-mode=periodic --grpc-keepalive-interval=0 --grpc-keepalive-timeout=20s",
        "TLS --trusted-ca-file=ca --client-cert-auth --grpc-gateway-cert-auth",
        "TLS --trusted-ca-file=ca --client-cert-allowed-hostname=*.example.com",
        "--peer-cert-file=c --peer-key-file=k --peer-cert-allowed-cn=*.example.com"
            + " --listen-peer-urls=https://0.0.0.0:2 --initial-advertise-peer-urls=https://h:2",
        "--leader-priority=default=2,later=0"
      })
  void flagsThatWorkAndDefaultsAreNotReported(String flags) {
    assertThat(notes(flags)).isEmpty();
  }

  @Test
  void aFileIsCheckedTooAndNamesWhatItMakesVoid(@TempDir Path directory) throws IOException {
    var file = Files.writeString(directory.resolve("a.yml"), "cors: example.com\n");
    var variables = Map.of("ETCD_DATA_DIR", "/d", "SAMPO_HEPA", "2g");
    assertThat(inEnvironment(variables, "--config-file=" + file, "--name=a").notes())
        .satisfiesExactly(
            note -> assertThat(note).contains("matches no web page"),
            note -> assertThat(note).endsWith("set them in that file: --name, ETCD_DATA_DIR"),
            note -> assertThat(note).endsWith("did you mean \"SAMPO_HEAP\"?"));
  }

  @ParameterizedTest
  @CsvSource({
    "SAMPO_ROOT_PASWORD, did you mean \"SAMPO_ROOT_PASSWORD\"?",
    "SAMPO_CONTINUE_FORM, did you mean \"SAMPO_CONTINUE_FROM\"?",
    "sampo_heap, did you mean \"SAMPO_HEAP\"?",
    "SAMPO_DATA_DIR, as ETCD_DATA_DIR",
    "SAMPO_MEMORY, has no effect",
    "SAMPO_LOG, its value is none of",
    "SAMPO_JVM_TUNING, its value is none of"
  })
  void aVariableThatNothingReadsIsReportedWithoutItsValue(String name, String note) {
    assertThat(inEnvironment(Map.of(name, "secret")).notes())
        .singleElement()
        .asString()
        .contains(name, note)
        .doesNotContain("secret");
  }

  /// A new variable belongs into [OwnVariables].
  @Test
  void theVariablesOfTheLaunchersAndOfKubernetesAreKnown() throws IOException {
    var variables = new HashMap<String, String>();
    List.of("SAMPO_PORT", "SAMPO_PORT_2379_TCP_ADDR", "SAMPO_HEADLESS_SERVICE_HOST")
        .forEach(name -> variables.put(name, "off"));
    var names = Pattern.compile("\\bSAMPO_[A-Z_]+");
    for (String place :
        List.of(
            "ops/sampo",
            "ops/bin",
            "ops/container",
            "ops/helm",
            "src/main/resources",
            "modules/member/src/main/resources",
            "modules/cli/src/main/resources")) {
      try (var files = Files.walk(Path.of(place))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          names
              .matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
              .results()
              .forEach(name -> variables.put(name.group(), "off"));
        }
      }
    }
    assertThat(variables).containsKey("SAMPO_HEAP");
    assertThat(new Environment(variables).unread(new CommandLine(new Flags()).getCommandSpec()))
        .isEmpty();
  }

  private static List<String> notesOfProperty(String name, String value) {
    var properties = new Properties();
    properties.put(name, value);
    var config = ConfigFactory.parseProperties(properties).withFallback(ApplicationConf.defaults());
    return Configuration.parse().notes(config);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          sampo.audit.fiel                       | /a      | did you mean "sampo.audit.file"?
          sampo.store.disk-reserve               | 1MiB    | mean "sampo.journal.disk-reserve"?
          sampo.data-dir                         | /a      | did you mean "--data-dir"?
          sampo.audit                            | on      | there is no such setting
          sampo.audit.reads                      | off     | has no effect without sampo.audit.file
          sampo.audit.prefixes.0                 | /a/*    | without wildcards
          sampo.audit.users.0                    | ann,bob | as an item of its own
          sampo.audit.users                      | ann     | -Dsampo.audit.users.0=
          sampo.dashboard.hosts.0                | *.a.com | is no host name
          sampo.dashboard.certificate-opens-keys | on      | without --client-cert-auth
          sampo.limits.max-apply-lag             | 7       | has no effect any more
          """)
  void aSettingWithoutEffectIsReported(String name, String value, String note) {
    assertThat(notesOfProperty(name, value)).anySatisfy(one -> assertThat(one).contains(note));
  }

  @ParameterizedTest
  @CsvSource({
    "sampo.audit.reads, true",
    "sampo.dashboard.hosts.0, proxy.internal:8080",
    "sampo.limits.connection-threads, 2",
    "sampo.actor-system.loglevel, DEBUG",
    "sampo.heap-tuning, true"
  })
  void aSettingThatWorksIsNotReported(String name, String value) {
    assertThat(notesOfProperty(name, value)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {":hunter2", " hunter2", ":hun.ter2"})
  void aValueAfterAWrongSeparatorIsNotLogged(String rest) {
    assertThat(notesOfProperty("sampo.auth.root-password" + rest, ""))
        .singleElement()
        .asString()
        .contains("sampo.auth.root-password", "has no effect")
        .doesNotContain("hun", "ter2");
  }

  @Test
  void theCopiesOfReleasedDefaultsAreNotReported() {
    for (int release = 1; release <= 5; release++) {
      var copy =
          ConfigFactory.parseFile(
              Path.of("src/test/resources/released/" + release, "application.conf").toFile());
      assertThat(copy.isEmpty()).isFalse();
      var config = copy.withFallback(ApplicationConf.defaults()).resolve();
      assertThat(Configuration.parse().notes(config)).as("release %d", release).isEmpty();
    }
  }
}
