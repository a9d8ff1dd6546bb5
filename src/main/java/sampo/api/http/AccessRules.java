package sampo.api.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// Rules for HTTP/1.1 requests: etcd's `--host-whitelist` and `--cors`, and which connections may
/// use the JSON gateway.
///
/// @param hosts the allowed host names in a request's `Host` header, without ports; empty or `*`
///   for any. This protects against DNS rebinding, where a web page lets its own host name resolve
///   to this member.
/// @param origins the allowed origins of web pages; empty or `*` for any
/// @param users whether the client certificate of a connection belongs to a user. The JSON gateway
///   refuses such connections, as etcd's does: it would ignore the certificate, and the client
///   would not have the permissions that it expects.
/// @param names returns the user name in the client certificate of a connection; null for none
public record AccessRules(
    Set<String> hosts,
    Set<String> origins,
    Predicate<SSLSession> users,
    Function<SSLSession, @Nullable String> names) {

  /// etcd's defaults: no restrictions.
  public static final AccessRules OPEN = new AccessRules(Set.of(), Set.of(), _ -> false);

  private static final String ANY = "*";

  /// The paths of the JSON gateway.
  private static final List<String> GATEWAY = List.of("/v3/", "/v3beta/");

  public AccessRules {
    hosts = Set.copyOf(hosts);
    origins = Set.copyOf(origins);
  }

  /// Rules under which no certificate logs a user in.
  public AccessRules(Set<String> hosts, Set<String> origins, Predicate<SSLSession> users) {
    this(hosts, origins, users, _ -> null);
  }

  /// Whether a request with this `Host` header is allowed.
  boolean servesHost(@Nullable String header) {
    return allows(hosts, name(header == null ? "" : header));
  }

  /// Whether a connection may send a request to this URI.
  ///
  /// @param session null without TLS
  boolean serves(String uri, @Nullable SSLSession session) {
    return session == null || GATEWAY.stream().noneMatch(uri::startsWith) || !users.test(session);
  }

  /// The CORS headers of the response to a web page of this origin.
  Map<CharSequence, String> headers(@Nullable String origin) {
    if (allows(origins, ANY)) {
      return permission(ANY);
    }
    return origin != null && origins.contains(origin) ? permission(origin) : Map.of();
  }

  private static boolean allows(Set<String> allowed, String one) {
    return allowed.isEmpty() || allowed.contains(ANY) || allowed.contains(one);
  }

  private static Map<CharSequence, String> permission(String origin) {
    return Map.of(
        HttpHeaderNames.ACCESS_CONTROL_ALLOW_METHODS, "POST, GET, OPTIONS, PUT, DELETE",
        HttpHeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN, origin,
        HttpHeaderNames.ACCESS_CONTROL_ALLOW_HEADERS, "accept, content-type, authorization");
  }

  /// Returns the host name in `host:port`, `[v6]:port` or `host`.
  public static String name(String header) {
    if (header.startsWith("[")) {
      int end = header.indexOf(']');
      return end < 0 ? header : header.substring(1, end);
    }
    int colon = header.indexOf(':');
    return colon < 0 ? header : header.substring(0, colon);
  }
}
