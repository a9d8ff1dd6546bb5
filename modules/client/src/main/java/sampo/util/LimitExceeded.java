package sampo.util;

/// A request exceeded a limit that etcd does not have. Clients receive the gRPC code
/// RESOURCE_EXHAUSTED, and a text that names the limit and an alternative.
public final class LimitExceeded extends RuntimeException {

  private static final long serialVersionUID = 1L;

  /// @param what one line: the amount that was too large, the limit, and the alternative
  public LimitExceeded(String what) {
    super("sampo: " + what, null, false, false);
  }
}
