package sampo.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The files after each step of `guides/maintenance.md`, as OpenSSL verifies them.
///
/// This class finds a step that locks out whoever still has the files of the step before.
@Tag("slow")
final class InitMaintenanceTest extends InitFixture {

  private static final String SOUND_CA = CA + " -addext keyUsage=keyCertSign";

  /// Whether the member `m1` of one copy and a client of another accept each other.
  private boolean connect(String members, String client) {
    return sh(("openssl verify -x509_strict -CAfile %2$s/ca.pem %1$s/m1/cert.pem >&2 &&"
                + " openssl verify -x509_strict -CAfile %1$s/m1/client-ca.pem %2$s/cert.pem >&2 &&"
                + " echo yes || echo no")
            .formatted(members, client))
        .equals("yes");
  }

  /// Runs a step, during which members and applications have its files or the former ones.
  private String step(String words) {
    sh("rm -rf ../before; cp -a . ../before");
    String printed = init(words);
    for (String members : List.of(".", "../before")) {
      for (String client : List.of("clients/shop", "../before/clients/shop")) {
        assertThat(connect(members, client)).as("%s: %s, %s", words, members, client).isTrue();
      }
    }
    return printed;
  }

  @Test
  void aChangeOfTheCaLocksNobodyOutUntilTheOldCertificatesAreDropped() {
    init(NEW + " --client shop");
    sh("cp -a . ../stolen");
    assertRejected("--change-ca switch", "--change-ca trust comes before");
    assertThat(step("--change-ca trust")).doesNotContain("Warning");
    assertThat(init("--change-ca trust")).contains("up to date");
    assertRejected("--change-ca drop", "the old CA still signs");
    assertThat(step("--change-ca switch")).doesNotContain("Warning");
    assertThat(step("--change-ca drop")).contains("reject all clients of");
    sh("! openssl verify -CAfile m1/client-ca.pem ../stolen/admin/cert.pem");
    sh("! openssl verify -CAfile clients/shop/ca.pem ../stolen/m1/cert.pem");
    sh("! cmp admin/key.pem ../stolen/admin/key.pem");
    // The new CA is renewed like the first.
    assertThat(step("--renew --days 3650")).doesNotContain("expire early");
  }

  @Test
  void theNewCaMayBeAnExistingOneWithTheNameOfTheOld() {
    ca("own", "ed25519", SOUND_CA);
    init(NEW + " --client shop --days 9 --ca-cert %/own.pem --ca-key %/own.key");
    assertRejected("--change-ca trust --ca-cert %/own.pem --ca-key %/own.key", "signs already");
    sh("mv ../own.key ../old.key");
    ca("own", "ed25519", SOUND_CA);
    assertRejected("--renew --ca-cert %/own.pem --ca-key %/own.key", "--change-ca trust");
    step("--change-ca trust --ca-cert %/own.pem --ca-key %/own.key");
    assertRejected("--change-ca switch", "as --ca-key");
    assertRejected("--change-ca switch --ca-key %/old.key", "is not that of");
    step("--change-ca switch --ca-key %/own.key");
    step("--change-ca drop");
    sh("cmp ../own.pem m1/client-ca.pem; cmp ../own.pem clients/shop/ca.pem");
  }

  @Test
  void aSwitchThatWasInterruptedIsCompleted() {
    init(NEW + " --client shop");
    init("--change-ca trust");
    sh("cp -a . ../trusting");
    init("--change-ca switch");
    sh("cp ../trusting/admin/next-* admin; cp ../trusting/m1/key.pem m1");
    assertThat(init("--change-ca switch")).doesNotContain("Warning");
    sh("cmp admin/former-ca-key.pem ../trusting/admin/ca-key.pem");
    assertThat(connect(".", "admin")).isTrue();
  }

  @Test
  void aRenewalFromAdminAloneSkipsNoApplication() {
    init(NEW + " --client shop --password-client gateway");
    sh("rm -r m1 m2 m3 clients");
    assertThat(init("--renew")).contains("clients/shop was missing", "members' own settings");
    assertThat(connect(".", "clients/shop")).isTrue();
    sh("test -s clients/gateway/cert.p12; rm -r clients/shop");
    init("--quiet");
    sh("test ! -e clients/shop; rm -r m1 m2 m3 clients admin/clients");
    assertThat(init("--renew")).contains("keeps its old certificate");
  }

  @Test
  void aLostDirectoryIsRebuiltFromTheFilesOfTheMachines() {
    init(NEW + " --client shop --env AWS_REGION=r");
    sh("echo 'log-level: warn' >>m2/sampo.yml; cp -a . ../lost; rm -r admin m?/install clients m3");
    assertRejected("--change-ca trust", "root@[fd00::3]:/etc/sampo");
    sh("cp -a ../lost/m3 .");
    assertRejected("--quiet", "--change-ca trust");
    assertThat(init("--change-ca trust")).contains("do not know the applications");
    sh(
        "for f in admin/cluster.yml admin/machines admin/variables admin/backup-key"
            + " admin/peer-secret admin/root-password m2/sampo.yml m2/install m2/cert.pem"
            + " m3/cert.pem m3/variables; do cmp $f ../lost/$f; done");
    assertThat(connect(".", "admin")).isTrue();
    assertThat(connect(".", "../lost/clients/shop")).isTrue();
    init("--change-ca switch --client shop");
    step("--change-ca drop");
    sh("! openssl verify -CAfile m1/client-ca.pem ../lost/admin/cert.pem");
  }

  @Test
  void aMemberThatGetsACertificateOfTheNewCaEarlyIsNamed() {
    init(NEW + " --name " + "n".repeat(57));
    sh("rm -r m2 admin/ca-key.pem");
    assertThat(init("--change-ca trust"))
        .containsOnlyOnce("already has")
        .contains("m2 already has");
  }

  @Test
  void withTheKeyOfTheCaALostDirectoryChangesNoMachine() {
    init(NEW);
    sh("mv admin/ca-key.pem ..; rm -r admin");
    assertThat(init("--ca-key %/ca-key.pem")).contains("Wrote admin, admin/browser in");
    assertThat(connect(".", "admin")).isTrue();
  }

  @Test
  void aNewRootPasswordLeavesNoOldCopy() {
    init(NEW);
    sh("printf 'new one\\r\\n' >../password");
    assertThat(init("--root-password-file %/password")).contains("  sampo user passwd root");
    assertThat(sh("cat */root-password").lines()).hasSize(4).containsOnly("new one");
    sh("printf '# mine\\nnew\\n' >../password");
    assertRejected("--root-password-file %/password", "only the password");
  }
}
