package sampo.cli.move;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import sampo.config.HostAddresses;
import sampo.config.HttpUrl;

/// A TCP port of this machine at which some process listens, from Linux's `/proc/net`.
///
/// @param socket the target of the link of its file descriptor
record Listener(InetAddress address, int port, String socket) {

  private static final String LISTEN = "0A";

  /// @return empty on other systems than Linux
  static List<Listener> all() throws IOException {
    var all = new ArrayList<Listener>();
    for (Path table : List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"))) {
      for (String line : Files.exists(table) ? Files.readAllLines(table) : List.<String>of()) {
        String[] fields = line.strip().split("[ :]+", -1);
        if (fields[5].equals(LISTEN)) {
          int port = Integer.parseInt(fields[2], 16);
          all.add(new Listener(address(fields[1]), port, "socket:[" + fields[13] + "]"));
        }
      }
    }
    return all;
  }

  /// The kernel prints each four bytes as a number of this CPU.
  private static InetAddress address(String hex) throws IOException {
    var bytes = ByteBuffer.allocate(hex.length() / 2).order(ByteOrder.nativeOrder());
    for (int i = 0; i < hex.length(); i += 8) {
      bytes.putInt(Integer.parseUnsignedInt(hex, i, i + 8, 16));
    }
    return InetAddress.getByAddress(bytes.array());
  }

  /// Whether a member that listens at a URL gets all connections that come here now.
  boolean isCoveredBy(HttpUrl url) {
    return url.port() == port
        && (url.isWildcard()
            || HostAddresses.of(url.host()).stream().limit(1).anyMatch(address::equals));
  }

  /// Whether this socket keeps a member from listening at a URL.
  boolean overlaps(HttpUrl url) {
    return isCoveredBy(url) || (url.port() == port && address.isAnyLocalAddress());
  }

  /// The address by which this machine connects here.
  InetSocketAddress target() {
    return new InetSocketAddress(
        address.isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : address, port);
  }

  HttpUrl url(boolean secure) {
    return url(address.isAnyLocalAddress() ? "0.0.0.0" : address.getHostAddress(), secure);
  }

  HttpUrl targetUrl(boolean secure) {
    return url(target().getAddress().getHostAddress(), secure);
  }

  private HttpUrl url(String host, boolean secure) {
    return HttpUrl.parse(
        (secure ? "https://" : "http://")
            + (host.contains(":") ? "[" + host + "]" : host)
            + ":"
            + port);
  }
}
