package sampo.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Finds the volumes of a closed [RecordLog], and changes nothing. A file copy that deletes nothing
/// leaves others between them: obsolete ones, later ones, and those of other logs.
///
/// 1. Only a volume that the last opening has written can be the newest ([LogEnd#mayBeNewest]).
/// 2. The newest one is the last of these, unless the log ends earlier without any loss: exactly at
///    its [LogEnd], or in a volume that was copied while it was open.
/// 3. Before each volume comes the one that it names, if that ends with the preceding record.
///    Without such a volume the log begins there. Only the user of the log knows whether it needs
///    earlier records.
public final class Volumes {

  private final NavigableMap<Long, Path> all = new TreeMap<>();
  private final Path directory;
  final LogEnd end;

  /// @param directory that of the log; it need not exist
  public Volumes(Path directory) throws IOException {
    for (Path entry : Directories.list(directory)) {
      String name = DatabaseFiles.inAsciiDigits(entry.getFileName().toString());
      if (name.matches("0\\d{18}") && Directories.isDirectory(entry)) {
        all.put(Long.valueOf(name), entry);
      }
    }
    this.directory = directory;
    this.end = new LogEnd(directory);
  }

  /// The directories of all volumes, by the numbers of their first records.
  public NavigableMap<Long, Path> all() {
    return all;
  }

  private Path directoryOf(long first) {
    return Objects.requireNonNull(all.get(first));
  }

  /// The volumes that make up the log.
  public NavigableMap<Long, Path> own() throws IOException {
    var own = new TreeMap<Long, Path>();
    for (Long first = newest(); first != null; first = before(first)) {
      own.put(first, directoryOf(first));
    }
    return own;
  }

  private @Nullable Long newest() throws IOException {
    var candidates = new TreeMap<Long, Path>();
    for (var volume : all.entrySet()) {
      if (end.mayBeNewest(volume.getValue())) {
        candidates.put(volume.getKey(), volume.getValue());
      }
    }
    NavigableMap<Long, Path> written = candidates.isEmpty() ? all : candidates;
    Long first = written.floorKey(end.known());
    while (first != null && !first.equals(written.lastKey())) {
      long last = lastOrNone(first);
      if (last >= first && written.containsKey(last + 1)) {
        first = last + 1;
      } else if (last == end.known() || (last >= first && wasCopiedWhileOpen(first))) {
        return first;
      } else {
        break;
      }
    }
    return written.isEmpty() ? null : written.lastKey();
  }

  private @Nullable Long before(long next) throws IOException {
    for (var volume : all.headMap(next, false).descendingMap().entrySet()) {
      long first = volume.getKey();
      if (LogEnd.mayPrecede(volume.getValue(), directoryOf(next))
          && (ClosedVolume.isKnownToHave(volume.getValue(), next - first)
              || lastOrNone(first) == next - 1)) {
        return first;
      }
    }
    return null;
  }

  /// -1 if the volume has lost a file.
  private long lastOrNone(long first) throws IOException {
    try {
      return last(first);
    } catch (CorruptFile | NoSuchFileException _) {
      return -1;
    }
  }

  /// LevelDB numbers the rows of a volume from 1, and each record is one row.
  private long last(long first) throws IOException {
    Preflight state = Preflight.inspect(directoryOf(first));
    return first - 1 + (state == null ? 0 : state.lastSequence());
  }

  /// The native library keeps unused zeros after the last record while a log is open. No removal or
  /// shortening leaves such a file.
  private boolean wasCopiedWhileOpen(long first) throws IOException {
    List<Path> logs = logs(first);
    if (logs.isEmpty()) {
      return false;
    }
    try (FileChannel file = FileChannel.open(logs.getLast())) {
      var log = new LogFile(file);
      long written = log.writes().end();
      return written > 0 && log.length() == written && file.size() > written;
    }
  }

  private List<Path> logs(long first) throws IOException {
    Preflight state = Preflight.inspect(directoryOf(first));
    return state == null ? List.of() : List.copyOf(state.logs());
  }

  /// LevelDB's own logs in the newest volume, oldest first.
  public List<Path> newestLogs() throws IOException {
    Long first = newest();
    return first == null ? List.of() : logs(first);
  }

  /// The number of the last record; 0 if there is none.
  ///
  /// @throws IOException with [IoFailure#DAMAGED] if the newest records are lost
  public long requireLast() throws IOException {
    Long first = newest();
    long last = first == null ? 0 : last(first);
    if (last < end.known() && (first == null || !wasCopiedWhileOpen(first))) {
      throw new CorruptFile(
          first == null ? directory : directoryOf(first),
          ("ends with record %d, but %d were written: files were removed, shortened or replaced, or"
                  + " the next record is not what was written")
              .formatted(last, end.known()));
    }
    return last;
  }
}
