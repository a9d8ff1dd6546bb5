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

  /// Whether a thread has called `System.exit`. It never returns from that, so a shutdown hook must
  /// not wait for it.
  public static boolean isAwaitedBy(Thread thread) {
    for (var frame : thread.getStackTrace()) {
      if (frame.getClassName().equals("java.lang.Runtime")
          && frame.getMethodName().equals("exit")) {
        return true;
      }
    }
    return false;
  }
}
