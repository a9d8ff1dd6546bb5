package sampo.storage;

import java.io.File;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.StampedLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.fusesource.leveldbjni.internal.JniDB;
import org.iq80.leveldb.DB;
import org.iq80.leveldb.DBException;
import org.iq80.leveldb.DBIterator;
import org.iq80.leveldb.Options;
import org.iq80.leveldb.Range;
import org.iq80.leveldb.ReadOptions;
import org.iq80.leveldb.WriteBatch;
import org.iq80.leveldb.WriteOptions;
import org.jspecify.annotations.Nullable;

/// A LevelDB database as a [Backend], with either implementation of LevelDB.
///
/// The lock only protects against closing: a call into a closed native database would crash the
/// process.
///
/// Only opening a database begins new [MetadataFiles], so it is reopened when they are large:
///
/// 1. It has no cursor and no requested compaction. Otherwise a later write retries.
/// 2. Writes wait, and the rows of the log become a table. So no row depends on the recovery of a
///    log, which skips what is corrupt.
/// 3. New reads wait. Unless the running ones end soon, a later write retries.
/// 4. The database is closed and opened. A crash here is like one during a startup.
final class LevelDb implements Backend {

  private static final ReadOptions SCAN = new ReadOptions().fillCache(false).verifyChecksums(true);

  /// The maximum number of attempts to read a row. An attempt only fails if a compaction deletes a
  /// file at that very moment, so after this many failures the file is really missing.
  private static final int MAX_ATTEMPTS = 10;

  /// On macOS a sync of the native library leaves the data in the cache of the drive. That of Java
  /// empties the cache.
  private static final boolean IS_MAC = System.getProperty("os.name", "").startsWith("Mac");

  /// The bytes that are written between two checks of the [MetadataFiles].
  private static final long CHECK_BYTES = 16 << 20;

  /// How long a reopening waits for running reads.
  private static final long DRAIN_MILLIS = 50;

  /// Opens or creates a database with one of the implementations.
  interface Factory {
    DB open(File directory, Options options) throws IOException;
  }

  /// Compacts the rows between two keys. The two implementations of LevelDB do it in different
  /// ways.
  interface Compactor {
    void compact(DB db, byte[] from, byte[] to);
  }

  private final Path directory;
  private final DbHandle.Opener opener;
  private final Compactor compactor;
  private final UnsyncedLogs logs;
  private final WriteStalls stalls = new WriteStalls();
  private final StampedLock closing = new StampedLock();
  private final Set<DbCursor> cursors = ConcurrentHashMap.newKeySet();
  private volatile Consumer<BackendException> failures = _ -> {};
  private boolean closed;
  private volatile DbHandle handle;

  /// Held during a write and during a reopening.
  private final Object writing = new Object();

  /// Held while new calls must wait. Those would overtake a thread that waits for [#closing].
  private final ReentrantLock draining = new ReentrantLock();

  private final AtomicInteger runningCompactions = new AtomicInteger();
  private final AtomicLong endedCompactions = new AtomicLong();

  /// Set when a compaction ends, and again when a reader ends that began before that.
  private final AtomicBoolean hasObsoleteFiles = new AtomicBoolean();

  /// The value of [#writtenBytes] at the last check of the [MetadataFiles].
  private long checkedBytes;

  /// The failure of a write. The log may then end with a part of a record, or lack bytes that a
  /// later sync does not write again, so no write may follow.
  private @Nullable BackendException writeFailure;

  /// Whether the last write was not synced.
  private boolean hasUnsynced;

  /// The size of all writes since the database was opened. In a volume of a [RecordLog], which has
  /// one log, that is about the length of the log.
  private long writtenBytes;

  private LevelDb(Path directory, DbHandle handle, Compactor compactor, DbHandle.Opener opener) {
    this.directory = directory;
    this.handle = handle;
    this.opener = opener;
    this.compactor = compactor;
    this.logs = new UnsyncedLogs(directory);
  }

  static LevelDb open(Factory factory, Path directory, Options options, Compactor compactor) {
    return open(factory, directory, options, compactor, MetadataFiles.GROWTH_BYTES);
  }

  /// @param growthBytes as [MetadataFiles#GROWTH_BYTES]
  static LevelDb open(
      Factory factory, Path directory, Options options, Compactor compactor, long growthBytes) {
    try {
      Directories.create(directory);
      DbHandle.Opener opener = () -> DbHandle.open(factory, directory, options, growthBytes);
      return new LevelDb(directory, opener.open(), compactor, opener);
    } catch (IOException | RuntimeException e) {
      throw BackendException.of(directory, e);
    }
  }

