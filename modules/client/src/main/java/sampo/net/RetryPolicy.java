package sampo.net;

import io.grpc.Status;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import sampo.etcd.Code;
import sampo.etcd.EtcdError;

/// The table of the errors that clients retry. A retryable error says only that a later attempt can
/// succeed: whether a write may be sent twice is the caller's decision.
public enum RetryPolicy {
  /// Another member can serve the request.
  FAILOVER(Cause.UNAVAILABLE),

  /// A renewal of a lease, which is idempotent and has a timeout for each attempt.
  RENEWAL(Cause.UNAVAILABLE, Cause.TIMEOUT),

  /// The requests of `sampo import`, which logs in again if its token has expired.
  IMPORT(Cause.UNAVAILABLE, Cause.TIMEOUT, Cause.OVERLOAD, Cause.EXPIRED_TOKEN),

  /// One call of `SampoClient`, which moves to another member. It stays at one that is overloaded.
  CLIENT_CALL(Cause.UNAVAILABLE, Cause.TIMEOUT, Cause.CANCELED, Cause.LEARNER),

  /// The steps of the sessions, locks and watches of `SampoClient`, which back off between calls.
  CLIENT_RECIPE(Cause.UNAVAILABLE, Cause.TIMEOUT, Cause.CANCELED, Cause.OVERLOAD);

  private enum Cause {
    UNAVAILABLE,
    TIMEOUT,
    CANCELED,
    OVERLOAD,
    EXPIRED_TOKEN,
    LEARNER,
    PERMANENT
  }

  @SuppressWarnings("ImmutableEnumChecker") // the sets of Set.of are immutable
  private final Set<Cause> retried;

  RetryPolicy(Cause... retried) {
    this.retried = Set.of(retried);
  }

  /// Whether a gRPC call that has failed with this status is retried.
  ///
  /// If a connection breaks while a call starts, grpc-java fails the call with `UNKNOWN: channel
  /// closed` (grpc-java issue 10120). Such a status has a cause, which that of a member never has.
  public boolean isRetryable(Status status) {
    boolean isBroken = status.getCode() == Status.Code.UNKNOWN && status.getCause() != null;
    return isRetryable(
        isBroken ? Code.UNAVAILABLE : Code.values()[status.getCode().value()],
        GrpcErrors.of(status).orElse(null));
  }

  /// Whether a request that a member has rejected with this code and error is retried.
  public boolean isRetryable(Code code, @Nullable EtcdError error) {
    return retried.contains(causeOf(code, error));
  }

  private static Cause causeOf(Code code, @Nullable EtcdError error) {
    return switch (code) {
      case UNAVAILABLE -> Cause.UNAVAILABLE;
      case DEADLINE_EXCEEDED -> Cause.TIMEOUT;
      case CANCELED -> Cause.CANCELED;
      case UNAUTHENTICATED -> Cause.EXPIRED_TOKEN;
      default -> {
        if (error == EtcdError.TOO_MANY_REQUESTS) {
          yield Cause.OVERLOAD;
        }
        yield error == EtcdError.NOT_SUPPORTED_FOR_LEARNER ? Cause.LEARNER : Cause.PERMANENT;
      }
    };
  }
}
