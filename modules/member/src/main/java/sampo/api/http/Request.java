package sampo.api.http;

import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// An HTTP request.
///
/// @param path the decoded path, without the query
/// @param query the values of each query parameter, in order
/// @param body empty if there is none
/// @param certificateUser the user name in the client's certificate; null if none counts
public record Request(
    HttpMethod method,
    String path,
    Map<String, List<String>> query,
    HttpHeaders headers,
    byte[] body,
    @Nullable String certificateUser) {

  /// A request with its complete body.
  ///
  /// @throws IllegalArgumentException if its URI cannot be decoded
  static Request withBody(FullHttpRequest request) {
    return of(request, ByteBufUtil.getBytes(request.content()));
  }

  /// A request whose body arrives later.
  ///
  /// @throws IllegalArgumentException if its URI cannot be decoded
  static Request withoutBody(HttpRequest request) {
    return of(request, new byte[0]);
  }

  private static Request of(HttpRequest request, byte[] body) {
    var uri = new QueryStringDecoder(request.uri());
    return new Request(
        request.method(), uri.path(), uri.parameters(), request.headers(), body, null);
  }

  Request from(@Nullable String user) {
    return new Request(method, path, query, headers, body, user);
  }

  /// The first value of a query parameter; empty if there is none.
  public String first(String parameter) {
    return query.getOrDefault(parameter, List.of("")).getFirst();
  }

  /// All values of a query parameter that are not empty.
  List<String> all(String parameter) {
    return query.getOrDefault(parameter, List.of()).stream()
        .filter(value -> !value.isEmpty())
        .toList();
  }
}
