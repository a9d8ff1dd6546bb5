package sampo.net;

import io.grpc.Status;
import java.util.Optional;
import sampo.etcd.EtcdError;

/// The meaning of the status of a failed call, where its code does not tell. etcd's protocol and
/// gRPC identify these errors only by their description, and this is the only class that reads it.
public final class GrpcErrors {

  private GrpcErrors() {}

  /// The error with which a member has rejected the call; empty if it is none of etcd's.
  public static Optional<EtcdError> of(Status status) {
    return EtcdError.ofText(description(status));
  }

  /// Whether a member has rejected the call with this error.
  public static boolean is(EtcdError error, Status status) {
    return error.text().equals(status.getDescription());
  }

  /// Whether a member has rejected the call with any error of etcd's server, also an unknown one.
  public static boolean isOfEtcd(Status status) {
    return description(status).startsWith("etcdserver:");
  }

  /// Whether a message was too large for the gRPC server of the member.
  public static boolean exceedsRemoteLimit(Status status) {
    return status.getCode() == Status.Code.RESOURCE_EXHAUSTED
        && description(status).contains("larger than max");
  }

  /// Whether a message was too large for grpc-java, which receives the responses.
  public static boolean exceedsLocalLimit(Status status) {
    return status.getCode() == Status.Code.RESOURCE_EXHAUSTED
        && description(status).contains("exceeds maximum size");
  }

  /// Whether the deadline has ended in this process. A member returns etcd's text instead.
  public static boolean isLocalDeadline(Status status) {
    return status.getCode() == Status.Code.DEADLINE_EXCEEDED
        && (status.getDescription() == null
            || description(status).contains("deadline exceeded after"));
  }

  /// Whether the other side has closed the connection, for which grpc-java gives no cause.
  public static boolean isConnectionClosed(Status status) {
    return description(status).startsWith("Network closed");
  }

  /// Whether an exception of Netty says that the first bytes from the other side were a TLS alert.
  public static boolean isTlsInsteadOfHttp2(Throwable cause) {
    return String.valueOf(cause.getMessage()).contains("bytes: 1503");
  }

  private static String description(Status status) {
    return String.valueOf(status.getDescription());
  }
}
