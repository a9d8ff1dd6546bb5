package sampo.monitoring.insight;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.List;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import sampo.fixture.ManualTime;
import sampo.tls.ClientChain;
import sampo.tls.TestCa;

/// A client is named for as long as it may still depend on a certificate that ends soon.
final class ExpiringClientsTest {

  private static final TestCa CA = new TestCa("ca");
  private static final ClientChain OLD = chain("shop", 10);
  private static final ClientChain RENEWED = chain("shop", 700);
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final ManualTime time = new ManualTime();
  private final ExpiringClients clients = new ExpiringClients(time, Duration.ofDays(30));

  private static ClientChain chain(String name, int days) {
    try {
      var issued = CA.issue(name, "EC", 256, Duration.ofDays(days)).certificate();
      var shown = new JcaX509CertificateConverter().getCertificate(issued);
      return new ClientChain(List.of(shown), List::of);
    } catch (CertificateException impossible) {
      throw new AssertionError(impossible);
    }
  }

  @BeforeEach
  void goToTheIssue() {
    time.jump(Duration.between(time.instant(), OLD.expiry()).minusDays(10));
  }

  private Runnable open(ClientChain chain, String host) {
    time.advance(SECOND);
    return clients.opened(chain, host, () -> chain);
  }

  private List<String> named() {
    return clients.due().stream().map(one -> one.name() + " " + one.host()).toList();
  }

  private void expectToEndAfter(Duration quiet) {
    time.advance(quiet.minusMinutes(1));
    assertThat(named()).containsExactly("shop a");
    time.advance(Duration.ofMinutes(1));
    assertThat(named()).isEmpty();
  }

  @Test
  void aConnectionOfYearsIsNamedWhenItsTimeComes() {
    var _ = open(RENEWED, "a");
    open(RENEWED, "a").run();
    assertThat(named()).isEmpty();
    time.advance(Duration.ofDays(671));
    assertThat(named()).containsExactly("shop a");
  }

  @Test
  void aRenewalHidesNoOpenConnectionAndEndsTheFindingWithIt() {
    var close = open(OLD, "a");
    open(OLD, "a").run();
    var _ = open(RENEWED, "a");
    time.advance(Duration.ofDays(2));
    assertThat(named()).containsExactly("shop a");
    close.run();
    assertThat(named()).isEmpty();
  }

  @Test
  void aClientThatIsGoneIsForgottenAfterADay() {
    open(RENEWED, "a").run();
    open(OLD, "a").run();
    open(chain("other", 700), "a").run();
    expectToEndAfter(ExpiringClients.GONE);
  }

  @Test
  void aRenewalAtAnotherHostMayBeOfAnotherInstance() {
    open(OLD, "a").run();
    open(RENEWED, "b").run();
    expectToEndAfter(ExpiringClients.REPLACED);
  }

  @Test
  void twoInstancesOnOneHostDoNotHideEachOther() {
    for (var chain : List.of(OLD, RENEWED, OLD, RENEWED)) {
      open(chain, "a").run();
    }
    expectToEndAfter(ExpiringClients.REPLACED);
  }

  @Test
  void aClientMayReturnToAnotherMember() {
    var other = new ExpiringClients(time, Duration.ofDays(30));
    other.opened(RENEWED, "a", () -> RENEWED).run();
    open(OLD, "a").run();
    other.recent().forEach(clients::seen);
    assertThat(named()).as("that connection was earlier").containsExactly("shop a");
    other.opened(RENEWED, "a", () -> RENEWED).run();
    other.recent().forEach(clients::seen);
    assertThat(named()).isEmpty();
  }

  private List<Finding.Severity> severities() {
    var found = new Diagnosis("m1");
    new FileDiagnosis(found).clients(clients.due(), time.instant());
    return found.findings().stream().map(Finding::severity).toList();
  }

  @Test
  void aCertificateForAMonthNeedsNoActionBeforeItsUsualRenewal() {
    var _ = open(chain("pod", 30), "a");
    time.advance(Duration.ofDays(21));
    assertThat(severities()).containsExactly(Finding.Severity.info);
    time.advance(Duration.ofDays(2));
    assertThat(severities()).containsExactly(Finding.Severity.warning);
  }

  @Test
  void aCertificateForADayNeedsActionOnlyIfItIsStillShownNearItsEnd() {
    var daily = chain("pod", 1);
    var _ = open(daily, "a");
    time.advance(Duration.ofHours(23));
    assertThat(severities()).containsExactly(Finding.Severity.info);
    open(daily, "a").run();
    assertThat(severities()).containsExactly(Finding.Severity.critical);
  }

  @Test
  void certificatesForADayDisplaceNoOther() {
    var daily = chain("pod", 1);
    open(chain("shop", 5), "a").run();
    for (int i = 0; i < ExpiringClients.MOST + 5; i++) {
      var _ = open(daily, "host" + i);
    }
    assertThat(named()).startsWith("shop a");
  }

  @Test
  void manyClientsDisplaceThoseThatEndLast() {
    var later = chain("pod", 20);
    open(OLD, "a").run();
    for (int i = 0; i < ExpiringClients.MOST + 5; i++) {
      var _ = open(later, "host" + i);
    }
    assertThat(named()).hasSize(ExpiringClients.MOST).startsWith("shop a");
  }
}
