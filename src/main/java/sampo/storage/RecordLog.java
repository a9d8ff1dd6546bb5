package sampo.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Numbered records on disk, which are appended at the end and deleted from the beginning.
///
/// The records are in volumes: LevelDB databases of a bounded size, of which the last one is
/// written. A deletion removes whole volumes. In a single database, each deletion would make
/// LevelDB write the remaining records again, on the only thread that merges the tables of all
/// databases of the process, so that the store would wait for the log.
///
/// A volume is a folder whose name is the number of its first record. All records of a closed
/// volume are in the log file of LevelDB. LevelDB makes a table of them when the volume is opened
/// again, which is seldom necessary.
///
/// A log that has lost its newest records does not open. One that has lost others begins after them
/// ([Volumes]). Volumes that are not a part of the log are deleted with the obsolete ones.
///
/// One thread at a time may append. All other methods are thread-safe. Every method raises
/// [BackendException] if the disk or the files fail.
public final class RecordLog implements AutoCloseable {

  private static final Logger LOGGER = LoggerFactory.getLogger(RecordLog.class);

  /// The suffix of a volume that is being deleted.
  private static final String DELETED = ".deleted";

  /// The number of appends from which a volume is full at a quarter of its size.
  private static final int MANY_APPENDS = 2000;

  /// A record.
  ///
  /// @param type the type of the value, in ASCII
  public record NumberedRecord(long number, String type, byte[] value) {}

  /// Older records that another program has destroyed. The log opens again once they are deleted.
  ///
  /// @param lastNumber the last one
  /// @param cause names a file, and says what is wrong with it
  public record Lost(long lastNumber, String cause) {}

  /// Receives one record after another.
  @FunctionalInterface
  public interface Visitor {
    /// Returns whether to continue with the next record.
    boolean visit(NumberedRecord record);
  }

  /// Opens or creates the database of a volume, such as [NativeLevelDb#openVolume], and makes its
  /// directory and files durable.
  @FunctionalInterface
  public interface Opener {
    Backend open(Path folder, long volumeBytes);
  }

  private final Path directory;
  private final Opener opener;
  private final long volumeBytes;
  private final boolean syncs;
  private final LogEnd end;

  /// The volumes by the numbers of their first records; never empty.
  private final ConcurrentNavigableMap<Long, Volume> volumes = new ConcurrentSkipListMap<>();

  /// The directories that are still to be deleted, oldest first. Releases up to 0.6.0 would reject
  /// a gap between them.
  private final NavigableSet<Path> unused = new ConcurrentSkipListSet<>();

  private final Object discarding = new Object();
  private final Object reading = new Object();

  /// The volume that was read last, which stays open for the next read.
  private @Nullable Volume lastRead;

  /// The last volume, and its rows. The writer uses them without the lock of the volume, so that it
  /// does not wait for readers.
  private volatile Volume written;

  private Backend rows;
  private volatile long last;
  private volatile boolean closed;

  /// The approximate size of the volume that is written.
  private long writtenBytes;

  /// The appends of this process to that volume.
  private long appends;

  private RecordLog(Path directory, Opener opener, long volumeBytes, boolean syncs)
      throws IOException {
    this.directory = directory;
    this.syncs = syncs;
    this.opener = opener;
    this.volumeBytes = volumeBytes;
    var found = new Volumes(directory);
    this.end = found.end;
    this.last = found.requireLast();
    var own = found.own();
    own.forEach((first, folder) -> volumes.put(first, new Volume(first, folder)));
    found.all().values().stream().filter(one -> !own.containsValue(one)).forEach(unused::add);
    Directories.list(directory).stream().filter(RecordLog::isDeleted).forEach(unused::add);
    volumes.computeIfAbsent(
        own.isEmpty() ? 1 : own.lastKey(), one -> new Volume(one, folderOf(one)));
    this.written = volumes.lastEntry().getValue();
    try {
      for (Volume volume : volumes.headMap(written.first).values()) {
        volume.hold(volumes.higherKey(volume.first) - volume.first);
      }
      this.writtenBytes = Directories.size(written.folder);
      // The process that has created this volume may have ended before it has synced the entry.
      Directories.create(written.folder);
      Directories.sync(directory);
      end.begin(written.folder, Math.min(last, end.known()));
      this.rows = written.open();
    } catch (IOException | RuntimeException unusable) {
      close();
      throw unusable;
    }
    noteEnd();
  }

