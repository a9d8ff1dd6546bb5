package sampo.tls;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// A member accepts the keys of each spelling, so none may be easier to guess than the secret.
final class SecretFileTest {

  @Test
  void eachSpellingHasTheWholeSecret() {
    assertWhole("비밀".repeat(16));
    var random = new Random(1);
    for (int i = 0; i < 200; i++) {
      byte[] bytes = new byte[64];
      random.nextBytes(bytes);
      assertWhole(HexFormat.of().formatHex(bytes));
      assertWhole(new String(bytes, UTF_8).replaceAll("\\p{Cntrl}", "").strip());
    }
  }

  private static void assertWhole(String secret) {
    assertThat(SecretFile.spellings(secret))
        .doesNotContain("\0")
        .contains(secret)
        .allMatch(spelling -> spelling.replace("\0", "").contains(secret));
  }
}
