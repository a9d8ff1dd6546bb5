package sampo.backup.destination;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The entries of `NO_PROXY`. No connection is opened.
final class ProxiesTest {

  @ParameterizedTest
  @CsvSource({
    "*, s3.test, true",
    ".test, s3.test, true",
    "*.TEST, s3.test, true",
    "'a, test', s3.test, true",
    "s3.test:443, s3.test, true",
    "s3.test:9000, s3.test, false",
    "3.test, s3.test, false",
    "',', s3.test, false",
    "127.0.0.0/25, 127.0.0.127, true",
    "127.0.0.0/25, 127.0.0.128, false",
    "::1, [::1]:9000, true"
  })
  void anEntryExemptsItsHosts(String entries, String host, boolean isExempt) throws IOException {
    var proxies = new Proxies(Map.of("NO_PROXY", entries));
    assertThat(proxies.isExempt(URI.create("https://" + host + "/a"))).isEqualTo(isExempt);
  }
}
