package sampo.tools.client;

import com.google.common.base.Throwables;
import io.grpc.Status;
import io.grpc.StatusException;
import sampo.net.GrpcErrors;

/// Why a call has failed, in one line for the user.
public final class Reasons {
  private Reasons() {}

  public static String of(Status status) {
    String description = status.getDescription();
    if (GrpcErrors.isLocalDeadline(status)) {
      return "no answer in time (--command-timeout)";
    }
    return description == null || description.isBlank()
        ? "the request failed with gRPC code %d and no message: see the log of the member"
            .formatted(status.getCode().value())
        : description.lines().findFirst().orElse("");
  }

  /// Why a member could not be reached, such as `Connection refused`, and what to do. May block
  /// while it probes the port.
  public static String ofConnection(Throwable failure) {
    var unreachable = Unreachable.in(failure);
    if (unreachable != null) {
      return unreachable.diagnosis();
    }
    return failure instanceof StatusException rejected
        ? of(rejected.getStatus())
        : ofRootCause(failure);
  }

  /// The text of the innermost cause, such as `Connection refused`.
  public static String ofRootCause(Throwable failure) {
    var text = Throwables.getRootCause(failure).getMessage();
    return text == null
        ? "connection closed"
        : text.lines().findFirst().orElse("").replaceFirst(".*(error\\(-\\d+\\)|failed): ", "");
  }
}
