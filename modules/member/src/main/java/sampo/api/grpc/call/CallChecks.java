package sampo.api.grpc.call;

import com.google.protobuf.Message;
import io.grpc.InternalMetadata;
import io.grpc.Metadata;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import sampo.api.Rpc;
import sampo.etcd.EtcdError;

/// The checks before every call, as in etcd's gRPC interceptors. Tokens are checked later, by the
/// services.
final class CallChecks {

  private static final Metadata.Key<String> HAS_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

  /// Read as bytes, because gRPC's ASCII marshaller silently changes characters that are not ASCII.
  private static final Metadata.Key<byte[]> CLIENT_VERSION =
      InternalMetadata.keyOf("client-api-version", new RawBytes());

  private static final Metadata.Key<String> TIMEOUT =
      Metadata.Key.of("grpc-timeout", Metadata.ASCII_STRING_MARSHALLER);

  private CallChecks() {}

  /// Returns the error with which a call is to be rejected; null to accept it.
  ///
  /// A client that requires a leader (`hasleader: true`) is rejected while there is none, so that
  /// it tries another member.
  ///
  /// @param request an empty one for a stream
  static <Q extends Message> @Nullable EtcdError check(
      ServedMethod<Q> method, Metadata headers, Q request) {
    var member = method.member();
    if (member.rejectsAsLearner() && !method.rpc().isServedByLearners(request)) {
      // A client tries another member after STOPPED only. A member that was removed ends soon.
      return member.isOutside() ? EtcdError.STOPPED : EtcdError.NOT_SUPPORTED_FOR_LEARNER;
    }
    String version = clientVersion(headers);
    if (version == null) {
      return EtcdError.INVALID_CLIENT_API_VERSION;
    }
    if (method.rpc() instanceof Rpc.Unary) {
      method.context().metrics().unaryRequest(version);
    } else {
      method.context().metrics().streamRequest(version);
    }
    return requiresLeader(headers) && !member.hasLeader() ? EtcdError.NO_LEADER : null;
  }

  /// Whether the client requires a leader: its call fails while there is none.
  static boolean requiresLeader(Metadata headers) {
    return "true".equals(headers.get(HAS_LEADER));
  }

  /// Whether the client tells its version, which only etcd's Go client does.
  static boolean namesVersion(Metadata headers) {
    return headers.containsKey(CLIENT_VERSION);
  }

  /// The nanoseconds that a call had left when its client sent it. gRPC has already rejected a
  /// malformed header.
  static OptionalLong timeout(Metadata headers) {
    String timeout = headers.get(TIMEOUT);
    if (timeout == null) {
      return OptionalLong.empty();
    }
    int digits = timeout.length() - 1;
    var unit =
        switch (timeout.charAt(digits)) {
          case 'H' -> TimeUnit.HOURS;
          case 'M' -> TimeUnit.MINUTES;
          case 'S' -> TimeUnit.SECONDS;
          case 'm' -> TimeUnit.MILLISECONDS;
          case 'u' -> TimeUnit.MICROSECONDS;
          default -> TimeUnit.NANOSECONDS;
        };
    return OptionalLong.of(unit.toNanos(Long.parseLong(timeout, 0, digits, 10)));
  }

  /// The client's version, which becomes the label of a metric; null if it is not valid UTF-8.
  private static @Nullable String clientVersion(Metadata headers) {
    byte[] version = headers.get(CLIENT_VERSION);
    if (version == null) {
      return "unknown";
    }
    String text = new String(version, StandardCharsets.UTF_8);
    return Arrays.equals(text.getBytes(StandardCharsets.UTF_8), version) ? text : null;
  }

  private static final class RawBytes implements InternalMetadata.TrustedAsciiMarshaller<byte[]> {

    @Override
    public byte[] toAsciiString(byte[] bytes) {
      return bytes;
    }

    @Override
    public byte[] parseAsciiString(byte[] bytes) {
      return bytes;
    }
  }
}
