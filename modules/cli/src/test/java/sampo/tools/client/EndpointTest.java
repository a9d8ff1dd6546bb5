package sampo.tools.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class EndpointTest {

  @Test
  void theSchemeSaysWhetherAMemberUsesTls() {
    assertThat(Endpoint.parse("m1:2379", false)).isEqualTo(new Endpoint("m1", 2379, false));
    assertThat(Endpoint.parse("m1:2379", true)).isEqualTo(new Endpoint("m1", 2379, true));
    assertThat(Endpoint.parse("http://m1:2379", true)).isEqualTo(new Endpoint("m1", 2379, false));
    assertThat(Endpoint.parse("https://[::1]:2379/", false))
        .isEqualTo(new Endpoint("[::1]", 2379, true))
        .hasToString("https://[::1]:2379");
  }

  /// All of them work with etcdctl.
  @ParameterizedTest
  @ValueSource(strings = {"http://m1:2379/", "HTTP://m1:2379", " m1:2379", "\"m1:2379\""})
  void anEndpointIsTakenAsPeopleWriteIt(String text) {
    assertThat(Endpoint.parse(text, false)).isEqualTo(new Endpoint("m1", 2379, false));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "m1", "m1:", "m1:99999", "a b:1", "ftp://m1:1", "m1:1/path"})
  void aMalformedEndpointIsRefused(String text) {
    assertThatThrownBy(() -> Endpoint.parse(text, false))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("an endpoint is host:port, not \"" + text + "\"");
  }
}
