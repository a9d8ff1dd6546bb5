package sampo.tls;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A client's chain ends with its first certificate that ends.
final class ClientChainTest {

  private final TestCa ca = new TestCa("ca");
  private final List<X509Certificate> shown =
      read(ca.issue("shop", "EC", 256, Duration.ofDays(700)).certificatePem());
  private final List<X509Certificate> trusted =
      new ArrayList<>(read(ca.reissued(Duration.ofDays(5), null).pem()));

  private static List<X509Certificate> read(String pem) {
    return Pem.parse("test", pem.getBytes(UTF_8)).certificates();
  }

  @Test
  void aCaThatEndsSoonerCountsUntilTheMemberHasItsRenewal() {
    var chain = new ClientChain(shown, () -> trusted);
    assertThat(chain.name()).isEqualTo("shop");
    assertThat(chain.expiry()).isEqualTo(trusted.get(0).getNotAfter().toInstant());
    assertThat(chain.endingCa()).isEqualTo("CN=ca");

    trusted.addAll(read(ca.pem()));
    assertThat(chain.expiry()).isEqualTo(shown.get(0).getNotAfter().toInstant());
    assertThat(chain.endingCa()).isEmpty();
  }

  @Test
  void aCaWithTheSameNameAndAnotherKeyIsNoRenewal() {
    trusted.addAll(read(new TestCa("ca").pem()));
    assertThat(new ClientChain(shown, () -> trusted).endingCa()).isEqualTo("CN=ca");
  }

  @Test
  void aClientWithoutACommonNameIsNamedByItsSubject() {
    var nameless = read(ca.issue("").certificatePem());
    assertThat(new ClientChain(nameless, () -> trusted).name()).contains("O=test");
  }
}
