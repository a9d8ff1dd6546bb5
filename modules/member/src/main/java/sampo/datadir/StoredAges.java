package sampo.datadir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.service.space.Compactor;

/// The file `revision-ages`, a `CheckedText`. It has the timeline, and revisions with their age in
/// nanoseconds of this member's running time. Without it, history stays longer. Thread-safe.
public final class StoredAges implements Compactor.AgesFile {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");

  private final Path file;
  private boolean hasFailed;

  public StoredAges(Path memberDirectory) {
    this.file = memberDirectory.resolve("revision-ages");
  }

  @Override
  public String read() {
    try {
      return Objects.requireNonNullElse(CheckedText.read(file), "");
    } catch (IOException unreadable) {
      LOGGER.warn(
          "{} is unreadable, so the retention begins again: {}", file, unreadable.toString());
      return "";
    }
  }

  @Override
  public synchronized void write(String text) {
    try {
      CheckedText.replace(file, text);
      hasFailed = false;
    } catch (IOException failed) {
      if (!hasFailed) {
        LOGGER.warn(
            "{} is not written, so a restart delays compaction: {}", file, failed.toString());
      }
      hasFailed = true;
    }
  }
}
