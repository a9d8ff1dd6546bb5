package sampo.client;

import com.typesafe.config.Config;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import sampo.client.transport.ClientLogin;
import sampo.config.InvalidSettings;
import sampo.etcd.etcdserverpb.AuthenticateRequest;
import sampo.tls.ClientContext;
import sampo.util.time.Time;

/// The settings of [SampoClient], from `sampo.client` in `reference.conf`.
///
/// @param contactPoints the first members to contact, as `host:peer-port` or
///   `pekko://sampo@host:peer-port`
/// @param timeout for one request, over all members that it is sent to; at most 20 days
/// @param attemptTimeout for a read on one member; then the next member is tried
/// @param knockTimeout for the check whether a member is reachable. A member that has answered
///   something more recently than that is not checked.
/// @param retryPause the time before a request is sent again
/// @param maxInFlight the number of requests in flight above which further ones wait
/// @param repeatWrites whether a write is sent again after a missing answer
/// @param user null for a client without a user
/// @param endpoints an etcd cluster that the client uses over gRPC, instead of the contact points
public record ClientSettings(
    List<String> contactPoints,
    Duration timeout,
    Duration attemptTimeout,
    Duration knockTimeout,
    Duration retryPause,
    int maxInFlight,
    boolean repeatWrites,
    @Nullable User user,
    Endpoints endpoints) {

  /// Pekko's timers take at most 2^31 ticks, which may be of 1 ms.
  private static final Duration LONGEST = Duration.ofDays(20);

  /// A time that timers can take. A longer timeout is as good as none.
  static Duration bounded(Duration time) {
    return time.compareTo(LONGEST) > 0 ? LONGEST : time;
  }

  /// Settings without a user, for writes that are sent again.
  ///
  /// @throws InvalidSettings if a time or a number is not positive
  public ClientSettings(
      List<String> contactPoints,
      Duration timeout,
      Duration attemptTimeout,
      Duration knockTimeout,
      Duration retryPause,
      int maxInFlight) {
    this(
        contactPoints,
        timeout,
        attemptTimeout,
        knockTimeout,
        retryPause,
        maxInFlight,
        true,
        null,
        Endpoints.NONE);
  }

  /// A user of etcd's Auth service. [#toString] omits the password.
  public record User(String name, String password) {
    @Override
    public String toString() {
      return "user " + name;
    }
  }

  /// The members of an etcd cluster, and the PEM files for TLS.
  ///
  /// @param urls as `http://host:2379` or `https://host:2379`
  /// @param trusted the CAs of the members; null for those of the JVM
  /// @param certificate the certificate of the client; null for none
  /// @param key its private key
  public record Endpoints(
      List<String> urls, @Nullable Path trusted, @Nullable Path certificate, @Nullable Path key) {

    /// No endpoints: the client sends Pekko messages to its contact points.
    static final Endpoints NONE = new Endpoints(List.of(), null, null, null);

    public Endpoints {
      urls = some(urls);
    }

    private static Endpoints of(Config client) {
      return new Endpoints(
          client.getStringList("endpoints"),
          file(client, "tls.cacert"),
          file(client, "tls.cert"),
          file(client, "tls.key"));
    }

    private static @Nullable Path file(Config client, String path) {
      var name = client.getString(path);
      return name.isEmpty() ? null : Path.of(name);
    }

    ClientContext files() {
      return ClientContext.of(trusted, certificate, key, false);
    }

    boolean isEmpty() {
      return urls.isEmpty();
    }
  }

  /// @throws InvalidSettings if a time or a number is not positive
  public ClientSettings {
    contactPoints = some(contactPoints);
    timeout = bounded(timeout);
    attemptTimeout = bounded(attemptTimeout);
    if (timeout.compareTo(Duration.ZERO) <= 0
        || attemptTimeout.compareTo(Duration.ZERO) <= 0
        || knockTimeout.compareTo(Duration.ZERO) <= 0
        || retryPause.compareTo(Duration.ZERO) <= 0
        || maxInFlight < 1) {
      throw new InvalidSettings("sampo.client: times and max-in-flight must be positive");
    }
  }

  /// Addresses without blanks around them. Templates leave empty ones, which are skipped.
  private static List<String> some(List<String> addresses) {
    return addresses.stream().map(String::strip).filter(address -> !address.isEmpty()).toList();
  }

  /// Reads the section `sampo.client` of a configuration.
  public static ClientSettings of(Config config) {
    Config client = config.getConfig("sampo.client");
    return new ClientSettings(
        client.getStringList("contact-points"),
        client.getDuration("timeout"),
        client.getDuration("attempt-timeout"),
        client.getDuration("knock-timeout"),
        client.getDuration("retry-pause"),
        client.getInt("max-in-flight"),
        client.getBoolean("repeat-writes"),
        client.getString("user").isEmpty()
            ? null
            : new User(client.getString("user"), client.getString("password")),
        Endpoints.of(client));
  }

  ClientLogin login(Time time) {
    return new ClientLogin(
        user == null
            ? null
            : AuthenticateRequest.newBuilder()
                .setName(user.name)
                .setPassword(user.password)
                .build(),
        time);
  }

  /// The values of a copy of these settings, before some of them change.
  private static final class Copy {
    private List<String> contactPoints;
    private Duration timeout;
    private Duration attemptTimeout;
    private int maxInFlight;
    private boolean repeatWrites;
    private @Nullable User user;
    private Endpoints endpoints;

    Copy(ClientSettings from) {
      contactPoints = from.contactPoints;
      timeout = from.timeout;
      attemptTimeout = from.attemptTimeout;
      maxInFlight = from.maxInFlight;
      repeatWrites = from.repeatWrites;
      user = from.user;
      endpoints = from.endpoints;
    }
  }

  private ClientSettings with(Consumer<Copy> change) {
    var copy = new Copy(this);
    change.accept(copy);
    return new ClientSettings(
        copy.contactPoints,
        copy.timeout,
        copy.attemptTimeout,
        knockTimeout,
        retryPause,
        copy.maxInFlight,
        copy.repeatWrites,
        copy.user,
        copy.endpoints);
  }

  /// These settings with other contact points, and without endpoints.
  public ClientSettings withContactPoints(String... contactPoints) {
    return with(copy -> {
      copy.contactPoints = List.of(contactPoints);
      copy.endpoints = Endpoints.NONE;
    });
  }

  /// These settings for an etcd cluster that the client uses over gRPC.
  public ClientSettings withEndpoints(Endpoints endpoints) {
    return with(copy -> copy.endpoints = endpoints);
  }

  /// These settings with another timeout for one request. It also limits the time that the client
  /// waits for one member.
  public ClientSettings withTimeout(Duration timeout) {
    return with(copy -> copy.timeout = timeout);
  }

  /// These settings with other timeouts of a request and of a request to one member.
  ClientSettings withTimeouts(Duration timeout, Duration attemptTimeout) {
    return withTimeout(timeout).with(copy -> copy.attemptTimeout = attemptTimeout);
  }

  /// These settings with a user of etcd's Auth service. The user has no effect while auth is
  /// disabled.
  public ClientSettings withUser(String name, String password) {
    return with(copy -> copy.user = new User(name, password));
  }

  /// These settings with another maximum of requests in flight.
  public ClientSettings withMaxInFlight(int maxInFlight) {
    return with(copy -> copy.maxInFlight = maxInFlight);
  }

  /// These settings, with or without writes that are sent again after a missing answer.
  public ClientSettings withRepeatWrites(boolean repeatWrites) {
    return with(copy -> copy.repeatWrites = repeatWrites);
  }
}
