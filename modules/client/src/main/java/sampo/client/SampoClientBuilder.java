package sampo.client;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.X509KeyManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;
import sampo.client.transport.GrpcMember;
import sampo.client.transport.OwnSystem;
import sampo.client.transport.OwnThreads;
import sampo.client.transport.PeerSecret;
import sampo.client.transport.ProtobufVersion;
import sampo.client.transport.SystemConfig;
import sampo.config.InvalidSettings;
import sampo.tls.ClientContext;
import sampo.tls.InvalidTls;

/// The settings of a client that needs no actor system of the application; see
/// [SampoClient#builder]. Not thread-safe.
///
/// The client has only the settings that it gets here. It reads neither `application.conf` nor
/// system properties.
public final class SampoClientBuilder {

  private static final String CLIENT = "sampo.client.";
  private static final String ENDPOINTS = CLIENT + "endpoints";
  private static final String CONTACT_POINTS = CLIENT + "contact-points";
  private static final String TLS = CLIENT + "tls";

  private static final Pattern ENDPOINT =
      Pattern.compile("(https?://)?((?:[\\w.-]+|\\[[\\p{XDigit}:.]+]):(\\d{1,5}))/?");

  private Config settings = ConfigFactory.empty();

  private @Nullable ClientContext managers;

  SampoClientBuilder() {}

  /// The client ports of members of Sampo or etcd, which the client uses over gRPC.
  ///
  /// @param endpoints each as `host:2379`, `http://host:2379` or `https://host:2379`, or several
  ///   with commas between them. `host:2379` has TLS if there are certificates.
  public SampoClientBuilder endpoints(String... endpoints) {
    return endpoints(List.of(endpoints));
  }

  /// As [#endpoints(String...)].
  public SampoClientBuilder endpoints(List<String> endpoints) {
    return set(ENDPOINTS, split(endpoints));
  }

  /// The peer ports of members of Sampo, which the client uses over Pekko remoting instead of
  /// endpoints. It then finds the other members, and retries writes without a second effect. The
  /// members must be able to connect to this process.
  ///
  /// @param contactPoints each as `host:2380`, or several with commas between them
  public SampoClientBuilder contactPoints(String... contactPoints) {
    return set(CONTACT_POINTS, split(List.of(contactPoints)));
  }

  /// The file with the application's secret, for contact points of members that share a secret.
  public SampoClientBuilder peerSecretFile(Path file) {
    return set(PeerSecret.FILE, file.toString());
  }

  /// The PEM file with the CAs of the endpoints. The default is the CAs of the JVM.
  public SampoClientBuilder trustedCertificates(Path file) {
    return set(TLS + ".cacert", file.toString());
  }

  /// The PEM files with the certificate that the client shows to endpoints, and its private key.
  public SampoClientBuilder clientCertificate(Path certificate, Path key) {
    return set(TLS + ".cert", certificate.toString()).set(TLS + ".key", key.toString());
  }

  /// TLS for endpoints with the application's own keys and CAs, instead of PEM files.
  ///
  /// @param keys has the certificate that the client shows; null for none
  /// @param trust checks the certificates of the members
  public SampoClientBuilder tls(@Nullable X509KeyManager keys, X509TrustManager trust) {
    managers =
        new ClientContext(
            keys == null ? List.of() : List.of(keys), Objects.requireNonNull(trust, "trust"));
    return this;
  }

  /// The user, if auth is enabled in the cluster.
  public SampoClientBuilder user(String name, String password) {
    return set(CLIENT + "user", name).set(CLIENT + "password", password);
  }

  /// The timeout of a request, with all its waits and retries. The default is 10 s.
  public SampoClientBuilder timeout(Duration timeout) {
    return set(CLIENT + "timeout", text(timeout));
  }

  /// The time after which a request without a response is sent to another member. The default is 3
  /// s.
  public SampoClientBuilder attemptTimeout(Duration timeout) {
    return set(CLIENT + "attempt-timeout", text(timeout));
  }

  /// The number of requests in flight above which further ones wait. The default is 400.
  public SampoClientBuilder maxInFlight(int requests) {
    return set(CLIENT + "max-in-flight", requests);
  }

  /// Any other setting of `reference.conf` below `sampo.client`, or a setting of the client's actor
  /// system, such as `pekko.remote.artery.canonical.port`.
  ///
  /// @param value a text, a number, a boolean, a [Duration], a [Path], or a list of texts
  /// @throws InvalidSettings if there is no such setting, or the value has another type
  public SampoClientBuilder setting(String path, Object value) {
    var name = path.startsWith("pekko.") ? CLIENT + path : path;
    try {
      if (!name.startsWith(CLIENT) || !SystemConfig.isKnown(name)) {
        throw new InvalidSettings(
            "the client has no setting \"%s\": see sampo.client and pekko in reference.conf"
                .formatted(path));
      }
      if (value instanceof Duration time) {
        return set(name, text(time));
      }
      return set(name, value instanceof Path ? value.toString() : value);
    } catch (ConfigException invalid) {
      throw new InvalidSettings("setting \"%s\": %s".formatted(path, invalid.getMessage()));
    }
  }

