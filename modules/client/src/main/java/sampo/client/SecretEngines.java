package sampo.client;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;
import sampo.client.transport.PeerSecret;
import sampo.tls.LiveTls;
import sampo.util.text.HostNames;
import scala.Option;

/// TLS for the remoting of an application, with the secret that members share. Remoting creates it
/// by the class name that [SampoClient#config] sets.
///
/// Not for applications: this class is public only because Pekko creates it by its name.
@InternalApi
public final class SecretEngines implements SSLEngineProvider {

  private final LiveTls tls;

  /// @throws sampo.tls.InvalidTls if the file with the secret cannot be used
  public SecretEngines(ActorSystem system) {
    this.tls = PeerSecret.open(system.settings().config());
    system.registerOnTermination(tls::close);
  }

  @Override
  public SSLEngine createServerSSLEngine(String host, int port) {
    return tls.serverEngine();
  }

  @Override
  public SSLEngine createClientSSLEngine(String host, int port) {
    return tls.clientEngine(HostNames.ofPekko(host), port);
  }

  @Override
  public Option<Throwable> verifyClientSession(String host, SSLSession session) {
    return Option.empty();
  }

  @Override
  public Option<Throwable> verifyServerSession(String host, SSLSession session) {
    return Option.empty();
  }
}
