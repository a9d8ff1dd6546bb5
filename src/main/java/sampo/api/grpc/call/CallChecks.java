package sampo.api.grpc.call;

import io.grpc.InternalMetadata;
import io.grpc.Metadata;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.AuthenticateRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.StatusRequest;
import sampo.metrics.GrpcMetrics;
import sampo.service.request.MemberContext;

/// The checks before every call, as in etcd's gRPC interceptors. Tokens are checked later, by the
/// services.
public final class CallChecks {

  private static final Metadata.Key<String> HAS_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

  /// Read as bytes, because gRPC's ASCII marshaller silently changes characters that are not ASCII.
  private static final Metadata.Key<byte[]> CLIENT_VERSION =
      InternalMetadata.keyOf("client-api-version", new RawBytes());

  private final MemberContext member;
  private final GrpcMetrics metrics;

  public CallChecks(MemberContext member, GrpcMetrics metrics) {
    this.member = member;
    this.metrics = metrics;
  }

  /// The member that serves the calls.
  MemberContext member() {
    return member;
  }

  /// Returns the error for a unary call that is to be refused; null to accept it.
  ///
  /// A learner serves only status requests, serializable reads, and logins that may be stale. A
  /// client that requires a leader (`hasleader: true`) is refused while there is none, so that it
  /// tries another member.
  @Nullable EtcdError refuse(Metadata headers, Object request) {
    if (member.isLearner() && !servedByLearner(request)) {
      return notServed();
    }
    String version = clientVersion(headers);
    if (version == null) {
      return EtcdError.INVALID_CLIENT_API_VERSION;
    }
    metrics.unaryRequest(version);
    return checkLeader(headers);
  }

  /// Returns the error for a streaming call that is to be refused; null to accept it.
  ///
  /// @param servedByLearner whether learners serve the method
  @Nullable EtcdError refuseStream(Metadata headers, boolean servedByLearner) {
    if (member.isLearner() && !servedByLearner) {
      return notServed();
    }
    String version = clientVersion(headers);
    if (version == null) {
      return EtcdError.INVALID_CLIENT_API_VERSION;
    }
    metrics.streamRequest(version);
    return checkLeader(headers);
  }

  /// A client tries another member after STOPPED, but not after NOT_SUPPORTED_FOR_LEARNER. A member
  /// that was removed ends soon.
  private EtcdError notServed() {
    return member.isOutside() ? EtcdError.STOPPED : EtcdError.NOT_SUPPORTED_FOR_LEARNER;
  }

  /// Whether the client requires a leader: its call fails while there is none.
  static boolean requiresLeader(Metadata headers) {
    return "true".equals(headers.get(HAS_LEADER));
  }

  boolean hasLeader() {
    return member.hasLeader();
  }

  private @Nullable EtcdError checkLeader(Metadata headers) {
    return requiresLeader(headers) && !member.hasLeader() ? EtcdError.NO_LEADER : null;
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

  private static boolean servedByLearner(Object request) {
    return request instanceof StatusRequest
        || (request instanceof AuthenticateRequest login && login.getAllowStale())
        || (request instanceof RangeRequest range && range.getSerializable());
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