  private void reopenIfDue() {
    synchronized (writing) {
      checkedBytes = writtenBytes;
      boolean isFree = cursors.isEmpty() && runningCompactions.get() == 0;
      if (writeFailure != null || !isFree || !handle.metadata().needReopening()) {
        return;
      }
      stalls.begin();
      try {
        deleteObsoleteFiles();
        reopen();
      } catch (BackendException e) {
        writeFailure = e;
        throw e;
      } finally {
        stalls.end();
      }
    }
  }

  private void reopen() {
    long stamp = 0;
    draining.lock();
    try {
      stamp = closing.tryWriteLock(DRAIN_MILLIS, TimeUnit.MILLISECONDS);
      if (stamp != 0 && !closed && cursors.isEmpty()) {
        handle.requireLog();
        handle.checkCompactions();
        handle.files().check();
        closed = true;
        handle.close();
        handle.checkManifest();
        handle = opener.open();
        closed = false;
      }
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    } catch (IOException | RuntimeException e) {
      throw failed(e);
    } finally {
      if (stamp != 0) {
        closing.unlockWrite(stamp);
      }
      draining.unlock();
    }
  }

  @SuppressWarnings("LockNotBeforeTry") // it only waits for the holder
  private long enter() {
    if (draining.isLocked()) {
      draining.lock();
      draining.unlock();
    }
    long stamp = closing.readLock();
    if (closed) {
      closing.unlockRead(stamp);
      throw new BackendException(directory + " is closed");
    }
    return stamp;
  }

  /// Makes a call during which the database is not closed.
  private <T extends @Nullable Object> T whileOpen(Supplier<T> call) {
    long stamp = enter();
    try {
      return call.get();
    } finally {
      closing.unlockRead(stamp);
    }
  }

  @Override
  public void onFailure(Consumer<BackendException> listener) {
    failures = listener;
  }

  @Override
  public void onStall(Duration after, Consumer<Boolean> listener) {
    stalls.report(after, listener);
  }

  @Override
  public BackendException damaged(String what) {
    return reported(new BackendException(directory + " is damaged: " + what, IoFailure.DAMAGED));
  }

  private BackendException failed(Exception e) {
    return reported(BackendException.of(directory, e));
  }

  private BackendException reported(BackendException failure) {
    failures.accept(failure);
    return failure;
  }

  /// The value that was written to a row.
  private byte[] checked(byte[] key, byte[] stored) {
    byte[] value = RowChecksum.open(key, stored);
    if (value == null) {
      throw damaged("the row " + HexFormat.of().formatHex(key) + " is not what was written");
    }
    return value;
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    byte[] stored = whileOpen(() -> fromCurrentFiles(() -> handle.db().get(key)));
    return stored == null ? null : checked(key, stored);
  }

  /// Reads from the tables, and tries again if the file of one is missing. The Java implementation
  /// does not lock the files in which it looks for a key, so a compaction may delete a file before
  /// it is opened. The rows are then in a newer file. Iterators do not have this problem.
  private <T extends @Nullable Object> T fromCurrentFiles(Supplier<T> read) {
    for (int attempt = 1; ; attempt++) {
      try {
        return read.get();
      } catch (RuntimeException e) {
        if (!(e.getCause() instanceof FileNotFoundException) || attempt == MAX_ATTEMPTS) {
          throw failed(e);
        }
      }
    }
  }

  @Override
  public void write(Rows rows, boolean sync) {
    synchronized (writing) {
      if (writtenBytes - checkedBytes >= CHECK_BYTES) {
        reopenIfDue();
      }
      writeRows(rows, sync);
    }
  }

  private void writeRows(Rows rows, boolean sync) {
    if (writeFailure != null) {
      throw writeFailure;
    }
    long stamp = enter();
    try (WriteBatch batch = handle.db().createWriteBatch()) {
      var sink = new RowChecksum.SealingSink(batch);
      rows.into(sink);
      write(batch, sink.bytes(), sync);
    } catch (IOException | DBException e) {
      throw failed(e);
    } finally {
      closing.unlockRead(stamp);
    }
  }

  private void write(WriteBatch batch, long bytes, boolean sync) {
    DB db = handle.db();
    writtenBytes += bytes;
    var options = new WriteOptions().sync(sync);
    stalls.begin();
    try {
      handle.checkManifest();
      handle.requireLog();
      if (bytes < PrefilledPages.UNIT_BYTES) {
        db.write(batch, options);
      } else {
        PrefilledPages.during(sync ? writtenBytes : Long.MAX_VALUE, () -> db.write(batch, options));
      }
      if (sync && (hasUnsynced || (IS_MAC && db instanceof JniDB))) {
        // LevelDB in Java ignores a write without changes.
        logs.sync(bytes > 0);
      }
      handle.files().noteWritten(bytes);
      hasUnsynced = !sync;
    } catch (IOException | RuntimeException e) {
      writeFailure = failed(e);
      throw writeFailure;
    } finally {
      stalls.end();
    }
  }

