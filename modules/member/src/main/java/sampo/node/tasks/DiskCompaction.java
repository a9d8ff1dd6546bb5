package sampo.node.tasks;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.components.MemberComponents;
import sampo.monitoring.metrics.StoreMetrics;
import sampo.service.Maintenance;
import sampo.service.space.Compactor;
import sampo.state.mvcc.Store;
import sampo.state.mvcc.Throttle;
import sampo.storage.Backend;
import sampo.storage.BackendException;
import sampo.util.threads.Threads;
import sampo.util.time.Time;

/// Frees the disk space of deleted revisions in the background, when an operator calls etcd's
/// Defragment, and when a compaction frees at least as much as it copies.
///
/// LevelDB alone frees the space of a row only when it merges all files between the row and its
/// deletion, which may take until the store has several times its size. Here the files stay below
/// about twice the readable data, and what is deleted while a compaction runs. The revisions after
/// the last compaction of revisions are all readable, so they are not copied.
public final class DiskCompaction implements Runnable {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");

  /// Less deleted data than this stays. LevelDB's own log takes about as much.
  private static final long MIN_DELETED_BYTES = 64 << 20;

  /// The part of the time in which a compaction that nobody has asked for may work. LevelDB merges
  /// new files in the rest.
  private static final Throttle GENTLE = Throttle.of(0.5);

  private final Store store;
  private final Backend backend;
  private final LongSupplier onDisk;
  private final long minDeletedBytes;
  private final Maintenance.WorkTimes times;
  private final Time time;
  private final AtomicBoolean underWay = new AtomicBoolean();

  /// The deleted data, in bytes, that the last compaction could not free, for example because a
  /// backup reads them. Each tick lowers it to what the files still show.
  private volatile long left;

  /// The value of [Store#removedBytes] before the last compaction chose its revisions.
  private volatile long removedBefore;

  /// The same for the last compaction that has ended. Before the first one, it counts what earlier
  /// processes have left in the files.
  private volatile long returned;

  /// Whether obsolete files are being deleted, which is no compaction for the metrics.
  private volatile boolean isDeleting;

  /// @param onDisk the size of the files in bytes
  /// @param times receives the duration of each compaction
  DiskCompaction(
      Store store,
      Backend backend,
      LongSupplier onDisk,
      long minDeletedBytes,
      Maintenance.WorkTimes times,
      Time time) {
    this.store = store;
    this.backend = backend;
    this.onDisk = onDisk;
    this.minDeletedBytes = minDeletedBytes;
    this.times = times;
    this.time = time;
  }

  /// Adds the metrics of the compaction too.
  public static DiskCompaction of(MemberComponents parts) {
    var state = parts.state();
    var compaction =
        new DiskCompaction(
            state.store(),
            state.files().backend(),
            parts::bytesOnDisk,
            MIN_DELETED_BYTES,
            parts.instruments().applied(),
            parts.time());
    var metrics = parts.instruments().registry();
    metrics.gauge(
        "etcd_disk_defrag_inflight",
        "1 while the files of the store are being compacted.",
        () -> compaction.isUnderWay() ? 1 : 0);
    metrics.counter(
        "etcd_debugging_mvcc_db_compaction_keys_total",
        "Revisions of keys that compactions have removed.",
        state.store()::removedRevisions);
    return compaction;
  }

  /// The disk of a member, as a limit of its store. To be called once, before any compaction.
  public Compactor.Disk on(MemberComponents parts) {
    long reserve = parts.config().journal().diskReserve();
    returned = store.removedBytes() - Math.max(0, deleted());
    return new Compactor.Disk() {
      @Override
      public long room() {
        return parts.disk().free() - reserve;
      }

      // The journal grows by tens of MiB before it is compacted.
      @Override
      public long margin() {
        return reserve / 8;
      }

      @Override
      public long unreturned() {
        return store.removedBytes() - returned;
      }

      @Override
      public boolean isHeld() {
        return isUnderWay() || isDeleting || backend.hasCursors() || backend.hasObsoleteFiles();
      }

      @Override
      public void giveBack() {
        store.tail().dropPins();
        if (unreturned() > 0 && !isHeld()) {
          start(() -> store.defragment(Math.max(1, store.view().compactRevision()), Throttle.FULL));
        }
      }
    };
  }

  /// Compacts all files, unless a compaction is already running. Returns at once.
  @Override
  public void run() {
    start(() -> store.defragment(store.view().revision(), Throttle.FULL));
  }

  /// Compacts the files up to the last compaction of revisions, if that frees at least as much as
  /// it copies. Must be called regularly.
  public void tick() {
    if (isUnderWay() || isDeleting) {
      return;
    }
    long deleted = deleted();
    left = Math.min(left, notFreed(deleted));
    long last = store.view().compactRevision();
    if (deleted - left > minDeletedBytes && deleted - left >= store.fileBytes(0, last) - deleted) {
      start(() -> store.defragment(store.view().compactRevision(), GENTLE));
    } else if (backend.hasObsoleteFiles()) {
      isDeleting = true;
      Threads.named("space-return").newThread(this::deleteObsoleteFiles).start();
    }
  }

  /// LevelDB would keep the files of a reader that has ended until its next compaction.
  private void deleteObsoleteFiles() {
    try {
      backend.deleteObsoleteFiles();
    } catch (BackendException closed) {
      LOGGER.debug("obsolete files stay: {}", closed.getMessage());
    } finally {
      isDeleting = false;
    }
  }

  /// The part of the deleted bytes that was deleted before the last compaction.
  private long notFreed(long deleted) {
    return Math.max(0, deleted - (store.removedBytes() - removedBefore));
  }

  boolean isUnderWay() {
    return underWay.get();
  }

  private long deleted() {
    return onDisk.getAsLong() - store.view().liveBytes();
  }

  private void start(Runnable compaction) {
    if (underWay.compareAndSet(false, true)) {
      Threads.named("space-return").newThread(() -> giveBack(compaction)).start();
    }
  }

  private void giveBack(Runnable compaction) {
    long begun = time.nanoTime();
    removedBefore = store.removedBytes();
    try {
      compaction.run();
      left = notFreed(deleted());
      returned = removedBefore;
    } catch (BackendException closed) {
      LOGGER.info("disk space was not all given back: {}", closed.getMessage());
    } finally {
      times.worked(StoreMetrics.Work.DEFRAGMENTATION, time.nanoTime() - begun);
      underWay.set(false);
    }
  }
}
