package sampo.storage;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;

/// The last logs of LevelDB in this process that another program has deleted or changed, and that
/// were saved again. A member finds its own among them by their directory, because the journal's
/// databases belong to a plugin of Pekko. Thread-safe.
public final class SavedLogs {

  private static final int KEPT = 64;
  private static final Deque<Path> LOGS = new ArrayDeque<>();

  private SavedLogs() {}

  static synchronized void add(Path log) {
    LOGS.add(log.toAbsolutePath().normalize());
    if (LOGS.size() > KEPT) {
      LOGS.remove();
    }
  }

  /// Whether a log below a directory was saved since the last call for that directory.
  public static synchronized boolean takeBelow(Path directory) {
    return LOGS.removeIf(log -> log.startsWith(directory.toAbsolutePath().normalize()));
  }
}
