package sampo.tools.copy;

import io.grpc.Status;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.net.GrpcErrors;

/// A copy cannot continue. The message says why and what to do.
public final class CopyFailed extends RuntimeException {

  private static final long serialVersionUID = 1;

  private final transient @Nullable Status status;

  CopyFailed(String message) {
    super(message);
    this.status = null;
  }

  /// @param status the status with which a cluster has rejected a request
  CopyFailed(String message, Status status) {
    super(message);
    this.status = status;
  }

  /// The target has something that the import has not written.
  static CopyFailed foreign(String what) {
    return new CopyFailed(
        "the target has %s, which this import has not written: take an empty cluster, or give"
                .formatted(what)
            + " --merge to keep its keys and replace those that the source has too");
  }

  /// Another client has changed something that the import would have to change back.
  ///
  /// @param change such as `deleted the key "a"`
  static CopyFailed conflict(String change) {
    return new CopyFailed(
        "another client has %s at the target, so the import has stopped: take an empty cluster,"
                .formatted(change)
            + " or stop that client and start again with --merge to prefer the source");
  }

  /// Whether a cluster has rejected a request with this error.
  boolean is(EtcdError error) {
    return status != null && GrpcErrors.is(error, status);
  }

  /// Whether a response was larger than this program or the cluster allows, or than the memory that
  /// a member has left.
  boolean isResponseTooLarge() {
    return is(EtcdError.TOO_MANY_REQUESTS)
        || (status != null && status.getCode() == Status.Code.RESOURCE_EXHAUSTED);
  }

  /// Whether a request was above `--max-request-bytes`. Far above it, gRPC rejects the request.
  boolean isRequestTooLarge() {
    return is(EtcdError.REQUEST_TOO_LARGE)
        || (status != null && GrpcErrors.exceedsRemoteLimit(status));
  }
}
