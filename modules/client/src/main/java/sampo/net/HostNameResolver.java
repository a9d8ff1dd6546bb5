package sampo.net;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import io.grpc.StatusOr;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// Resolves host names with underscores for gRPC, whose own resolver refuses them. Docker Swarm
/// gives such names to services. It resolves all names if gRPC does not find its own resolver, as
/// in a shaded jar that has kept only one of the files in `META-INF/services` with the same name.
///
/// For that it adds the scheme `host-name` to gRPC's registry of name resolvers, which the
/// application shares.
public final class HostNameResolver extends NameResolverProvider {

  private static final String DNS = "dns";
  private static final String SCHEME = "host-name";

  static {
    NameResolverRegistry.getDefaultRegistry().register(new HostNameResolver());
  }

  private HostNameResolver() {}

  /// The target of a gRPC channel.
  ///
  /// @param address as `host:port`
  public static String target(String address) {
    // The address becomes the path of a URI, where the brackets of IPv6 must be escaped.
    String path = address.replace("[", "%5B").replace("]", "%5D");
    boolean hasDns = NameResolverRegistry.getDefaultRegistry().getProviderForScheme(DNS) != null;
    return (hasDns && address.indexOf('_') < 0 ? DNS : SCHEME) + ":///" + path;
  }

  @Override
  protected boolean isAvailable() {
    return true;
  }

  /// Lower than that of DNS, which stays the default.
  @Override
  protected int priority() {
    return 1;
  }

  @Override
  public String getDefaultScheme() {
    return SCHEME;
  }

  @Override
  public @Nullable NameResolver newNameResolver(URI target, NameResolver.Args args) {
    return target.getScheme().equals(SCHEME)
        ? new Lookup(
            target.getPath().substring(1), Objects.requireNonNull(args.getOffloadExecutor()))
        : null;
  }

  private static final class Lookup extends NameResolver {

    private final String address;
    private final Executor executor;
    private @Nullable Listener2 listener;

    Lookup(String address, Executor executor) {
      this.address = address;
      this.executor = executor;
    }

    @Override
    public String getServiceAuthority() {
      return address;
    }

    @Override
    public void start(Listener2 listener) {
      this.listener = listener;
      refresh();
    }

    @Override
    public void refresh() {
      var waiting = Objects.requireNonNull(listener);
      executor.execute(() ->
          waiting.onResult(ResolutionResult.newBuilder().setAddressesOrError(lookUp()).build()));
    }

    private StatusOr<List<EquivalentAddressGroup>> lookUp() {
      int colon = address.lastIndexOf(':');
      int port = Integer.parseInt(address.substring(colon + 1));
      try {
        return StatusOr.fromValue(
            Arrays.stream(InetAddress.getAllByName(address.substring(0, colon)))
                .map(ip -> new EquivalentAddressGroup(new InetSocketAddress(ip, port)))
                .toList());
      } catch (UnknownHostException unknown) {
        return StatusOr.fromStatus(
            Status.UNAVAILABLE
                .withDescription("Unable to resolve host " + address)
                .withCause(unknown));
      }
    }

    @Override
    public void shutdown() {}
  }
}
