package sampo.remoting;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Map;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.io.Dns;
import org.apache.pekko.io.dns.DnsProtocol;
import org.apache.pekko.pattern.Patterns;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import sampo.fixture.AwaitTimeout;

/// Pekko passes the names that it resolves through [HostNameDns].
final class HostNameDnsTest {

  @AutoClose("terminate")
  private final ActorSystem system =
      ActorSystem.create(
          "test",
          ConfigFactory.parseMap(
                  Map.of("pekko.io.dns.inet-address.provider-object", HostNameDns.class.getName()))
              .withFallback(ConfigFactory.defaultReference()));

  /// The host is an address, which needs no name server.
  @Test
  void aTranslatedNameIsResolvedAsTheHostThatItStandsFor() throws UnknownHostException {
    var question = DnsProtocol.resolve("127.0.0.5.underscores");

    var response = Patterns.ask(Dns.get(system).manager(), question, AwaitTimeout.TIMEOUT);

    assertThat(((DnsProtocol.Resolved) response.toCompletableFuture().join()).address())
        .isEqualTo(InetAddress.ofLiteral("127.0.0.5"));
  }
}