  /// A lower number is still true, so a failure here loses nothing.
  private void noteEnd() {
    try {
      if (syncs) {
        end.write(last);
      }
    } catch (IOException e) {
      LOGGER.debug("the end of {} was not noted", directory, e);
    }
  }

  /// Opens the log in `directory`, or creates it.
  ///
  /// @param volumeBytes the size at which a new volume is begun
  /// @param syncs whether records are on the disk when [#append] returns
  /// @throws BackendException if the files are in use by another process, damaged, or not of a log
  public static RecordLog open(Path directory, Opener opener, long volumeBytes, boolean syncs) {
    try {
      Directories.create(directory);
      return new RecordLog(directory, opener, volumeBytes, syncs);
    } catch (IOException e) {
      throw BackendException.of(directory, e);
    }
  }

  private static boolean isDeleted(Path folder) {
    return folder.toString().endsWith(DELETED);
  }

  /// The last record of a volume's database; null if it has none. It reads all of them.
  public static @Nullable NumberedRecord lastOf(Backend volume) {
    var last = new NumberedRecord[1];
    volume.scan(
        new byte[0],
        (key, value) -> {
          last[0] = record(key, value);
          return true;
        });
    return last[0];
  }

  /// The number of the last record; 0 if there was never one.
  public long last() {
    return last;
  }

  /// Appends records atomically. They survive a crash of the machine once this method returns,
  /// unless the log is not synced.
  ///
  /// @param records contiguous after [#last]; not empty
  public void append(List<NumberedRecord> records) {
    if (records.getFirst().number() != last + 1) {
      throw new IllegalArgumentException(
          "record " + records.getFirst().number() + " after " + last);
    }
    if (isFull() && last >= written.first) {
      beginVolume();
    }
    rows.write(sink -> records.forEach(record -> sink.put(key(record), record.value())), syncs);
    records.forEach(record -> writtenBytes += record.value().length);
    appends++;
    last = records.getLast().number();
    noteEnd();
  }

  /// LevelDB keeps the whole volume in memory. A new one costs several syncs, which matter little
  /// beside those of many small appends, so these get smaller volumes.
  private boolean isFull() {
    return writtenBytes >= (appends < MANY_APPENDS ? volumeBytes : volumeBytes / 4);
  }

  private void beginVolume() {
    Volume full = written;
    var next = new Volume(last + 1, folderOf(last + 1));
    try {
      discard(next.folder);
      Directories.create(next.folder);
      end.link(full.folder, next.folder);
    } catch (IOException e) {
      throw BackendException.of(directory, e);
    }
    rows = next.open();
    volumes.put(next.first, next);
    written = next;
    writtenBytes = 0;
    appends = 0;
    full.close();
  }

  private Path folderOf(long first) {
    return directory.resolve(String.format(Locale.ROOT, "%019d", first));
  }

  /// Looks whether another program has removed, shortened or replaced files, and retries deletions.
  /// Not to be called during [#deleteUpTo].
  ///
  /// @return the last loss in the volumes that are no longer written
  /// @throws BackendException with [IoFailure#DAMAGED] if records of the last volume are lost
  public Optional<Lost> checkFiles() {
    Lost lost = null;
    for (Volume volume : volumes.values()) {
      try {
        volume.checkFiles();
      } catch (BackendException failure) {
        Long next = volumes.higherKey(volume.first);
        if (next == null || failure.trouble() != IoFailure.DAMAGED) {
          throw failure;
        }
        lost = new Lost(next - 1, IoFailure.text(failure));
      }
    }
    try {
      if (syncs) {
        end.renew(last);
      }
      discardUnused();
    } catch (IOException e) {
      LOGGER.debug("the files of {} are written or deleted at the next check", directory, e);
    }
    return Optional.ofNullable(lost);
  }

  /// Passes the records from the number `from` on to a visitor, in order.
  public void read(long from, Visitor visitor) {
    synchronized (reading) {
      Long first = volumes.floorKey(from);
      for (Volume volume : volumes.tailMap(first == null ? from : first).values()) {
        if (lastRead != volume) {
          closeLastRead();
          lastRead = volume;
        }
        if (!volume.visit(from, visitor)) {
          return;
        }
      }
    }
  }

  private void closeLastRead() {
    if (lastRead != null && lastRead != written) {
      lastRead.close();
    }
  }

  /// Deletes the volumes whose records all have numbers up to `number`. The last volume always
  /// stays. To be called by one thread at a time.
  public void deleteUpTo(long number) {
    for (Long next = second(); !closed && next != null && next - 1 <= number; next = second()) {
      Volume oldest = volumes.pollFirstEntry().getValue();
      oldest.remove();
      unused.add(oldest.folder);
    }
    try {
      discardUnused();
    } catch (IOException e) {
      throw BackendException.of(directory, e);
    }
  }

