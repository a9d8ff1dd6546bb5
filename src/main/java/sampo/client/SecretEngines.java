package sampo.client;

import com.typesafe.config.Config;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;
import sampo.text.HostNames;
import sampo.tls.CertificateSource;
import sampo.tls.LiveTls;
import sampo.tls.TlsProtocols;
import sampo.tls.TlsSettings;
import scala.Option;

/// TLS for the remoting of an application, with the secret that members share. Remoting creates it
/// by the class name that [SampoClient#config] sets.
///
/// Not for applications: this class is public only because Pekko creates it by its name.
@InternalApi
public final class SecretEngines implements SSLEngineProvider {

  static final String FILE = "sampo.client.peer-secret-file";

  private static final Duration RELOAD_INTERVAL = Duration.ofSeconds(5);

  private final LiveTls tls;

  /// @throws sampo.tls.InvalidTls if the file with the secret cannot be used
  public SecretEngines(ActorSystem system) {
    this.tls = open(system.settings().config());
    system.registerOnTermination(tls::close);
  }

  static LiveTls open(Config config) {
    var file = Path.of(config.getString(FILE));
    var settings =
        new TlsSettings(
            new CertificateSource.Secret(file),
            false,
            List.of(),
            List.of(),
            TlsProtocols.defaults());
    return LiveTls.open("peer", settings, file, List.of(), new LiveTls.Options(RELOAD_INTERVAL, 1));
  }

  /// Whether the remoting of an actor system uses the secret.
  static boolean isUsedBy(Config config) {
    return config
            .getString("pekko.remote.artery.ssl.ssl-engine-provider")
            .equals(SecretEngines.class.getName())
        && config.getString("pekko.remote.artery.transport").equals("tls-tcp");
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
