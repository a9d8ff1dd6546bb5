package sampo.storage;

import com.google.protobuf.MessageLite;
import java.io.File;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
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
final class LevelDb implements Backend {

  private static final ReadOptions SCAN = new ReadOptions().fillCache(false).verifyChecksums(true);

  /// The maximum number of attempts to read a row. An attempt only fails if a compaction deletes a
  /// file at that very moment, so after this many failures the file is really missing.
  private static final int MAX_ATTEMPTS = 10;

  /// On macOS a sync of the native library leaves the data in the cache of the drive. That of Java
  /// empties the cache.
  private static final boolean IS_MAC = System.getProperty("os.name", "").startsWith("Mac");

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
  private final DB db;
  private final Compactor compactor;
  private final UnsyncedLogs logs;
  private final @Nullable ManifestGuard guard;
  private final WriteStalls stalls = new WriteStalls();
  private final StampedLock closing = new StampedLock();
  private final Set<DbCursor> cursors = ConcurrentHashMap.newKeySet();
  private volatile Consumer<BackendException> failures = _ -> {};
  private boolean closed;

  /// The failure of a write. The log may then end with a part of a record, or lack bytes that a
  /// later sync does not write again, so no write may follow.
  private @Nullable BackendException writeFailure;

  /// Whether the last write was not synced.
  private boolean hasUnsynced;

  /// The size of all writes since the database was opened. In a volume of a [RecordLog], which has
  /// one log, that is about the length of the log.
  private long writtenBytes;

  LevelDb(Path directory, DB db, Compactor compactor) {
    this(directory, db, compactor, null);
  }

  private LevelDb(Path directory, DB db, Compactor compactor, @Nullable ManifestGuard guard) {
    this.guard = guard;
    this.directory = directory;
    this.db = db;
    this.compactor = compactor;
    this.logs = new UnsyncedLogs(directory);
  }

  static LevelDb open(Factory factory, Path directory, Options options, Compactor compactor) {
    if (Files.exists(directory) && !Files.isDirectory(directory)) {
      throw new BackendException(directory + " is not a directory");
    }
    try {
      Directories.create(directory);
      Preflight.requireReadableLogs(directory);
      DB db = factory.open(directory.toFile(), options);
      try {
        // LevelDB has created a new log, and does not sync its entry.
        Directories.sync(directory);
        var guard = db instanceof JniDB ? ManifestGuard.of(directory) : null;
        return new LevelDb(directory, db, compactor, guard);
      } catch (IOException e) {
        db.close();
        throw e;
      }
    } catch (IOException | RuntimeException e) {
      throw BackendException.of(directory, e);
    }
  }

  private long enter() {
    long stamp = closing.readLock();
    if (closed) {
      closing.unlockRead(stamp);
      throw new BackendException(directory + " is closed");
    }
    return stamp;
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
    byte[] stored;
    long stamp = enter();
    try {
      stored = fromCurrentFiles(() -> db.get(key));
    } catch (RuntimeException e) {
      throw failed(e);
    } finally {
      closing.unlockRead(stamp);
    }
    return stored == null ? null : checked(key, stored);
  }

  /// Reads from the tables, and tries again if the file of one is missing. The Java implementation
  /// does not lock the files in which it looks for a key, so a compaction may delete a file before
  /// it is opened. The rows are then in a newer file. Iterators do not have this problem.
  private static <T extends @Nullable Object> T fromCurrentFiles(Supplier<T> read) {
    for (int attempt = 1; ; attempt++) {
      try {
        return read.get();
      } catch (RuntimeException e) {
        if (!(e.getCause() instanceof FileNotFoundException) || attempt == MAX_ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  @Override
  public void write(Rows rows, boolean sync) {
    if (writeFailure != null) {
      throw writeFailure;
    }
    long stamp = enter();
    try (WriteBatch batch = db.createWriteBatch()) {
      var sink = new BatchSink(batch);
      rows.into(sink);
      write(batch, sink.bytes, sync);
    } catch (IOException | DBException e) {
      throw failed(e);
    } finally {
      closing.unlockRead(stamp);
    }
  }

  private void write(WriteBatch batch, long bytes, boolean sync) {
    writtenBytes += bytes;
    var options = new WriteOptions().sync(sync);
    stalls.begin();
    try {
      if (guard != null) {
        guard.check();
      }
      if (bytes < PrefilledPages.UNIT_BYTES) {
        db.write(batch, options);
      } else {
        PrefilledPages.during(sync ? writtenBytes : Long.MAX_VALUE, () -> db.write(batch, options));
      }
      if (sync && (hasUnsynced || (IS_MAC && db instanceof JniDB))) {
        // LevelDB in Java ignores a write without changes.
        logs.sync(bytes > 0);
      }
      hasUnsynced = !sync;
    } catch (IOException | RuntimeException e) {
      writeFailure = failed(e);
      throw writeFailure;
    } finally {
      stalls.end();
    }
  }

  private static final class BatchSink implements Sink {
    private final WriteBatch batch;

    /// The size of the keys and values so far.
    private long bytes;

    BatchSink(WriteBatch batch) {
      this.batch = batch;
    }

    @Override
    public void put(byte[] key, byte[] value) {
      putSealed(key, RowChecksum.seal(key, value));
    }

    @Override
    public void put(byte[] key, MessageLite value) {
      putSealed(key, RowChecksum.seal(key, value));
    }

    private void putSealed(byte[] key, byte[] sealed) {
      batch.put(key, sealed);
      bytes += key.length + sealed.length;
    }

    @Override
    public void delete(byte[] key) {
      batch.delete(key);
      bytes += key.length;
    }
  }

  @Override
  public void scan(byte[] from, Visitor visitor) {
    long stamp = enter();
    try (DBIterator rows = iterator()) {
      seek(rows, from);
      boolean unused = visit(rows, visitor);
    } catch (IOException e) {
      throw failed(e);
    } finally {
      closing.unlockRead(stamp);
    }
  }

  /// LevelDB in Java opens tables for an iterator.
  private DBIterator iterator() {
    try {
      return db.iterator(SCAN);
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
    long stamp = enter();
    try {
      var cursor = new DbCursor(iterator());
      cursors.add(cursor);
      return cursor;
    } finally {
      closing.unlockRead(stamp);
    }
  }

  @Override
  public void compact(byte[] from, byte[] to) {
    long stamp = enter();
    try {
      compactor.compact(db, from, to);
    } catch (RuntimeException e) {
      throw failed(e);
    } finally {
      closing.unlockRead(stamp);
    }
  }

  @Override
  public long fileBytes(byte[] from, byte[] to) {
    long stamp = enter();
    try {
      return fromCurrentFiles(() -> db.getApproximateSizes(new Range(from, to))[0]);
    } catch (RuntimeException e) {
      throw failed(e);
    } finally {
      closing.unlockRead(stamp);
    }
  }

  /// An iterator of LevelDB, which shows the rows as they were when it was created.
  private final class DbCursor implements Cursor {
    private final DBIterator rows;

    DbCursor(DBIterator rows) {
      this.rows = rows;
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
      long stamp = enter();
      try {
        return LevelDb.this.visit(rows, visitor);
      } finally {
        closing.unlockRead(stamp);
      }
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
        try (guard) {
          db.close();
        }
      }
    } catch (IOException e) {
      throw failed(e);
    } finally {
      closing.unlockWrite(stamp);
    }
  }
}
