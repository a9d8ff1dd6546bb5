package sampo.api.grpc.call;

import io.grpc.Status;
import sampo.fairness.Flow;

/// A call as those see it that may end it before its service has a request. Called on the event
/// loop of its connection.
interface ArrivingCall {

  /// Ends the call, unless it has ended.
  void reject(Status status);

  /// A request has begun to arrive, whose time [sampo.memory.Uploads] now limits.
  default void arriving() {}

  /// The sender of the request.
  Flow flow();
}
