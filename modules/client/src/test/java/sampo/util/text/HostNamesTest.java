package sampo.util.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.pekko.actor.AddressFromURIString;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class HostNamesTest {

  @ParameterizedTest
  @ValueSource(
      strings = {
        "etcd-1",
        "10.0.0.1",
        "etcd_1",
        "a_b.c_d",
        "stack_etcd_",
        "x__y",
        "etcd-1.etcd.3scale",
        "a.b_c.1d",
        "3scale"
      })
  void everyHostHasAPekkoAddressAndComesBackFromIt(String host) {
    var address = AddressFromURIString.parse("pekko://sampo@" + HostNames.inPekko(host) + ":1");
    assertThat(HostNames.ofPekko(address.getHost().orElseThrow())).isEqualTo(host);
  }
}
