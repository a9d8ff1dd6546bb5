package sampo.coordination;

/// A thread has lost its [FencedLock], so another owner may have worked at the same time. The
/// message has the name of the lock and the reason.
public final class LockLostException extends IllegalMonitorStateException {
  private static final long serialVersionUID = 1L;

  /// Creates an exception with a message that names the lock and the reason.
  public LockLostException(String message) {
    super(message);
  }
}
