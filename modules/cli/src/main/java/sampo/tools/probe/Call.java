package sampo.tools.probe;

import io.grpc.Status;
import sampo.tools.verify.Operation;
import sampo.tools.verify.Outcome;

/// A finished call of a client.
///
/// @param status the gRPC status, for the report; the operation has the outcome for the judge
/// @param nanos the time from the request to the response or the failure
public record Call(Kind kind, String endpoint, Operation operation, Status status, long nanos) {

  /// The client number of the probe itself, which sends the last requests after all clients have
  /// stopped.
  public static final int OBSERVER = -1;

  /// Returns whether the response was a success.
  public boolean succeeded() {
    return operation.outcome() instanceof Outcome.Answered;
  }

  /// Returns whether the request can have reached a member.
  boolean mayHaveHappened() {
    return !Endpoints.neverReached(status);
  }
}
