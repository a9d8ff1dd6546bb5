package sampo.util.threads;

/// The shutdown of this JVM, as after SIGTERM.
public final class JvmShutdown {

  private JvmShutdown() {}

  /// Whether the shutdown hooks have been started. The JVM tells that only by this exception.
  public static boolean hasBegun() {
    try {
      Runtime.getRuntime().removeShutdownHook(new Thread(() -> {}));
      return false;
    } catch (IllegalStateException shuttingDown) {
      return true;
    }
  }
}
