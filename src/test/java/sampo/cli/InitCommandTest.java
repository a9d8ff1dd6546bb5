package sampo.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.config.flags.Configuration;
import sampo.tools.init.ClusterDirectory;
import sampo.tools.init.InitRequest;
import sampo.tools.init.Machine;

/// The files of `sampo init`, as OpenSSL, a shell and a member read them. `manual.LifeTest` runs
/// clusters with them.
final class InitCommandTest extends InitFixture {

  @Test
  void eachMachineGetsAllProtectionsAndNoKeyOfTheCa() throws IOException {
    init(NEW);
    var read = Configuration.parse("--config-file=" + directory.resolve("m2/sampo.yml"));
    assertThat(read.notes()).isEmpty();
    assertThat(read.flags())
        .containsKeys(
            "peer-secret-file",
            "auth-root-password-file",
            "auto-compaction-retention",
            "backup-recipient",
            "initial-snapshot-identity")
        .containsAllEntriesOf(
            Map.of(
                "client-cert-auth",
                true,
                "protect-quota",
                true,
                "backup-continuous",
                true,
                "auto-restore",
                true));
    assertThat(read.settings().initialCluster().members()).containsOnlyKeys("m1", "m2", "m3");
    assertThat(sh("find . -mindepth 1 -perm /077")).isEmpty();
    assertThat(sh("grep -rlF -- \"$(sed -n 2p admin/ca-key.pem)\" ."))
        .isEqualTo("./admin/ca-key.pem");
    verify("-x509_strict -purpose sslserver -verify_ip 10.0.0.1 m1/cert.pem");
    verify("-verify_hostname two.test m2/cert.pem");
    verify("-verify_hostname db.test m2/cert.pem");
    verify("-verify_ip fd00::3 m3/cert.pem");
    verify("-x509_strict -purpose sslclient admin/cert.pem");
    sh("! openssl verify -CAfile admin/ca.pem -purpose sslserver admin/cert.pem");
    assertThat(sh("openssl x509 -noout -subject -in m1/cert.pem")).doesNotContain("CN");
    sh("cd admin/browser; openssl pkcs12 -in cert.p12 -passin file:p12-password -noout");
  }

  @Test
  void theCommandsThatItPrintsAreThoseOfTheGuide() throws IOException {
    directory = temporary.resolve("cluster");
    var printed =
        init("m1=10.0.0.1,m2=10.0.0.2 m3=10.0.0.3 --backups /mnt/b --client shop --client"
                + " kube-apiserver")
            .replaceAll("'" + Pattern.quote(temporary + "/") + "([^']*)'", "$1")
            .replace(temporary + "/", "")
            .lines()
            .filter(line -> line.startsWith("  "))
            .map(String::strip)
            .toList();
    assertThat(printed).hasSize(14);
    assertThat(Files.readAllLines(Path.of("docs/guides/production.md")))
        .containsSubsequence(printed);
  }

  @Test
  void onlyDoubtfulChoicesGetAWarning() {
    assertThat(init(NEW + " --env AWS_REGION=r --days 824")).doesNotContain("Warning", "Note");
    assertThat(init("--renew --days 825")).contains("macOS").doesNotContain("Warning");
    directory = temporary.resolve("other");
    assertThat(init("m1=localhost m2=b m3=c DB_4=d --backups /b"))
        .contains("cannot reach m1=localhost", "even number");
  }

  @Test
  void valuesStayTextInAShellAlsoAfterAMove() {
    init(NEW + " --env AWS_SECRET_ACCESS_KEY=old");
    init("--env AWS_SECRET_ACCESS_KEY=$(id)`id`\"\\#%s");
    String print =
        "/env; test -s \"$ETCDCTL_KEY\"; printenv AWS_SECRET_ACCESS_KEY ETCDCTL_ENDPOINTS";
    init("--renew");
    for (var command :
        List.of(". admin" + print, "mv admin moved; bash -ec '. moved" + print + "'")) {
      assertThat(sh(command).lines())
          .containsExactly(
              "$(id)`id`\"\\#%s",
              "https://10.0.0.1:2379,https://two.test:2379,https://[fd00::3]:2379");
    }
  }

  @Test
  void noLaterRunChangesAKey() {
    init(NEW + " --client shop --password-client gateway --days 2");
    String all = checksums();
    assertThat(init(NEW + " --client shop")).contains("up to date");
    assertThat(checksums()).isEqualTo(all);
    sh("echo rotated >m1/peer-secret; cp -a . ../old");
    sh("find . -name '*key*' -o -name '*secret' -o -name '*password' | xargs sha256sum >../keys");
    assertThat(init("m4=10.0.0.4 --renew --days 3650")).contains("peer-secret differs");
    sh("sha256sum -c ../keys; cmp m2/peer-secret m4/peer-secret; grep m4=http m1/sampo.yml");
    for (var each : List.of("m1", "admin", "admin/browser", "clients/shop", "clients/gateway")) {
      sh(
          ("openssl x509 -checkend 300000000 -in %1$s/cert.pem; openssl verify -CAfile"
                  + " ../old/admin/ca.pem %1$s/cert.pem")
              .formatted(each));
      verify("../old/" + each + "/cert.pem");
    }
    assertThat(sh("openssl x509 -noout -subject -in clients/shop/cert.pem"))
        .containsPattern("CN ?= ?shop");
  }

