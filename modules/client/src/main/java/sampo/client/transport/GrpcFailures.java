package sampo.client.transport;

import java.net.ConnectException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import sampo.client.transport.MemberConnection.Permanence;
import sampo.client.transport.MemberConnection.Unreachable;
import sampo.net.GrpcErrors;
import sampo.tls.HandshakeFailure;

/// Says why a call over gRPC has no answer.
final class GrpcFailures {

  private GrpcFailures() {}

  static Unreachable explain(Throwable failure, Duration timeout) {
    var causes = Stream.iterate(failure, cause -> cause != null, Throwable::getCause).toList();
    if (has(causes.stream(), UnknownHostException.class)) {
      return new Unreachable("has an unknown host", Permanence.TRANSIENT);
    }
    if (has(causes.stream(), ConnectException.class)) {
      return new Unreachable(
          "refuses connections: no member listens at this port", Permanence.TRANSIENT);
    }
    if (HandshakeFailure.of(failure) == HandshakeFailure.PLAINTEXT) {
      return new Unreachable("has no TLS: begin its URL with http://", Permanence.PERMANENT);
    }
    if (causes.stream().anyMatch(GrpcErrors::isTlsInsteadOfHttp2)) {
      return new Unreachable("has TLS: begin its URL with https://", Permanence.PERMANENT);
    }
    return causes.stream()
        .filter(cause -> cause instanceof SSLException)
        .reduce((outer, inner) -> inner)
        .map(refused ->
            new Unreachable("refuses TLS: " + refused.getMessage(), Permanence.PERMANENT))
        .orElseGet(() -> new Unreachable("did not answer within " + timeout.toMillis() + " ms"));
  }

  private static boolean has(Stream<Throwable> causes, Class<? extends Throwable> type) {
    return causes.anyMatch(type::isInstance);
  }
}
