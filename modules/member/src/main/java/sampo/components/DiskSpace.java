package sampo.components;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.config.InvalidSettings;
import sampo.config.Settings;
import sampo.raft.journal.DiskGuard;
import sampo.raft.journal.JournalSettings;
import sampo.storage.DiskReserve;
import sampo.util.threads.Worker;
import sampo.util.time.Time;

/// Watches the disk of the data folder, which other programs may fill.
///
/// 1. Below `sampo.journal.disk-reserve` the member refuses requests that may grow the store, and
///    says so in the log. The [DiskReserve] counts as free.
/// 2. On a full disk, the native LevelDB uses the reserve. For a start, and for LevelDB in Java, it
///    is released below `sampo.journal.disk-floor`. With that space the member goes on to vote and
///    to serve reads. The journal writes nothing while even this space is gone, which counts as a
///    stall of the disk.
/// 3. Once there is space again, the reserve is taken again, and everything goes on by itself.
public final class DiskSpace implements AutoCloseable {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");
  private static final Duration INTERVAL = Duration.ofMillis(500);

  /// The time between two looks at a disk with [#PLENTY_BYTES] more than the member needs. Writes
  /// do not depend on it, because each one asks its [DiskGuard].
  private static final Duration LONG_INTERVAL = Duration.ofSeconds(5);

  private static final long PLENTY_BYTES = 4L << 30;

  /// A smaller reserve, and a journal that fits into it.
  private static final String FOR_SMALL_DISKS =
      "-Dsampo.journal.disk-reserve=96MiB -Dsampo.journal.keep-bytes=8MiB"
          + " -Dsampo.raft.store-sync-bytes=8MiB";

  private final Path folder;
  private final FileStore disk;
  private final JournalSettings settings;
  private final boolean keepsReserve;
  private final DiskReserve reserve;
  private final Time time;
  private final Worker watcher;
  private boolean wasLow;
  private boolean hasPlenty;

  private DiskSpace(
      Path folder, FileStore disk, JournalSettings settings, boolean keepsReserve, Time time) {
    this.folder = folder;
    this.disk = disk;
    this.settings = settings;
    this.keepsReserve = keepsReserve;
    this.reserve = DiskReserve.in(folder);
    this.time = time;
    this.watcher = Worker.start("disk-space", time);
  }

  /// Makes sure that a member has the space for its start.
  ///
  /// @throws InvalidSettings if the disk is full
  public static DiskSpace open(NodeConfig config, Time time) {
    Path folder = config.memberDir();
    var settings = config.journal();
    boolean keepsReserve =
        config.settings().initialClusterState() != Settings.ClusterState.TRANSIENT;
    try {
      var space = new DiskSpace(folder, Files.getFileStore(folder), settings, keepsReserve, time);
      if (space.usable() < settings.diskFloor()) {
        var _ = space.reserve.release();
      }
      space.look();
      if (space.usable() < settings.diskFloor()) {
        space.close();
        throw new InvalidSettings(
            "the disk of %s is full: %d MiB are free, and a member needs %d MiB to start. Free some"
                    .formatted(folder, space.usable() >> 20, settings.diskFloor() >> 20)
                + " space and start it again");
      }
      space.reportIfTooSmall();
      return space;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// On such a disk, freeing space does not help. The reserve does not shrink automatically: with
  /// the usual sizes, the journal alone would then fill the disk, and no deletion could be written.
  private void reportIfTooSmall() throws IOException {
    long size = disk.getTotalSpace();
    if (size < settings.diskReserve() + settings.diskFloor()) {
      LOGGER.error(
          "the disk of {} is too small for writes: it has {} MiB in all, and a member keeps {} MiB"
              + " free (sampo.journal.disk-reserve). Use a disk of at least 1 GiB, or for a small"
              + " store on at least 200 MiB: SAMPO_JAVA_OPTS=\"{}\"",
          folder,
          size >> 20,
          settings.diskReserve() >> 20,
          FOR_SMALL_DISKS);
    }
  }

  /// Starts the thread that looks at the disk.
  public void watch() {
    watcher.every("the check of the disk", () -> hasPlenty ? LONG_INTERVAL : INTERVAL, this::look);
  }

  /// Decides whether a request may grow the store.
  DiskGuard guard() {
    return new DiskGuard(settings.diskReserve(), this::free, time::nanoTime);
  }

  private long usable() {
    try {
      return disk.getUsableSpace();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The free bytes, with those of the [DiskReserve].
  public long free() {
    return usable() + reserve.held();
  }

  /// Whether requests that may grow the store are rejected.
  public boolean isFull() {
    return free() < settings.diskReserve();
  }

  private void look() {
    long usable = usable();
    if (usable < settings.diskFloor() && !DiskReserve.servesLevelDb()) {
      var _ = reserve.release();
    } else if (keepsReserve && usable >= 2 * DiskReserve.BYTES + settings.diskFloor()) {
      reserve.hold();
    }
    long free = free();
    boolean isLow = free < settings.diskReserve();
    if (isLow && !wasLow) {
      LOGGER.warn(
          "the disk of {} is almost full: {} MiB are free. Writes that add data are refused"
              + " (NOSPACE) until {} MiB are free",
          folder,
          free >> 20,
          settings.diskReserve() >> 20);
    } else if (wasLow && !isLow) {
      LOGGER.info("the disk of {} has space again: {} MiB are free", folder, free >> 20);
    }
    wasLow = isLow;
    hasPlenty = free - settings.diskReserve() > PLENTY_BYTES;
  }

  @Override
  public void close() {
    watcher.close();
    reserve.close();
  }
}
