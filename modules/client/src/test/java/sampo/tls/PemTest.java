package sampo.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.util.io.pem.PemObject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The blocks of PEM files, with Bouncy Castle as the reference for keys.
final class PemTest {

  private final TestCa ca = new TestCa("ca");

  @ParameterizedTest
  @CsvSource({"RSA,2048", "EC,256", "EC,384", "EC,521"})
  void anOlderFormatGivesTheSameKeyAndNoPartOfItDoes(String algorithm, int bits) throws Exception {
    String text = ca.issue("a", algorithm, bits, Duration.ofHours(1)).keyPem();
    var expected = (PEMKeyPair) new PEMParser(new StringReader(text)).readObject();
    assertThat(parse(text).keys().getFirst().getEncoded())
        .isEqualTo(expected.getPrivateKeyInfo().getEncoded());

    var block = new PEMParser(new StringReader(text)).readPemObject();
    for (int length = 0; length < block.getContent().length; length++) {
      var part = new PemObject(block.getType(), Arrays.copyOf(block.getContent(), length));
      assertThatThrownBy(() -> parse(TestCa.pem(part))).isInstanceOf(InvalidTls.class);
    }
  }

  @Test
  void anEcKeyInPkcs8MayHaveTheOlderLabel() {
    var key = ca.issue("a").pair().getPrivate();
    String text = TestCa.pem(new PemObject("EC PRIVATE KEY", key.getEncoded()));
    assertThat(parse(text).keys()).containsExactly(key);
  }

  @Test
  void textAndTheParametersOfACurveAreIgnored() {
    var issued = ca.issue("a");
    String curve = "-----BEGIN EC PARAMETERS-----\nBggqhkjOPQMBBw==\n-----END EC PARAMETERS-----\n";

    var pem = parse("subject: a\n" + issued.certificatePem() + curve + issued.keyPem() + "end");

    assertThat(pem.certificates()).hasSize(1);
    assertThat(pem.keys()).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ENCRYPTED PRIVATE KEY | AAAA                   | the private key is encrypted
          RSA PRIVATE KEY       | Proc-Type: 4,ENCRYPTED | the private key is encrypted
          OPENSSH PRIVATE KEY   | AAAA                   | unrecognised object: OPENSSH PRIVATE KEY
          CERTIFICATE           | AA*A                   | malformed PEM data
          PRIVATE KEY           | MIT/////               | a private key is malformed
          PRIVATE KEY           | MAswCQYHKoZIzjgEAQ==   | or Ed25519, not 1.2.840.10040.4.1
          """)
  void aBlockThatCannotBeUsedSaysWhy(String type, String content, String reason) {
    String text = "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n".formatted(type, content);
    assertThatThrownBy(() -> parse(text))
        .isInstanceOf(InvalidTls.class)
        .hasMessageContainingAll("a.pem: ", reason);
  }

  @Test
  void aBlockWithoutItsEndIsRejected() {
    String half = ca.pem() + ca.pem().substring(0, 200);
    assertThatThrownBy(() -> parse(half)).hasMessage("a.pem: -----END CERTIFICATE----- not found");
  }

  private static Pem parse(String text) {
    return Pem.parse("a.pem", text.getBytes(StandardCharsets.UTF_8));
  }
}
