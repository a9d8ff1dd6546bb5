package sampo.storage;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/// The files of a volume of a [RecordLog] while no library has it open.
///
/// Its records are in a file named `*.log`, which cleanup scripts delete, and usually on all
/// members at once. So that file is held open, and is written again if it loses its name.
final class ClosedVolume implements Closeable {

  private final NeededFiles files;
  private final FileChannel log;

  /// @throws CorruptFile if a file is missing
  ClosedVolume(Path directory) throws IOException {
    this.files = new NeededFiles(directory);
    files.check();
    this.log = FileChannel.open(files.log());
  }

  /// Whether the end of its log shows that a volume has exactly so many records. If not, only
  /// [Preflight] can tell.
  static boolean isKnownToHave(Path directory, long records) throws IOException {
    try (var volume = new ClosedVolume(directory)) {
      return volume.files.lastSequence() == records;
    } catch (CorruptFile | NoSuchFileException _) {
      return false;
    }
  }

  /// @return false if the log was written again, so that this object holds the wrong file
  /// @throws CorruptFile if records are lost
  boolean check() throws IOException {
    files.check();
    if (files.hasLog()) {
      return true;
    }
    files.rewriteLog(log);
    DbHandle.warnOfSavedLog(files.log());
    return false;
  }

  @Override
  public void close() throws IOException {
    log.close();
  }
}
