package sampo.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Examples of name constraints. [GeneratedChainsTest] compares the rules with a running etcd.
final class NameRulesTest {

  @ParameterizedTest
  @CsvSource({
    "+dns:Shop.test, dns:a.SHOP.test ip:10.0.0.1, true",
    "+dns:shop.test, dns:myshop.test, false",
    "+dns:shop.test, '', true",
    "+dns:.shop.test, dns:a.shop.test, true",
    "+dns:.shop.test, dns:shop.test, false",
    "+dns:, dns:a.test, true",
    "-dns:, dns:a.test, false",
    "-dns:db.shop.test, dns:*.shop.test, false",
    "+dns:db.shop.test, dns:*.shop.test, false",
    "-dns:shop.test, dns:shop.test., false",
    "+uri:shop.test, uri:spiffe://u@eu.shop.test:1/a, true",
    "-uri:shop.test, uri:spiffe://eu.shop.test/a, false",
    "+dns:test, uri:https://:1/a, true",
    "+dns:test, uri:https:///a, false",
    "+dns:test, uri:urn:a:b, false",
    "-uri: -mail:, dns:a.test, true",
    "-uri: -mail:, mail:a@b.test, false",
    "+mail:shop.test, mail:a@eu.shop.test, true",
    "+mail:a@shop.test, mail:A@shop.test, false",
    "-mail:a@shop.test, mail:\"a\"@SHOP.test, false",
    "+ip:10.0.0.0/9, ip:10.127.0.1, true",
    "+ip:10.0.0.0/9, ip:10.128.0.1, false",
    "+ip:0.0.0.0/0, ip:::1, false",
    "-ip:10.0.0.0/9, ip:::ffff:10.0.0.1, false",
    "-ip:10.0.0.0/9, ip:::ffff:10.128.0.1, true",
    "+ip:::/1, ip:::ffff:10.0.0.1, false",
    "+dir:CN=leaf, '', false",
    "+dir:CN=other lax, '', true",
  })
  void rootsAndIntermediatesGiveTheVerdictOfEtcd(String rules, String names, boolean isAccepted)
      throws Exception {
    var root = TestChain.root("root", rules);
    assertThat(accepts(root, root.issue("leaf", names).presented())).isEqualTo(isAccepted);
    var free = TestChain.root("root", "");
    var leaf = free.issue("middle", "ca " + rules).issue("leaf", names);
    assertThat(accepts(free, leaf.presented())).as("intermediate").isEqualTo(isAccepted);
  }

  @Test
  void theNamesOfAnIntermediateCountToo() throws Exception {
    var root = TestChain.root("root", "+dns:a.test");
    var leaf = root.issue("middle", "ca dns:b.test").issue("leaf", "dns:a.test");
    assertThat(accepts(root, leaf.presented())).isFalse();
  }

  @Test
  void onePathSufficesIfAllOfItIsValid() throws Exception {
    var root = TestChain.root("root", "", TestCa.pair("RSA", 2048));
    var narrow = root.issue("middle", "ca +dns:a.test");
    var leaf = narrow.issue("leaf", "dns:b.test").first();
    var wide = root.issue("middle", "ca +dns:test", narrow.keys());
    assertThat(accepts(root, leaf, narrow.first(), wide.first())).isTrue();
    for (var invalid :
        List.of(
            root.issue("middle", "ca +dns:test expired", narrow.keys()),
            root.issue("middle", "+dns:test", narrow.keys()),
            root.issue("middle", "ca +dns:test"),
            TestChain.root("root", "").issue("middle", "ca +dns:test", narrow.keys()))) {
      assertThat(accepts(root, leaf, invalid.first(), narrow.first())).isFalse();
    }
  }

  @Test
  void certificatesThatSignEachOtherEndTheSearch() throws Exception {
    var keys = TestCa.pair("EC", 256);
    var chain = TestChain.root("loop", "", keys);
    for (int i = 0; i < 20; i++) {
      chain = chain.issue("loop", "ca", keys);
    }
    assertThat(PathSearch.paths(List.of(chain.presented()), chain.certificates()))
        .hasSizeBetween(1, 101);
  }

  @Test
  void aCommonNameThatServesAsHostNameIsConstrained() throws Exception {
    var root = TestChain.root("root", "");
    var middle = root.issue("middle", "ca +dns:a.test");
    connect(root, middle.issue("m.a.test", ""), "m.a.test");
    connect(root, middle.issue("m.b.test", "ip:10.0.0.1"), "10.0.0.1");
    assertThatThrownBy(() -> connect(root, middle.issue("m.b.test", ""), "m.b.test"))
        .hasMessageContaining("m.b.test is not permitted");
    assertThatThrownBy(() -> connect(root, middle.issue("m", "dns:m.a.test"), "n.a.test"))
        .extracting(HandshakeFailure::of)
        .isEqualTo(HandshakeFailure.WRONG_NAME);
  }

  private static void connect(TestChain root, TestChain server, String host) throws Exception {
    var context = server.context(trusting(root));
    var client = context.createSSLEngine(host, 1);
    client.setUseClientMode(true);
    var parameters = client.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    client.setSSLParameters(parameters);
    var accepting = context.createSSLEngine();
    accepting.setUseClientMode(false);
    LiveTlsTest.handshake(accepting, client);
  }

  private static boolean accepts(TestChain root, X509Certificate... chain) throws Exception {
    var trust = trusting(root);
    try {
      trust.checkClientTrusted(chain, "EC");
      return true;
    } catch (CertificateException rejected) {
      return false;
    }
  }

  private static Trust trusting(TestChain root) throws Exception {
    var cas = TrustedCas.of(root.certificates());
    return new Trust(() -> cas, List.of(), new AllowedNames(List.of(), List.of()));
  }
}
