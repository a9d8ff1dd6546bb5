package sampo.api.grpc.call;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.inprocess.InProcessSocketAddress;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import sampo.api.ClientAddress;
import sampo.service.request.Caller;

/// Creates the [Caller] of a gRPC call from its token and its client certificate.
public final class Callers {

  /// The user name in the client certificate of a connection.
  public static final Attributes.Key<String> CERTIFICATE_USER =
      Attributes.Key.create("user-of-certificate");

  /// The same name, in UTF-8, for a call of the JSON gateway. It counts only within this process.
  public static final Metadata.Key<byte[]> HTTP_CERTIFICATE_USER =
      Metadata.Key.of("sampo-certificate-user-bin", Metadata.BINARY_BYTE_MARSHALLER);

  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
  private static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
  private static final Metadata.Key<String> HTTP_CLIENT =
      Metadata.Key.of(ClientAddress.HEADER, Metadata.ASCII_STRING_MARSHALLER);
  private static final String BEARER = "Bearer ";

  private Callers() {}

  static boolean hasToken(Metadata headers) {
    return headers.containsKey(TOKEN);
  }

  /// For a call whose response needs no memory after it was handed to gRPC.
  public static Caller of(ServerCall<?, ?> call, Metadata headers, Executor thread) {
    return of(call, headers, thread, Caller.Completion.IMMEDIATE);
  }

  /// For a call that reports when its response has left memory.
  static Caller of(
      ServerCall<?, ?> call, Metadata headers, Executor thread, Caller.Completion completion) {
    var token = token(headers);
    var user = certificateUser(call, headers);
    var client =
        token == null && user == null
            ? Caller.Credentials.NONE
            : new Caller.Credentials(token, user);
    return new Caller(thread, client, completion, null, address(call, headers));
  }

  /// The address of the client. Calls within this process have that of the HTTP client in a header.
  static @Nullable SocketAddress address(ServerCall<?, ?> call, Metadata headers) {
    var address = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
    return address instanceof InProcessSocketAddress
        ? ClientAddress.parse(headers.get(HTTP_CLIENT))
        : address;
  }

  private static @Nullable String certificateUser(ServerCall<?, ?> call, Metadata headers) {
    var attributes = call.getAttributes();
    if (attributes.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InProcessSocketAddress) {
      var name = headers.get(HTTP_CERTIFICATE_USER);
      return name == null ? null : new String(name, StandardCharsets.UTF_8);
    }
    return attributes.get(CERTIFICATE_USER);
  }

  private static @Nullable String token(Metadata headers) {
    var token = headers.get(TOKEN);
    if (token != null) {
      return token;
    }
    var authorization = headers.get(AUTHORIZATION);
    return authorization != null && authorization.startsWith(BEARER)
        ? authorization.substring(BEARER.length())
        : authorization;
  }
}
