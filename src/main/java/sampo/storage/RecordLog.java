package sampo.storage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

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
/// One thread at a time may append. All other methods are thread-safe. Every method raises
/// [BackendException] if the disk or the files fail.
public final class RecordLog implements AutoCloseable {

  /// The suffix of a volume that is being deleted.
  private static final String DELETED = ".deleted";

  /// The file that LevelDB creates first and never deletes. Without it LevelDB would take all other
  /// files for garbage, delete them, and begin anew.
  private static final String ROOT = "CURRENT";

  /// A record.
  ///
  /// @param type the type of the value, in ASCII
  public record NumberedRecord(long number, String type, byte[] value) {}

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

  /// The volumes by the numbers of their first records; never empty.
  private final ConcurrentNavigableMap<Long, Volume> volumes = new ConcurrentSkipListMap<>();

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

  private RecordLog(Path directory, Opener opener, long volumeBytes, boolean syncs)
      throws IOException {
    this.directory = directory;
    this.syncs = syncs;
    this.opener = opener;
    this.volumeBytes = volumeBytes;
    for (Path folder : folders(directory)) {
      if (isDeleted(folder)) {
        delete(folder);
      }
    }
    for (Path folder : volumes(directory)) {
      var volume = new Volume(folder);
      volumes.put(volume.first, volume);
    }
    if (volumes.isEmpty()) {
      this.written = create(1);
    } else {
      this.written = volumes.lastEntry().getValue();
      this.writtenBytes = sizeOf(written.folder);
      // The process that has created this volume may have ended before it has synced the entry.
      Directories.sync(directory);
    }
    this.rows = written.open();
    try {
      this.last = findLast();
    } catch (RuntimeException damaged) {
      close();
      throw damaged;
    }
  }

  /// The last number in the last volume, by a binary search, because the numbers have no gap.
  private long findLast() {
    long found = written.first - 1;
    long step = 1;
    while (has(found + step)) {
      found += step;
      step *= 2;
    }
    for (; step > 0; step /= 2) {
      found += has(found + step) ? step : 0;
    }
    return found;
  }

  private boolean has(long number) {
    var found = new long[1];
    written.visit(
        number,
        record -> {
          found[0] = record.number();
          return false;
        });
    if (found[0] > number) {
      throw new BackendException(
          "record " + number + " is missing in " + written.folder, IoFailure.DAMAGED);
    }
    return found[0] == number;
  }

  /// Opens the log in `directory`, or creates it.
  ///
  /// @param volumeBytes the size at which a new volume is begun
  /// @param syncs whether records are on the disk when [#append] returns
  /// @throws BackendException if the files are in use by another process, damaged, or not of a log
  public static RecordLog open(Path directory, Opener opener, long volumeBytes, boolean syncs) {
    try {
      Directories.create(directory);
      if (Files.exists(directory.resolve(ROOT))) {
        throw new BackendException(
            directory + " has the layout of an earlier build of Sampo, which was not released");
      }
      return new RecordLog(directory, opener, volumeBytes, syncs);
    } catch (IOException | UncheckedIOException e) {
      throw BackendException.of(directory, e);
    }
  }

  /// The folders of the volumes in `directory`, in the order of their records.
  public static List<Path> volumes(Path directory) throws IOException {
    return folders(directory).stream()
        .filter(folder -> !isDeleted(folder))
        .sorted(Comparator.comparing(folder -> inAsciiDigits(folder.getFileName().toString())))
        .toList();
  }

  /// The name of an older volume may have the digits of a locale such as ar_EG.
  static String inAsciiDigits(String name) {
    return name.chars()
        .map(one -> Character.isDigit(one) ? '0' + Character.digit(one, 10) : one)
        .mapToObj(Character::toString)
        .collect(Collectors.joining());
  }

  private static boolean isDeleted(Path folder) {
    return folder.toString().endsWith(DELETED);
  }

  /// Whether LevelDB would begin a volume anew although it had records. A volume whose creation was
  /// interrupted had none.
  public static boolean hasLostRoot(Path volume) throws IOException {
    if (!Files.notExists(volume.resolve(ROOT)) || Files.notExists(volume)) {
      return false;
    }
    try (Stream<Path> files = Files.list(volume)) {
      return files
          .map(Path::toString)
          .anyMatch(file -> file.endsWith(".log") || file.endsWith(".sst"));
    }
  }

  private static List<Path> folders(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(Files::isDirectory).toList();
    }
  }

  private static long sizeOf(Path folder) throws IOException {
    long bytes = 0;
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.toList()) {
        bytes += Files.size(file);
      }
    }
    return bytes;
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
    if (writtenBytes >= volumeBytes) {
      beginVolume();
    }
    rows.write(sink -> records.forEach(record -> sink.put(key(record), record.value())), syncs);
    records.forEach(record -> writtenBytes += record.value().length);
    last = records.getLast().number();
  }

  private void beginVolume() {
    Volume full = written;
    try {
      written = create(last + 1);
      rows = written.open();
    } catch (IOException e) {
      throw BackendException.of(directory, e);
    }
    writtenBytes = 0;
    full.close();
  }

  /// Creates a volume, and makes its files durable before anything is written to them.
  private Volume create(long first) throws IOException {
    var volume = new Volume(directory.resolve(String.format(Locale.ROOT, "%019d", first)));
    var _ = volume.open();
    volumes.put(first, volume);
    return volume;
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
    for (Long next = second(); next != null && next - 1 <= number; next = second()) {
      if (closed) {
        return;
      }
      Volume oldest = volumes.pollFirstEntry().getValue();
      oldest.remove();
      try {
        Path obsolete = directory.resolve(oldest.folder.getFileName() + DELETED);
        Files.move(oldest.folder, obsolete);
        // A power failure must not bring this volume back without a later one.
        Directories.sync(directory);
        delete(obsolete);
      } catch (IOException e) {
        throw BackendException.of(directory, e);
      }
    }
  }

  private @Nullable Long second() {
    return volumes.higherKey(volumes.firstKey());
  }

  private static void delete(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.toList()) {
        Files.delete(file);
      }
    }
    Files.delete(folder);
  }

  /// Closes the files. Reads that are running end after their next record, by an exception.
  @Override
  public void close() {
    closed = true;
    volumes.values().forEach(Volume::close);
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
    private boolean removed;

    Volume(Path folder) {
      this.folder = folder;
      try {
        this.first = Long.parseLong(folder.getFileName().toString());
      } catch (NumberFormatException e) {
        throw new BackendException(folder + " is not a part of a log", IoFailure.DAMAGED);
      }
    }

    synchronized Backend open() {
      requireOpen();
      if (opened == null) {
        requireRoot();
        opened = opener.open(folder, volumeBytes);
      }
      return opened;
    }

    private void requireRoot() {
      try {
        if (hasLostRoot(folder)) {
          throw new BackendException(
              folder + " is damaged: its file " + ROOT + " is missing", IoFailure.DAMAGED);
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

    synchronized void close() {
      if (opened != null) {
        opened.close();
        opened = null;
      }
    }

    /// Closes the volume for ever.
    synchronized void remove() {
      removed = true;
      close();
    }

    private void requireOpen() {
      if (closed || removed) {
        throw new BackendException(folder + " is closed");
      }
    }
  }
}
