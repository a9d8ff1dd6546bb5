package sampo.tools.client;

import io.grpc.ClientInterceptor;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettySslContextChannelCredentials;
import io.netty.handler.ssl.SslContext;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;
import sampo.net.HostNameResolver;

/// Creates a connection to an endpoint: `host:port` or `unix:///path`, or with TLS
/// `https://host:port` or `unixs:///path`.
///
/// @param tls null if no endpoint uses TLS
/// @param login adds the user's token to each call; null without a user
/// @param flags the prefix of the flags that configure TLS for these endpoints, for error messages
/// @param interceptors see each call as it is sent, also those of the login
public record Dial(
    @Nullable SslContext tls,
    @Nullable Login login,
    String flags,
    List<ClientInterceptor> interceptors)
    implements Function<String, NettyChannelBuilder> {

  private static final String HTTPS = "https://";
  private static final String UNIX = "unix://";
  private static final String UNIXS = "unixs://";

  /// gRPC would print a stack trace for an unknown host, which [Unreachable] reports in one line.
  /// The field keeps the logger, and with it the level.
  private static final Logger CHANNELS = Logger.getLogger("io.grpc.internal.ManagedChannelImpl");

  /// gRPC logs each frame that arrives after it has rejected a response as too large.
  private static final Logger FRAMES = Logger.getLogger("io.grpc.internal.AbstractClientStream");

  static {
    CHANNELS.setLevel(Level.SEVERE);
    FRAMES.setLevel(Level.WARNING);
  }

  public Dial(@Nullable SslContext tls, @Nullable Login login, String flags) {
    this(tls, login, flags, List.of());
  }

  /// For the endpoints of `--endpoints`.
  public Dial(@Nullable SslContext tls, @Nullable Login login) {
    this(tls, login, "--");
  }

  public static boolean isSecure(String endpoint) {
    return endpoint.startsWith(HTTPS) || endpoint.startsWith(UNIXS);
  }

  /// Whether an endpoint is a Unix socket.
  public static boolean isSocket(String endpoint) {
    return endpoint.startsWith(UNIX) || endpoint.startsWith(UNIXS);
  }

  @Override
  public NettyChannelBuilder apply(String endpoint) {
    var builder = isSocket(endpoint) ? throughSocket(endpoint) : throughPort(endpoint);
    // The first interceptors are the innermost, so they also see the calls of the login.
    builder.intercept(new TransportErrors(endpoint, flags)).intercept(interceptors);
    if (login != null) {
      builder.intercept(login.at(endpoint));
    }
    return builder;
  }

  private NettyChannelBuilder throughPort(String endpoint) {
    boolean secure = isSecure(endpoint);
    String bare = secure ? endpoint.substring(HTTPS.length()) : endpoint;
    var builder = NettyChannelBuilder.forTarget(HostNameResolver.target(bare));
    return secure ? builder.sslContext(tls) : builder.usePlaintext();
  }

  /// Only this way does gRPC choose the kind of channel that a Unix socket needs.
  private NettyChannelBuilder throughSocket(String endpoint) {
    var credentials =
        isSecure(endpoint)
            ? NettySslContextChannelCredentials.create(Objects.requireNonNull(tls))
            : InsecureChannelCredentials.create();
    String path = endpoint.substring(endpoint.indexOf(':'));
    return (NettyChannelBuilder) Grpc.newChannelBuilder("unix" + path, credentials);
  }
}
