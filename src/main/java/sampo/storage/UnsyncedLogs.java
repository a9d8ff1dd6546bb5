package sampo.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/// Syncs the log files of a LevelDB database. A synced write of LevelDB syncs only the current one,
/// although the rows of the previous one may not be in a table yet.
///
/// The directory of a large store has thousands of tables, so it is listed only when a log of the
/// last list is gone. That is enough: LevelDB has at most two logs, and deletes the older one
/// before it begins a third. While all listed logs exist, any other log is the current one.
///
/// Only the thread that writes may use an instance.
final class UnsyncedLogs {

  private final Path directory;
  private final List<Path> listed = new ArrayList<>();

  UnsyncedLogs(Path directory) {
    this.directory = directory;
  }

  /// Makes all earlier writes durable.
  ///
  /// @param isCurrentSynced whether LevelDB has synced its current log since the last of them
  void sync(boolean isCurrentSynced) throws IOException {
    if (!isCurrentSynced || listed.isEmpty() || !syncListed()) {
      listed.clear();
      listed.addAll(DatabaseFiles.in(directory).logs().values());
      var _ = syncListed();
      Directories.sync(directory);
    }
  }

  /// Returns whether all listed logs exist. One that is gone has its rows in a table.
  private boolean syncListed() throws IOException {
    boolean complete = true;
    for (Path log : listed) {
      try (FileChannel file = FileChannel.open(log, StandardOpenOption.WRITE)) {
        file.force(true);
      } catch (NoSuchFileException _) {
        complete = false;
      }
    }
    return complete;
  }
}
