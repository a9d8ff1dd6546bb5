package sampo.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Disk space that a member keeps for itself, as a file without content.
///
/// If another program fills the disk, LevelDB still has to finish its compactions, a member has to
/// write its term and its vote, and a start writes some files.
///
/// 1. The native LevelDB takes the space in steps, at the moment in which it finds none, and uses
///    it at once. Space that is given back earlier would be lost to the program that fills the
///    disk.
/// 2. For other files, and for LevelDB in Java, the member calls [#release].
///
/// Thread-safe.
public final class DiskReserve implements AutoCloseable {

  /// The size of the reserve. LevelDB writes up to 16 MiB at a time, and a compaction more.
  public static final long BYTES = 64 << 20;

  /// The space that is given back at a time. LevelDB lengthens a file by 1 MiB at most.
  private static final long STEP = 2 << 20;

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");

  private static final boolean IS_LINUX = System.getProperty("os.name", "").equals("Linux");

  /// The reserves of all members in this process, which share the native library.
  private static final Set<DiskReserve> ALL = ConcurrentHashMap.newKeySet();

  /// Whether LevelDB takes the space by itself.
  @SuppressWarnings("NonFinalStaticField") // set once, when the native library is loaded
  private static volatile boolean servesLevelDb;

  private final Path file;

  private DiskReserve(Path file) {
    this.file = file;
  }

  /// The reserve in a folder. It may be there from an earlier start.
  public static DiskReserve in(Path folder) {
    var reserve = new DiskReserve(folder.resolve("reserve"));
    ALL.add(reserve);
    return reserve;
  }

  /// The bytes that the reserve holds now.
  public long held() {
    try {
      return Directories.exists(file) ? Files.size(file) : 0;
    } catch (IOException released) {
      return 0;
    }
  }

  /// Takes the space from the disk, or what is missing of it. Does nothing where a file system
  /// cannot allocate space.
  public synchronized void hold() {
    try {
      if (IS_LINUX
          && held() < BYTES
          && !AllocatedFiles.create(OpenedDirectory.require(file), BYTES)) {
        release();
      }
    } catch (IOException e) {
      LOGGER.debug("no disk space is reserved", e);
    }
  }

  /// Gives all of the space back to the disk.
  ///
  /// @return whether there was any
  public synchronized boolean release() {
    return release(BYTES);
  }

  private synchronized boolean release(long bytes) {
    long rest = held() - bytes;
    try {
      OpenedDirectory.require(file);
      if (rest <= 0) {
        return Files.deleteIfExists(file);
      }
      try (var open = FileChannel.open(file, StandardOpenOption.WRITE)) {
        open.truncate(rest);
      }
      return true;
    } catch (IOException e) {
      LOGGER.warn("the reserve of disk space cannot be used: {}", e.getMessage());
      return false;
    }
  }

  /// Notes that LevelDB calls [#releaseStep] when it finds no space.
  static void serveLevelDb() {
    servesLevelDb = true;
  }

  /// Whether LevelDB takes the space by itself, so that nobody has to release it before.
  public static boolean servesLevelDb() {
    return servesLevelDb;
  }

  /// The bytes that LevelDB can use although the disk does not show them as free.
  public static long heldForLevelDb() {
    return servesLevelDb ? ALL.stream().mapToLong(DiskReserve::held).sum() : 0;
  }

  /// Releases a small part of the reserve of each member.
  ///
  /// @return whether there was any
  static boolean releaseStep() {
    boolean released = false;
    for (DiskReserve reserve : ALL) {
      released |= reserve.release(STEP);
    }
    return released;
  }

  /// Leaves the file for the next start.
  @Override
  public void close() {
    ALL.remove(this);
  }
}
