package sampo.api.gateway;

import io.grpc.Metadata;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import sampo.api.ClientAddress;
import sampo.api.grpc.call.Callers;
import sampo.api.http.Request;
import sampo.service.request.Caller;

/// Converts the headers of an HTTP request to the metadata of a gRPC call.
final class CallHeaders {

  private static final String BEARER = "bearer ";

  /// The headers that become metadata, as far as gRPC allows their names.
  private static final Pattern METADATA =
      Pattern.compile("grpc-metadata-([0-9a-z_.-]+)", Pattern.CASE_INSENSITIVE);

  private static final Metadata.Key<String> TOKEN = key("token");
  private static final Metadata.Key<String> CLIENT = key(ClientAddress.HEADER);

  private CallHeaders() {}

  /// The metadata of a request, with the user of its certificate.
  static Metadata of(Request request) {
    var metadata = of(request.headers());
    var user = request.certificateUser();
    if (user != null) {
      metadata.put(Callers.HTTP_CERTIFICATE_USER, user.getBytes(StandardCharsets.UTF_8));
    }
    return metadata;
  }

  /// Forwards the token in `Authorization` and the headers that begin with `Grpc-Metadata-`, except
  /// those of binary metadata, which no service of etcd reads, and by which a client could name its
  /// own user.
  private static Metadata of(HttpHeaders http) {
    var metadata = new Metadata();
    for (var header : http) {
      var name = METADATA.matcher(header.getKey());
      if (name.matches() && !name.group(1).endsWith(Metadata.BINARY_HEADER_SUFFIX)) {
        metadata.put(key(name.group(1)), header.getValue());
      }
    }
    var authorization = http.get(HttpHeaderNames.AUTHORIZATION);
    if (authorization != null) {
      metadata.discardAll(TOKEN);
      metadata.put(TOKEN, token(authorization));
    }
    metadata.discardAll(CLIENT);
    metadata.put(CLIENT, http.get(ClientAddress.HEADER, ""));
    return metadata;
  }

  /// The sender of a request, without its address.
  static Caller caller(HttpHeaders http, @Nullable String certificateUser) {
    return new Caller(Runnable::run, new Caller.Credentials(of(http).get(TOKEN), certificateUser));
  }

  private static String token(String authorization) {
    return authorization.toLowerCase(Locale.ROOT).startsWith(BEARER)
        ? authorization.substring(BEARER.length())
        : authorization;
  }

  private static Metadata.Key<String> key(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }
}