  @Test
  void aRenewalBringsAnExpiredCaBack() throws Exception {
    var request =
        new InitRequest(
            directory,
            Machine.parse("m1=a"),
            null,
            "/b",
            Map.of(),
            List.of(),
            List.of(),
            false,
            Duration.ofDays(1),
            null,
            null,
            null,
            null);
    ClusterDirectory.update(request, Instant.parse("2001-01-01T00:00:00Z"));
    assertRejected("--client shop", "valid only from 2000");
    assertThat(init("--days 9")).contains("m1/cert.pem or its CA has expired");
    init("--renew");
    sh("openssl verify -CAfile m1/client-ca.pem admin/cert.pem");
  }

  @Test
  void editsSurviveOrAreReported() throws IOException {
    init(NEW);
    sh(
        "echo 'log-level: warn' >>m1/sampo.yml; sed -i s/:2379/:3379/ admin/cluster.yml; sed -i"
            + " 's/10.0.0.1/one # moved/' admin/machines");
    for (var file :
        List.of("m1/sampo.yml", "admin/cluster.yml", "admin/machines", "admin/variables")) {
      Path path = directory.resolve(file);
      Files.writeString(
          path, Files.readString(path).strip().replace("\n", " \r\n"), StandardCharsets.UTF_16);
    }
    init("m4=four");
    assertThat(sh("cat m1/sampo.yml")).contains("log-level: warn", "https://one:3379", "m4=http");
    verify("-verify_hostname one m1/cert.pem");
    sh("sed -i s/24h/1h/ m2/sampo.yml");
    assertRejected("--renew", "m2/sampo.yml was changed above");
    sh("rm m2/sampo.yml; printf 'protect-qouta: true' >admin/cluster.yml");
    assertRejected("--renew", "cluster.yml: line 1: there is no setting");
  }

  @ParameterizedTest
  @ValueSource(strings = {"rsa:2048", "ed25519", "ec -pkeyopt ec_paramgen_curve:P-384"})
  @Tag("slow")
  void anIntermediateCaSignsAndItsKeyIsNotCopied(String kind) {
    ca("root", "ed25519", CA);
    ca("own", kind, CA + " -CA ../root.pem -CAkey ../root.key -addext subjectKeyIdentifier=0102");
    sh("cat ../root.pem ../own.pem | sed 's/$/\\r/' >../bundle.pem");
    assertThat(init(NEW + " --ca-cert %/bundle.pem --ca-key %/own.key"))
        .contains("also root", "expire early, with their CA");
    sh(
        "openssl verify -CAfile ../root.pem -untrusted m1/cert.pem m1/cert.pem; cmp ../own.pem"
            + " m1/client-ca.pem");
    sh("! openssl x509 -checkend 3000000 -in m1/cert.pem");
    assertRejected("--client shop", "--ca-key");
    assertRejected("--client shop --ca-key %/root.key", "not the CA of this cluster");
    assertRejected(
        "--renew --ca-cert %/root.pem --ca-key %/root.key", "not the CA of this cluster");
    init("--client shop --renew --ca-key %/own.key");
    verify("clients/shop/cert.pem");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          basicConstraints=CA:FALSE | no CA
          keyUsage=digitalSignature | no CA
          extendedKeyUsage=serverAuth | clientAuth
          nameConstraints=permitted\\;DNS:other.test | two.test
          """)
  void aCaWhoseCertificatesWouldNotWorkIsRejected(String extension, String reason) {
    ca("own", "ed25519", "-addext " + extension);
    assertRejected(NEW + " --ca-cert %/own.pem --ca-key %/own.key", reason);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          10.0.0.1 | NAME=HOST
          m1= | NAME=HOST
          ../m1=a | no name
          Admin=a | rename
          m1=a M1=b | same name or host
          m1=a m2=A. | same name or host
          m1=http://a:2380 | no host
          m1=10.0.0.1:2379 | no host
          m1=10.0.1 | no host
          m1=0.0.0.0 | no host
          m1=a;id | no host
          m1=-oProxyCommand | no host
          m1=a --client ../x | no name of a client
          m1=a --client x --password-client x | both
          m1=a --env NOT_SET | no value
          m1=a --env ETCD_NAME=x | cluster.yml
          m1=a --env AWS_REGION=r AWS_SECRET_ACCESS_KEY=secret | --env before each
          m1=a --env AWS_ENDPOINT_URL=10.0.0.9:9000 | must be http://
          m1=a --change-ca trust | for an existing cluster
          m1=a --change-ca renew | trust, switch or drop
          m1=a --root-password-file %/none | --root-password-file
          m1=a --days 0 | --days
          m1=a --ca-cert x | both --ca-cert and --ca-key
          m1=a --backups backups | absolute path
          m1=a --backups /var/lib/sampo/data/b | outside of the data
          m1=a --backups gs://b | not supported
          """)
  void wrongArgumentsWriteNothing(String words, String reason) {
    assertRejected(words + (words.contains("--backups") ? "" : " --backups /b"), reason);
  }

  @Test
  void aLostSecretIsNotGeneratedAgainAndAnotherClusterIsNotMixedIn() {
    assertRejected("--renew", "give its --dir");
    assertRejected("m1=a", "needs --backups");
    init(NEW);
    assertRejected("m1=elsewhere", "another --dir");
    assertRejected("s1=staging --backups s3://bucket/b", "another --dir");
    assertRejected("--name staging", "another --dir");
    sh("rm admin/backup-key");
    assertThat(init("--renew")).contains("backup-key is missing");
    assertRejected("m4=d", "backup-key is missing");
    sh("rm m1/cert.pem");
    assertRejected("--renew", "move key.pem aside");
    sh("rm -r admin");
    assertRejected(NEW, "Bring that back");
  }
}
