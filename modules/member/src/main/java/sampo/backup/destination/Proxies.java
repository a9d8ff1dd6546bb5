package sampo.backup.destination;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.math.BigInteger;
import java.net.Authenticator;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.URI;
import java.net.URLDecoder;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Opens connections through the proxies of `HTTPS_PROXY`, `HTTP_PROXY` and `NO_PROXY`, as the AWS
/// tools do: the scheme of the request chooses the variable, and its name in lower case has
/// precedence. Unlike there, `HTTP_PROXY` also stands in for a missing `HTTPS_PROXY`, on which
/// released setups rely. Without a variable, the JDK's system properties apply.
///
/// A proxy's password needs an empty `jdk.http.auth.tunneling.disabledSchemes`. The `sampo` program
/// sets that property, and an application that embeds a member must do so itself.
final class Proxies {

  private static final Pattern URL =
      Pattern.compile(
          "(?i)(?:http://)?(?:(?<user>[^:/]*)(?::(?!//)(?<password>.*))?@)?"
              + "(?<host>[\\w.-]+|\\[[\\p{XDigit}:.]+])(?::(?<port>\\d{1,5}))?/?");

  private final Map<String, String> environment;
  private final @Nullable Server http;
  private final @Nullable Server https;

  Proxies(Map<String, String> environment) {
    this.environment = environment;
    this.http = server("HTTP_PROXY");
    this.https = server("HTTPS_PROXY");
  }

  /// A proxy. It is one object, because the JDK reuses only connections of the same authenticator.
  private static final class Server extends Authenticator {
    private final String variable;
    private final @Nullable Proxy proxy;
    private final @Nullable String user;
    private final String password;

    /// An invalid text fails only the requests that need this proxy.
    Server(String variable, String text) {
      var url = URL.matcher(text);
      boolean isValid = url.matches() && port(url.group("port")) <= 0xffff;
      this.variable = variable;
      this.proxy =
          isValid
              ? new Proxy(
                  Proxy.Type.HTTP,
                  InetSocketAddress.createUnresolved(url.group("host"), port(url.group("port"))))
              : null;
      this.user = isValid && url.group("user") != null ? decoded(url.group("user")) : null;
      this.password = isValid ? decoded(Objects.toString(url.group("password"), "")) : "";
    }

    private static int port(@Nullable String text) {
      return text == null ? 80 : Integer.parseInt(text);
    }

    private static String decoded(String text) {
      return URLDecoder.decode(
          text.replace("+", "%2B").replaceAll("%(?!\\p{XDigit}{2})", "%25"), UTF_8);
    }

    HttpURLConnection open(URI request) throws IOException {
      if (proxy == null) {
        // The message omits the text, which may contain a password.
        throw new AccessFailure(
            AccessFailure.Kind.MISCONFIGURED,
            variable + " must be http://[USER:PASSWORD@]HOST[:PORT]");
      }
      var connection = (HttpURLConnection) request.toURL().openConnection(proxy);
      if (user != null && request.getScheme().equals("https")) {
        connection.setAuthenticator(this);
      } else if (user != null) {
        // The JDK cannot send a streamed body again after a challenge.
        byte[] login = (user + ":" + password).getBytes(UTF_8);
        connection.setRequestProperty(
            "Proxy-Authorization", "Basic " + Base64.getEncoder().encodeToString(login));
      }
      return connection;
    }

    @Override
    protected @Nullable PasswordAuthentication getPasswordAuthentication() {
      return getRequestorType() == RequestorType.PROXY
          ? new PasswordAuthentication(user, password.toCharArray())
          : null;
    }
  }

  private @Nullable Server server(String name) {
    return variable(name).isEmpty() ? null : new Server(name, variable(name));
  }

  private String variable(String name) {
    return Stream.of(name.toLowerCase(Locale.ROOT), name)
        .map(each -> environment.getOrDefault(each, "").strip())
        .filter(value -> !value.isEmpty())
        .findFirst()
        .orElse("");
  }

  /// Whether any request may go through the proxy of a variable.
  boolean areSet() {
    return http != null || https != null;
  }

  /// A connection that is not established yet.
  HttpURLConnection open(URI request) throws IOException {
    if (isExempt(request)) {
      return (HttpURLConnection) request.toURL().openConnection(Proxy.NO_PROXY);
    }
    Server server = request.getScheme().equals("https") && https != null ? https : http;
    return server == null
        ? (HttpURLConnection) request.toURL().openConnection()
        : server.open(request);
  }

  /// An entry of `NO_PROXY` is `*`, a domain with its subdomains, an address, or a range of
  /// addresses. A domain and an address may have a port.
  boolean isExempt(URI request) throws IOException {
    var url = request.toURL();
    String host = url.getHost().toLowerCase(Locale.ROOT);
    String withPort = host + ":" + (url.getPort() < 0 ? url.getDefaultPort() : url.getPort());
    return Stream.of(variable("NO_PROXY").toLowerCase(Locale.ROOT).split("[,\\s]+"))
        .map(entry -> entry.replaceFirst("^\\*?\\.", ""))
        .filter(entry -> !entry.isEmpty())
        .anyMatch(entry ->
            entry.equals("*")
                || ("." + host).endsWith("." + entry)
                || ("." + withPort).endsWith("." + entry)
                || isInRange(host, entry));
  }

  private static boolean isInRange(String host, String range) {
    try {
      String[] parts = range.split("/", 2);
      byte[] first = InetAddress.ofLiteral(parts[0]).getAddress();
      byte[] address = InetAddress.ofLiteral(host).getAddress();
      int free = parts.length == 1 ? 0 : 8 * first.length - Integer.parseInt(parts[1]);
      return first.length == address.length
          && new BigInteger(1, first).xor(new BigInteger(1, address)).bitLength() <= free;
    } catch (IllegalArgumentException noAddresses) {
      return false;
    }
  }
}
