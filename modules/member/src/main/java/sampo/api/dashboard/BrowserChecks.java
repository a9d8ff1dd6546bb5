package sampo.api.dashboard;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.net.URI;
import java.util.Locale;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import sampo.api.http.AccessRules;

/// Refuses the requests that the page of another web site has caused in the browser of an operator.
///
/// 1. Browsers say where a request comes from: in `Sec-Fetch-Site` if the page was loaded safely,
///    and otherwise in `Origin`. That must be the `Host`, or a proxy that the settings name with
///    its port.
/// 2. A web site can let its own name resolve to this member (DNS rebinding), and its requests then
///    seem to come from here. So the name in `Host` must be one that no such site can have: an
///    address, a name of a private network, or one that the settings or the members' URLs contain.
///    That is not needed where `Sec-Fetch-Site` shows that the page was loaded with TLS or from
///    this machine, nor with authentication, because such a site has no token, and TLS fails for
///    its name before a client certificate is used.
///
/// @param known the host names of the members' client URLs, and those of the settings
/// @param authenticated whether authentication is on
record BrowserChecks(Supplier<Stream<String>> known, BooleanSupplier authenticated) {

  /// Not a header of its own in Netty.
  private static final String FETCH_SITE = "sec-fetch-site";

  private static final Pattern ADDRESS = Pattern.compile("[\\d.]+|.*:.*");

  private static final Pattern WITH_PORT = Pattern.compile("(\\[.*]|[^:]*):\\d+");

  /// Top-level names that nobody can register.
  private static final Set<String> PRIVATE =
      Set.of("localhost", "local", "internal", "lan", "home", "corp", "svc", "test", "arpa");

  /// Returns why a request is refused; null to accept it.
  @Nullable String refusal(HttpHeaders headers) {
    var site = headers.get(FETCH_SITE);
    if (site != null) {
      return site.equals("same-origin") || site.equals("none") ? null : foreign();
    }
    var host = headers.get(HttpHeaderNames.HOST, "");
    var origin = headers.get(HttpHeaderNames.ORIGIN);
    if (origin != null && !isOf(origin, host) && !isListedWithPort(origin)) {
      return foreign()
          + " If a proxy changes the header Host, add the host and port of the page's URL to"
          + " sampo.dashboard.hosts.";
    }
    var name = AccessRules.name(host).toLowerCase(Locale.ROOT);
    return authenticated.getAsBoolean() || isOurs(name)
        ? null
        : "This member does not know that it is called "
            + name
            + ", so the request may come from a web site that uses this name for its attack (DNS"
            + " rebinding). Add the name to sampo.dashboard.hosts, use the address of the member,"
            + " TLS or authentication.";
  }

  private static String foreign() {
    return "Only the page of this member may send this request, not that of another web site.";
  }

  private static boolean isOf(String origin, String host) {
    try {
      return host.equalsIgnoreCase(URI.create(origin).getRawAuthority());
    } catch (IllegalArgumentException malformed) {
      return false;
    }
  }

  /// A name alone is not enough: another port of that host may serve another web site.
  private boolean isListedWithPort(String origin) {
    return known.get().anyMatch(host -> WITH_PORT.matcher(host).matches() && isOf(origin, host));
  }

  private boolean isOurs(String name) {
    return ADDRESS.matcher(name).matches()
        || !name.contains(".")
        || PRIVATE.contains(name.substring(name.lastIndexOf('.') + 1))
        || known.get().map(AccessRules::name).anyMatch(name::equalsIgnoreCase);
  }
}
