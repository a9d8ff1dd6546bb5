package sampo.client.transport;

import com.typesafe.config.Config;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import sampo.tls.CertificateSource;
import sampo.tls.LiveTls;
import sampo.tls.TlsProtocols;
import sampo.tls.TlsSettings;

/// The secret that members share, as the configuration of a client names it.
public final class PeerSecret {

  /// The setting that names the file.
  public static final String FILE = "sampo.client.peer-secret-file";

  /// The class that gives remoting the secret.
  public static final String ENGINES = "sampo.client.SecretEngines";

  private static final Duration RELOAD_INTERVAL = Duration.ofSeconds(5);

  private PeerSecret() {}

  public static LiveTls open(Config config) {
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
  public static boolean isUsedBy(Config config) {
    return config.getString("pekko.remote.artery.ssl.ssl-engine-provider").equals(ENGINES)
        && config.getString("pekko.remote.artery.transport").equals("tls-tcp");
  }
}
