package sampo.tools.client;

import java.net.InetSocketAddress;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The address of a member's client port.
///
/// @param host a host name or an IP address; an IPv6 address is in brackets
/// @param secure whether the member uses TLS
public record Endpoint(String host, int port, boolean secure) {

  private static final String HTTPS = "https://";
  private static final int MAX_PORT = 65_535;

  private static final Pattern FORMAT =
      Pattern.compile(
          "(?<scheme>(?i:https?)://)?(?<host>\\[[0-9a-fA-F:.%]+]|[^:/\\s\\[\\]]+)"
              + ":(?<port>\\d{1,5})/?");

  /// Parses `host:port` or a URL. Files of environment variables may leave quotes around it.
  ///
  /// @param secure whether the member uses TLS if the text has no scheme
  /// @throws IllegalArgumentException if the text has another format
  public static Endpoint parse(String text, boolean secure) {
    Matcher endpoint = FORMAT.matcher(text.strip().replaceAll("^\"|\"$", ""));
    if (!endpoint.matches() || Integer.parseInt(endpoint.group("port")) > MAX_PORT) {
      throw new IllegalArgumentException("an endpoint is host:port, not \"" + text + "\"");
    }
    String scheme = endpoint.group("scheme");
    return new Endpoint(
        endpoint.group("host"),
        Integer.parseInt(endpoint.group("port")),
        scheme == null ? secure : scheme.equalsIgnoreCase(HTTPS));
  }

  /// The address to connect to. The name is resolved again at each call.
  public InetSocketAddress address() {
    return new InetSocketAddress(host, port);
  }

  @Override
  public String toString() {
    return (secure ? HTTPS : "") + host + ":" + port;
  }
}