  private SampoClientBuilder set(String path, Object value) {
    settings = settings.withValue(path, ConfigValueFactory.fromAnyRef(value, "SampoClientBuilder"));
    return this;
  }

  private static String text(Duration time) {
    return ClientSettings.bounded(time).toNanos() + " ns";
  }

  private static List<String> split(List<String> addresses) {
    return addresses.stream()
        .flatMap(some -> Stream.of(some.split(",")))
        .map(String::strip)
        .filter(address -> !address.isEmpty())
        .toList();
  }

  /// Creates the client, which the application must close. It does not wait for a member: each
  /// request does, so the application can start before the cluster.
  ///
  /// @throws ClientException.WrongAddress if an endpoint or a contact point is not an address
  /// @throws InvalidSettings if there is no address, or a setting is invalid or has no effect
  /// @throws InvalidTls if a PEM file or the secret cannot be used
  /// @throws IllegalStateException if the application has one of the few versions of protobuf that
  ///   the client cannot use
  public SampoClient connect() {
    ProtobufVersion.check();
    try {
      var checked = checked();
      return needsActorSystem() ? inActorSystem(checked) : onOwnThreads(checked);
    } catch (ConfigException invalid) {
      throw new InvalidSettings(String.valueOf(invalid.getMessage()));
    }
  }

  /// Settings for an actor system keep their effect with endpoints too.
  private boolean needsActorSystem() {
    return listAt(ENDPOINTS).isEmpty()
        || (hasPekko()
            && (settings.hasPath(CLIENT + "pekko") || settings.hasPath(CLIENT + "dispatcher")));
  }

  private static boolean hasPekko() {
    return SampoClientBuilder.class
            .getClassLoader()
            .getResource("org/apache/pekko/remote/RemoteSettings.class")
        != null;
  }

  private SampoClient inActorSystem(Config settings) {
    var own = new OwnSystem(settings);
    try {
      return WithPekko.create(own, managers);
    } catch (RuntimeException rejected) {
      own.close();
      throw rejected;
    }
  }

  private SampoClient onOwnThreads(Config settings) {
    var own = new OwnThreads(settings);
    try {
      return SampoClient.overGrpc(own, ClientSettings.of(own.config()), managers);
    } catch (RuntimeException rejected) {
      own.close();
      throw rejected;
    }
  }

  private Config checked() {
    var endpoints = listAt(ENDPOINTS);
    var contactPoints = listAt(CONTACT_POINTS);
    if (endpoints.isEmpty() == contactPoints.isEmpty()) {
      throw new InvalidSettings(
          "a client needs either endpoints, such as 10.0.0.1:2379, or contact points, and has "
              + (endpoints.isEmpty() ? "neither" : "both"));
    }
    if (endpoints.isEmpty()) {
      if (!hasPekko()) {
        throw new InvalidSettings(
            "contact points need Pekko's remoting, which is not on the class path: use endpoints,"
                + " such as 10.0.0.1:2379, or add the dependency sampo:sampo-java");
      }
      reject(TLS, "contact points, which use peerSecretFile");
      checkManagers(List.of());
      contactPoints.forEach(ClientAddresses::ofContactPoint);
      return settings;
    }
    reject(PeerSecret.FILE, "endpoints, which use trustedCertificates and clientCertificate");
    reject(CLIENT + "pekko.remote", "endpoints, which use no remoting");
    var urls = endpoints.stream().map(this::url).toList();
    checkManagers(urls);
    return settings.withValue(ENDPOINTS, ConfigValueFactory.fromIterable(urls));
  }

  private void checkManagers(List<String> urls) {
    if (managers != null) {
      reject(TLS, "key and trust managers");
      if (urls.stream().noneMatch(GrpcMember::hasTls)) {
        throw new InvalidSettings(
            "the key and trust managers have no effect: no endpoint begins with https://");
      }
    }
  }

  private List<String> listAt(String path) {
    return settings.hasPath(path) ? settings.getStringList(path) : List.of();
  }

  private void reject(String path, String addresses) {
    if (settings.hasPath(path)) {
      throw new InvalidSettings("%s has no effect with %s".formatted(path, addresses));
    }
  }

  private String url(String endpoint) {
    var parts = ENDPOINT.matcher(endpoint);
    int port = parts.matches() ? Integer.parseInt(parts.group(3)) : 0;
    if (port < 1 || port > 65_535) {
      throw new ClientException.WrongAddress(
          "\"%s\" is not an endpoint: write host:2379, http://host:2379 or https://host:2379"
              .formatted(endpoint));
    }
    var implied = settings.hasPath(TLS) || managers != null ? "https://" : "http://";
    return (parts.group(1) == null ? implied : parts.group(1)) + parts.group(2);
  }
}
