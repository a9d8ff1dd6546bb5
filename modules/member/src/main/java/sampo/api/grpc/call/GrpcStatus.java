package sampo.api.grpc.call;

import io.grpc.Context;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import java.util.EnumMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.etcd.Code;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.storage.BackendException;
import sampo.util.LimitExceeded;
import sampo.util.threads.Failures;

/// The gRPC status of an error.
final class GrpcStatus {

  private static final Logger LOGGER = LoggerFactory.getLogger(GrpcStatus.class);

  private static final Map<EtcdError, Status> BY_ERROR = new EnumMap<>(EtcdError.class);

  static {
    for (var error : EtcdError.values()) {
      BY_ERROR.put(
          error, Status.fromCodeValue(error.code().number()).withDescription(error.text()));
    }
  }

  private GrpcStatus() {}

  static Status of(EtcdError error) {
    return BY_ERROR.getOrDefault(error, Status.UNKNOWN);
  }

  /// The text of etcd's error, or the name of the status.
  static String text(Status status) {
    var text = status.getDescription();
    return status.isOk() || text == null ? status.getCode().name() : text;
  }

  /// Why the current call was cancelled: by its client, or because its deadline has passed.
  static Status.Code ofCancelledCall() {
    var deadline = Context.current().getDeadline();
    return deadline != null && deadline.isExpired()
        ? Status.Code.DEADLINE_EXCEEDED
        : Status.Code.CANCELLED;
  }

  /// The status of a failure, which may be wrapped by a future. An unexpected one is logged.
  static Status of(Throwable failure) {
    return switch (Failures.cause(failure)) {
      case EtcdException refused ->
          refused.code() == Code.UNKNOWN
              ? Status.UNKNOWN.withDescription(refused.error().text())
              : of(refused.error());
      case LimitExceeded exceeded ->
          Status.RESOURCE_EXHAUSTED.withDescription(exceeded.getMessage());
      // A member whose store fails stops. Its clients repeat the call at another one.
      case BackendException _ -> of(EtcdError.STOPPED);
      case StatusRuntimeException status -> status.getStatus();
      case StatusException status -> status.getStatus();
      case Throwable broken -> {
        LOGGER.error("a call failed for a reason that is not the client's", broken);
        yield Status.UNKNOWN.withDescription(broken.toString());
      }
    };
  }
}
