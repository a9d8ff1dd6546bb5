package sampo.etcd;

/// A request failed for a reason that etcd's clients know.
///
/// Such an exception is a normal response and does not indicate a bug. It therefore has no stack
/// trace, which would cost more than the request itself.
public final class EtcdException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final EtcdError error;
  private final Code code;

  /// Creates an exception whose message is the text of `error`.
  public EtcdException(EtcdError error) {
    this(error, error.code());
  }

  private EtcdException(EtcdError error, Code code) {
    super(error.text(), null, false, false);
    this.error = error;
    this.code = code;
  }

  /// Returns the same failure with the code UNKNOWN. This is how clients of etcd's Lock and
  /// Election services receive it: in etcd these services are clients of the other services, and
  /// forward only the text.
  public EtcdException asUnknown() {
    return new EtcdException(error, Code.UNKNOWN);
  }

  /// The gRPC status code that the client receives.
  public Code code() {
    return code;
  }

  /// The reason, which determines the text that the client receives.
  public EtcdError error() {
    return error;
  }
}
