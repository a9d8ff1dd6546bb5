package sampo.api.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Names that a web site on the Internet can have are not taken for those of a member.
final class BrowserChecksTest {

  @ParameterizedTest
  @ValueSource(
      strings = {
        "127.0.0.1:2379",
        "[::1]:2379",
        "localhost:2379",
        "member:2379",
        "M1.Example.com:2379",
        "m1.default.svc"
      })
  void aMemberIsAskedByItsOwnNames(String host) {
    assertThat(refusal(host, null, false)).isNull();
  }

  @ParameterizedTest
  @ValueSource(strings = {"attacker.example:2379", "127.0.0.1.attacker.example", "localhost.com"})
  void anUnknownNameMayBeThatOfAnAttacker(String host) {
    assertThat(refusal(host, null, false)).contains("DNS rebinding", "sampo.dashboard.hosts");
    assertThat(refusal(host, null, true)).isNull();
  }

  @ParameterizedTest
  @CsvSource({
    "http://m1.example.com:2379, true",
    "http://m1.example.com:80, false",
    "https://other.example.com:2379, false",
    "null, false",
    "'not a url', false"
  })
  void theOriginOfARequestIsThisMember(String origin, boolean accepted) {
    assertThat(refusal("m1.example.com:2379", origin, true) == null).isEqualTo(accepted);
  }

  @ParameterizedTest
  @CsvSource({
    "proxy.example.com, http://proxy.example.com:8080, true",
    "10.0.0.1:2379, http://proxy.example.com:8080, true",
    "proxy.example.com, http://proxy.example.com:8081, false",
    "m1.example.com, http://m1.example.com:8080, false",
    "10.0.0.1:2379, http://m1.example.com, false"
  })
  void aProxyThatChangesTheHostMustBeListedWithItsPort(
      String host, String origin, boolean accepted) {
    assertThat(refusal(host, origin, false) == null).isEqualTo(accepted);
  }

  private static String refusal(String host, String origin, boolean authenticated) {
    var headers = new DefaultHttpHeaders().set("Host", host);
    if (origin != null) {
      headers.set("Origin", origin);
    }
    return new BrowserChecks(
            () -> Stream.of("m1.example.com", "proxy.example.com:8080"), () -> authenticated)
        .refusal(headers);
  }
}