  @Override
  public void checkFiles() {
    boolean hasLog;
    long stamp = enter();
    try {
      handle.files().check();
      hasLog = handle.files().hasLog();
    } catch (CorruptFile | OpenedDirectory.Replaced lost) {
      throw failed(lost);
    } catch (IOException unknown) {
      throw BackendException.of(directory, unknown);
    } finally {
      closing.unlockRead(stamp);
    }
    if (!hasLog) {
      // Each write begins by saving the rows of a lost log.
      write(_ -> {}, true);
    }
  }

  @Override
  public void scan(byte[] from, Visitor visitor) {
    long stamp = enter();
    long compactions = endedCompactions.get();
    try (DBIterator rows = iterator()) {
      seek(rows, from);
      var _ = visit(rows, visitor);
    } catch (IOException e) {
      throw failed(e);
    } finally {
      hasObsoleteFiles.compareAndSet(false, compactions != endedCompactions.get());
      closing.unlockRead(stamp);
    }
  }

  /// LevelDB in Java opens tables for an iterator.
  private DBIterator iterator() {
    try {
      return handle.db().iterator(SCAN);
    } catch (RuntimeException e) {
      throw failed(e);
    }
  }

  /// LevelDB raises exceptions of several kinds when it finds damage.
  private void seek(DBIterator rows, byte[] key) {
    try {
      rows.seek(key);
    } catch (RuntimeException e) {
      throw failed(e);
    }
  }

  /// The next row; null if there is none.
  private Map.@Nullable Entry<byte[], byte[]> next(DBIterator rows) {
    try {
      return rows.hasNext() ? rows.next() : null;
    } catch (RuntimeException e) {
      throw failed(e);
    }
  }

  /// Visits the next rows. Returns false if there are no more.
  private boolean visit(DBIterator rows, Visitor visitor) {
    for (var row = next(rows); row != null; row = next(rows)) {
      if (!visitor.visit(row.getKey(), checked(row.getKey(), row.getValue()))) {
        return true;
      }
    }
    return false;
  }

  @Override
  public Cursor cursor() {
    return whileOpen(DbCursor::new);
  }

  @Override
  public void compact(byte[] from, byte[] to) {
    long stamp = enter();
    runningCompactions.incrementAndGet();
    try {
      OpenedDirectory.require(directory);
      compactor.compact(handle.db(), from, to);
    } catch (IOException | RuntimeException e) {
      throw failed(e);
    } finally {
      runningCompactions.decrementAndGet();
      endedCompactions.incrementAndGet();
      // Even the read of one row keeps files, if it runs as they are replaced.
      hasObsoleteFiles.set(true);
      closing.unlockRead(stamp);
    }
    reopenIfDue();
  }

  @Override
  public boolean hasCursors() {
    return !cursors.isEmpty();
  }

  @Override
  public boolean hasObsoleteFiles() {
    return hasObsoleteFiles.get();
  }

  @Override
  public void deleteObsoleteFiles() {
    hasObsoleteFiles.set(false);
    long stamp = enter();
    try {
      OpenedDirectory.require(directory);
      handle.flush();
    } catch (IOException | RuntimeException e) {
      throw failed(e);
    } finally {
      closing.unlockRead(stamp);
    }
  }

  @Override
  public long fileBytes(byte[] from, byte[] to) {
    var range = new Range(from, to);
    return whileOpen(() -> fromCurrentFiles(() -> handle.db().getApproximateSizes(range)[0]));
  }

  /// An iterator of LevelDB, which shows the rows as they were when it was created.
  private final class DbCursor implements Cursor {
    private final long compactions = endedCompactions.get();
    private final DBIterator rows = iterator();

    DbCursor() {
      cursors.add(this);
    }

    @Override
    public void seek(byte[] key) {
      long stamp = enter();
      try {
        LevelDb.this.seek(rows, key);
      } finally {
        closing.unlockRead(stamp);
      }
    }

    @Override
    public boolean visit(Visitor visitor) {
      return whileOpen(() -> LevelDb.this.visit(rows, visitor));
    }

    @Override
    public void close() {
      long stamp = closing.readLock();
      try {
        release();
      } finally {
        closing.unlockRead(stamp);
      }
    }

    /// Closes the iterator, if it is still open. This must happen before the database is closed, or
    /// the native library crashes the process.
    void release() {
      if (cursors.remove(this)) {
        try {
          rows.close();
          hasObsoleteFiles.compareAndSet(false, compactions != endedCompactions.get());
        } catch (IOException e) {
          throw failed(e);
        }
      }
    }
  }

  @Override
  public void close() {
    long stamp = closing.writeLock();
    try {
      if (!closed) {
        closed = true;
        cursors.forEach(DbCursor::release);
        handle.close();
      }
    } catch (IOException | RuntimeException e) {
      throw failed(e);
    } finally {
      closing.unlockWrite(stamp);
    }
  }
}
