package sampo.etcd;

/// The status codes of gRPC (https://grpc.io/docs/guides/status-codes/), for packages that do not
/// depend on gRPC.
public enum Code {
  OK(0),
  CANCELED(1),
  UNKNOWN(2),
  INVALID_ARGUMENT(3),
  DEADLINE_EXCEEDED(4),
  NOT_FOUND(5),
  ALREADY_EXISTS(6),
  PERMISSION_DENIED(7),
  RESOURCE_EXHAUSTED(8),
  FAILED_PRECONDITION(9),
  ABORTED(10),
  OUT_OF_RANGE(11),
  UNIMPLEMENTED(12),
  INTERNAL(13),
  UNAVAILABLE(14),
  DATA_LOSS(15),
  UNAUTHENTICATED(16);

  private final int number;

  Code(int number) {
    this.number = number;
  }

  /// The number that is sent on the wire, 0 to 16.
  public int number() {
    return number;
  }
}
