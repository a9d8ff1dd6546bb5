package sampo.remoting;

import com.typesafe.config.Config;
import org.apache.pekko.actor.Actor;
import org.apache.pekko.io.Dns;
import org.apache.pekko.io.DnsProvider;
import org.apache.pekko.io.InetAddressDnsResolver;
import org.apache.pekko.io.SimpleDnsCache;
import org.apache.pekko.io.SimpleDnsManager;
import org.apache.pekko.io.dns.DnsProtocol;
import sampo.util.text.HostNames;
import scala.PartialFunction;
import scala.runtime.BoxedUnit;

/// Pekko's resolver of host names, which also resolves those with underscores ([HostNames]). Pekko
/// creates it by the class name in `pekko.io.dns.inet-address.provider-object`.
@SuppressWarnings("deprecation") // Pekko has no other way to resolve names
public final class HostNameDns implements DnsProvider {

  private final SimpleDnsCache cache = new SimpleDnsCache();

  @Override
  public Dns cache() {
    return cache;
  }

  @Override
  public Class<? extends Actor> actorClass() {
    return Resolver.class;
  }

  @Override
  public Class<? extends Actor> managerClass() {
    return SimpleDnsManager.class;
  }

  /// Resolves the host that a name in a Pekko address stands for.
  public static final class Resolver extends InetAddressDnsResolver {

    public Resolver(SimpleDnsCache cache, Config config) {
      super(cache, config);
    }

    @Override
    public void aroundReceive(PartialFunction<Object, BoxedUnit> receive, Object message) {
      super.aroundReceive(
          receive,
          message instanceof DnsProtocol.Resolve asked
              ? asked.copy(HostNames.ofPekko(asked.name()), asked.requestType())
              : message);
    }
  }
}
