package sampo.api;

import com.google.common.net.HostAndPort;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/// The address of an HTTP client as a header, for requests that are passed on within this process.
/// A value that the client itself sends in this header is replaced.
public final class ClientAddress {

  /// The name of the header and of the metadata.
  public static final String HEADER = "sampo-client-address";

  private ClientAddress() {}

  /// The text for the header; empty for a client on no network.
  public static String text(@Nullable SocketAddress client) {
    return client instanceof InetSocketAddress address
        ? HostAndPort.fromParts(address.getAddress().getHostAddress(), address.getPort()).toString()
        : "";
  }

  /// The address in a header; null if it has none.
  public static @Nullable SocketAddress parse(@Nullable String text) {
    if (text == null || text.isEmpty()) {
      return null;
    }
    var address = HostAndPort.fromString(text);
    return InetSocketAddress.createUnresolved(address.getHost(), address.getPort());
  }
}
