package sampo.config;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A URL at which a member listens or is reachable. It consists of a scheme, a host and a port, or
/// is the path of a Unix socket.
///
/// The text stays as the operator wrote it, because member ids are hashes of the peer URLs. For the
/// same reason `localhost` and `127.0.0.1` are two different URLs.
///
/// @param text the URL as written
/// @param secure whether the scheme is `https` or `unixs`
/// @param host a name or an address; an IPv6 address without its brackets; or the path of a socket
/// @param port the port; 0 to listen at any free port; [#UNIX_SOCKET] for a Unix socket
public record HttpUrl(String text, boolean secure, String host, int port)
    implements Comparable<HttpUrl> {

  /// The port of a URL whose host is the path of a Unix socket.
  public static final int UNIX_SOCKET = -1;

  private static final int LAST_PORT = 65_535;

  /// Java's URIs allow no underscore in a host, but resolvers do.
  private static final Pattern AUTHORITY =
      Pattern.compile(
          "(?<user>.*@)?(?<host>\\[[0-9a-fA-F:.%\\w]+]|[\\p{L}\\p{N}_.-]+):(?<port>\\d{1,5})");

  /// Parses a URL for clients. It may be `unix:///path` or, with TLS, `unixs:///path`, as in etcd.
  ///
  /// @throws InvalidSettings if it is malformed
  public static HttpUrl parseForClients(String written) {
    String text = withLowerCaseScheme(written);
    String path = hasUnixScheme(text) ? text.substring(text.indexOf("://") + 3) : "";
    return path.isEmpty()
        ? parse(text)
        : new HttpUrl(text, text.startsWith("unixs"), path, UNIX_SOCKET);
  }

  /// Parses one URL with a port.
  ///
  /// etcd's members can also reach each other at Unix sockets, such as `unix://name:port`. Pekko
  /// remoting needs TCP, so that such a URL stands for its port of the loopback interface, which
  /// only processes of the same machine can reach too.
  ///
  /// @throws InvalidSettings if it is not of the form `http://host:port` or `https://host:port`
  public static HttpUrl parse(String written) {
    String text = withLowerCaseScheme(written);
    URI uri = uri(text);
    boolean secure =
        switch (String.valueOf(uri.getScheme())) {
          case "http", "unix" -> false;
          case "https", "unixs" -> true;
          default -> throw new InvalidSettings("URL scheme must be http or https: " + text);
        };
    Matcher authority = AUTHORITY.matcher(String.valueOf(uri.getRawAuthority()));
    if (!authority.matches() || Integer.parseInt(authority.group("port")) > LAST_PORT) {
      throw new InvalidSettings("URL address does not have the form \"host:port\": " + text);
    }
    if (authority.group("user") != null || uri.getQuery() != null || uri.getFragment() != null) {
      throw new InvalidSettings("URL must be a scheme, a host and a port only: " + text);
    }
    if (!uri.getPath().isEmpty()) {
      throw new InvalidSettings("URL must not contain a path: " + text);
    }
    String host = hasUnixScheme(text) ? "127.0.0.1" : withoutBrackets(authority.group("host"));
    return new HttpUrl(text, secure, host, Integer.parseInt(authority.group("port")));
  }

  /// `HOST:PORT`, by which members tell each other apart, whatever the scheme is.
  public String address() {
    return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
  }

  /// A URL with an [#address].
  ///
  /// @throws InvalidSettings if that is malformed
  public static HttpUrl ofAddress(String address) {
    return parse("http://" + address);
  }

  /// The addresses of peer URLs from the log, without those that are malformed.
  public static List<String> addresses(List<String> urls) {
    return urls.stream().flatMap(HttpUrl::wellFormed).map(HttpUrl::address).toList();
  }

  /// The one of a member's peer URLs from the log that its peers use.
  public static Optional<HttpUrl> firstOf(List<String> urls) {
    return urls.stream().flatMap(HttpUrl::wellFormed).findFirst();
  }

  private static Stream<HttpUrl> wellFormed(String url) {
    try {
      return Stream.of(parse(url));
    } catch (InvalidSettings malformed) {
      return Stream.empty();
    }
  }

  /// This peer URL, with TLS if another one has it.
  public HttpUrl withSchemeOf(HttpUrl other) {
    return secure == other.secure
        ? this
        : parse((other.secure ? "https://" : "http://") + address());
  }

  /// Whether the host stands for all addresses of the machine.
  public boolean isWildcard() {
    return host.matches("[0.:]+");
  }

  /// Whether only this machine reaches the host.
  public boolean isLoopback() {
    return HostAddresses.isLoopback(host);
  }

  public boolean isUnixSocket() {
    return port == UNIX_SOCKET;
  }

  /// Whether the URL names a Unix socket, but stands for a port of the loopback interface.
  public boolean isLoopbackForUnix() {
    return hasUnixScheme(text) && !isUnixSocket();
  }

  /// Whether the host is an IP address or `localhost`. Only then can a socket be bound to it.
  public boolean isBindable() {
    return isUnixSocket() || host.equals("localhost") || host.indexOf(':') >= 0 || isIpv4(host);
  }

  @Override
  public int compareTo(HttpUrl other) {
    return text.compareTo(other.text);
  }

  @Override
  public String toString() {
    return text;
  }

  private static boolean hasUnixScheme(String text) {
    return text.startsWith("unix://") || text.startsWith("unixs://");
  }

  /// A scheme has no letter case. The ids of members are hashes of the text that Go writes.
  private static String withLowerCaseScheme(String text) {
    int end = Math.max(0, text.indexOf(':'));
    return text.substring(0, end).toLowerCase(Locale.ROOT) + text.substring(end);
  }

  private static URI uri(String text) {
    try {
      return new URI(text);
    } catch (URISyntaxException e) {
      throw new InvalidSettings("not a URL: " + text);
    }
  }

  private static String withoutBrackets(String host) {
    return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
  }

  private static boolean isIpv4(String host) {
    String[] parts = host.split("\\.", -1);
    return parts.length == 4
        && Arrays.stream(parts).allMatch(p -> p.matches("\\d{1,3}") && Integer.parseInt(p) < 256);
  }
}
