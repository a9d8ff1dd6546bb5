package sampo.api.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.util.NetUtil;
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
/// `--cors` only limits which web pages can read the responses. It stops no write, because a
/// browser sends a `text/plain` POST without asking first.
///
/// @param hosts the allowed host names in a request's `Host` header, without ports; empty or `*`
///   for any. This protects against DNS rebinding, where a web page lets its own host name resolve
///   to this member.
/// @param origins the allowed origins of web pages; empty or `*` for any
/// @param users whether the client certificate of a connection belongs to a user. Without `logsIn`,
///   the JSON gateway rejects such connections, as etcd's does: it would ignore the certificate,
///   and the client would not have the permissions that it expects.
/// @param names returns the user name in the client certificate of a connection; null for none
/// @param logsIn whether that name logs in at the JSON gateway (`--grpc-gateway-cert-auth`). A
///   browser presents its certificate for the requests of any web page, so these are rejected.
/// @param anyAddress whether IP addresses and `localhost` are allowed besides `hosts`
public record AccessRules(
    Set<String> hosts,
    Set<String> origins,
    Predicate<SSLSession> users,
    Function<SSLSession, @Nullable String> names,
    boolean logsIn,
    boolean anyAddress) {

  /// etcd's defaults: no restrictions.
  public static final AccessRules OPEN = new AccessRules(Set.of(), Set.of(), _ -> false);

  private static final String ANY = "*";

  /// The paths of the JSON gateway.
  private static final List<String> GATEWAY = List.of("/v3/", "/v3beta/");

  /// The headers that a web page can neither remove nor change. Each POST and each WebSocket of a
  /// browser has the first, and each other request over TLS the second. Their values do not count,
  /// because a page that has rebound its host name to this member has the same origin.
  ///
  /// Internet Explorer, and Firefox before version 70, omit `Origin` for forms, so they must get no
  /// certificate. Some WebSocket libraries send `Origin` unless that is turned off.
  private static final List<String> OF_BROWSERS = List.of("origin", "sec-fetch-site");

  /// The headers that reverse proxies add.
  private static final List<String> OF_PROXIES =
      List.of("forwarded", "x-forwarded-for", "x-real-ip", "via");

  public AccessRules {
    hosts = Set.copyOf(hosts);
    origins = Set.copyOf(origins);
  }

  /// Rules under which no certificate logs a user in.
  public AccessRules(Set<String> hosts, Set<String> origins, Predicate<SSLSession> users) {
    this(hosts, origins, users, _ -> null, false, false);
  }

  /// These rules for the metrics URLs. Probes and scrapers use addresses that nobody can list in
  /// advance, and DNS rebinding needs a name.
  public AccessRules forAnyAddress() {
    return new AccessRules(hosts, origins, users, names, logsIn, true);
  }

  /// Whether a request with this `Host` header is allowed.
  boolean servesHost(@Nullable String header) {
    String host = name(header == null ? "" : header);
    return allows(hosts, host) || (anyAddress && needsNoDns(host));
  }

  private static boolean needsNoDns(String host) {
    return host.isEmpty()
        || host.equalsIgnoreCase("localhost")
        || NetUtil.isValidIpV4Address(host)
        || NetUtil.isValidIpV6Address(host);
  }

  /// The response to a request that the JSON gateway does not accept with the certificate of its
  /// connection; null for any other request.
  ///
  /// @param session null without TLS
  @Nullable Response refusal(HttpRequest request, @Nullable SSLSession session) {
    if (session == null || !isForGateway(request)) {
      return null;
    }
    if (!logsIn && users.test(session)) {
      return Response.failure(
          HttpResponseStatus.BAD_REQUEST,
          "CommonName of client sending a request against gateway will be ignored and not used as"
              + " expected");
    }
    if (hasAny(request, OF_BROWSERS) && opensGateway(session)) {
      return Response.failure(
          HttpResponseStatus.FORBIDDEN,
          "A browser cannot use the JSON gateway with the certificate of a user, because any web"
              + " page could then use it too. A program that is no browser must not send the"
              + " headers Origin and Sec-Fetch-Site.");
    }
    return null;
  }

  /// The user whose certificate counts for a request; null if none does. The certificate of a
  /// reverse proxy stands for none of its clients.
  ///
  /// @param session null without TLS
  @Nullable String user(HttpRequest request, @Nullable SSLSession session) {
    return session == null || hasAny(request, OF_PROXIES) || (!logsIn && isForGateway(request))
        ? null
        : names.apply(session);
  }

  private boolean opensGateway(@Nullable SSLSession session) {
    return logsIn && session != null && names.apply(session) != null;
  }

  /// Decides by the decoded path, as the routes do.
  private static boolean isForGateway(HttpRequest request) {
    try {
      return GATEWAY.stream().anyMatch(new QueryStringDecoder(request.uri()).path()::startsWith);
    } catch (IllegalArgumentException undecodable) {
      return true;
    }
  }

  private static boolean hasAny(HttpRequest request, List<String> headers) {
    return headers.stream().anyMatch(request.headers()::contains);
  }

  /// The CORS headers of the response to a web page of this origin. It may read nothing with a
  /// certificate that logs in, not even the metrics.
  ///
  /// @param session null without TLS
  Map<CharSequence, String> headers(@Nullable String origin, @Nullable SSLSession session) {
    if (origin != null && opensGateway(session)) {
      return Map.of();
    }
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