  private @Nullable Long second() {
    return volumes.higherKey(volumes.firstKey());
  }

  private void discardUnused() throws IOException {
    for (Path folder : unused) {
      if (!closed) {
        discard(folder);
      }
    }
  }

  /// Deletes a directory if it is [#unused]. The writer may be about to give its name to a volume.
  private void discard(Path folder) throws IOException {
    OpenedDirectory.require(directory);
    if (!unused.contains(folder)) {
      return;
    }
    synchronized (discarding) {
      if (unused.contains(folder) && !isDeleted(folder) && Directories.exists(folder)) {
        Path obsolete = directory.resolve(folder.getFileName() + DELETED);
        Directories.delete(obsolete);
        Directories.rename(folder, obsolete);
        unused.add(obsolete);
        // A power failure must not bring this volume back without a later one.
        Directories.sync(directory);
        discard(obsolete);
      } else if (unused.contains(folder)) {
        Directories.delete(folder);
      }
      unused.remove(folder);
    }
  }

  /// Closes the files. Reads that are running end after their next record, by an exception.
  @Override
  public void close() {
    closed = true;
    volumes.values().forEach(Volume::remove);
    try {
      end.close();
    } catch (IOException e) {
      LOGGER.debug("the end of {} was not synced", directory, e);
    }
  }

  /// The key of a record: its number in 8 bytes, big-endian, and its type.
  private static byte[] key(NumberedRecord record) {
    byte[] type = record.type().getBytes(StandardCharsets.US_ASCII);
    return ByteBuffer.allocate(Long.BYTES + type.length).putLong(record.number()).put(type).array();
  }

  private static NumberedRecord record(byte[] key, byte[] value) {
    int type = key.length - Long.BYTES;
    return new NumberedRecord(
        ByteBuffer.wrap(key).getLong(),
        new String(key, Long.BYTES, type, StandardCharsets.US_ASCII),
        value);
  }

  /// A database. It is opened when it is needed.
  private final class Volume {
    private final long first;
    private final Path folder;
    private @Nullable Backend opened;
    private @Nullable ClosedVolume idle;
    private boolean removed;

    Volume(long first, Path folder) {
      this.first = first;
      this.folder = folder;
    }

    synchronized Backend open() {
      requireOpen();
      if (opened == null) {
        checkFiles();
        release();
        opened = opener.open(folder, volumeBytes);
      }
      return opened;
    }

    /// Holds the files of a full volume, and completes an opening of it that was interrupted.
    synchronized void hold(long records) throws IOException {
      if (ClosedVolume.isKnownToHave(folder, records)) {
        idle = new ClosedVolume(folder);
      } else {
        var _ = open();
        close();
      }
    }

    synchronized void checkFiles() {
      try {
        if (opened != null) {
          opened.checkFiles();
        } else if (idle != null && !idle.check()) {
          release();
          idle = new ClosedVolume(folder);
        }
      } catch (IOException e) {
        throw BackendException.of(folder, e);
      }
    }

    /// Visits the records from a number on. A volume is not closed meanwhile.
    ///
    /// @return false if the visitor has enough
    synchronized boolean visit(long from, Visitor visitor) {
      var goesOn = new boolean[] {true};
      open()
          .scan(
              ByteBuffer.allocate(Long.BYTES).putLong(from).array(),
              (key, value) -> {
                requireOpen();
                goesOn[0] = visitor.visit(record(key, value));
                return goesOn[0];
              });
      return goesOn[0];
    }

    /// Closes the database until the next read.
    synchronized void close() {
      if (opened != null) {
        opened.close();
        opened = null;
        try {
          idle = removed ? null : new ClosedVolume(folder);
        } catch (IOException e) {
          throw BackendException.of(folder, e);
        }
      }
    }

    /// Closes the volume for ever.
    synchronized void remove() {
      removed = true;
      try {
        close();
      } catch (BackendException e) {
        LOGGER.debug("{} was not closed cleanly", folder, e);
      }
      release();
    }

    private void release() {
      try (var _ = idle) {
        idle = null;
      } catch (IOException e) {
        LOGGER.debug("a file of {} was not closed", folder, e);
      }
    }

    private void requireOpen() {
      if (closed || removed) {
        throw new BackendException(folder + " is closed");
      }
    }
  }
}
