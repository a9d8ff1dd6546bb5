package sampo.storage;

import java.io.File;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.SyncFailedException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.Date;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.stream.Collectors;
import org.iq80.leveldb.Options;
import org.iq80.leveldb.Snapshot;
import org.iq80.leveldb.WriteOptions;
import org.iq80.leveldb.impl.DbImpl;
import org.iq80.leveldb.impl.FileMetaData;
import org.iq80.leveldb.impl.InternalUserComparator;
import org.iq80.leveldb.impl.LogWriter;
import org.iq80.leveldb.impl.MemTable;
import org.iq80.leveldb.impl.VersionEdit;
import org.iq80.leveldb.impl.VersionSet;
import org.iq80.leveldb.impl.WriteBatchImpl;
import org.iq80.leveldb.util.Slice;
import org.jspecify.annotations.Nullable;

/// A database of LevelDB in Java, with [GuardedVersions] and [OpenTables] in place of the library's
/// own components. It also differs from the library in this:
///
/// - An opening deletes no file, and fails if it has lost rows.
/// - A write that the disk has taken only in part fails.
/// - A failed compaction ends all compactions, and fails the calls that wait for one. The library
///   would retry for ever.
/// - The compaction of a range is not skipped if another compaction is running.
final class GuardedDb extends DbImpl {

  private static final Field LOG = field("log");
  private static final Field VERSIONS = field("versions");
  private static final Field FLUSHED = field("immutableMemTable");
  private static final Field FAILURE = field("backgroundException");

  private final Lock lock = (Lock) PortFields.get(field("mutex"), this);
  private final AtomicBoolean stopsCompactions =
      (AtomicBoolean) PortFields.get(field("shuttingDown"), this);

  /// Guarded by the lock.
  private boolean isClosing;

  private GuardedDb(Options options, File directory) throws IOException {
    super(options, directory);
  }

  private static Field field(String name) {
    return PortFields.of(DbImpl.class, name);
  }

  /// Opens a database. Waits for a compaction that the library begins at once.
  static GuardedDb open(File directory, Options options, Preflight.Expected expected)
      throws IOException {
    var opening = new Opening(directory, expected);
    GuardedDb db;
    try {
      db = new GuardedDb(options, opening);
    } catch (IllegalArgumentException | IllegalStateException failed) {
      throw Preflight.despiteWholeFiles(failed);
    } catch (SyncFailedException _) {
      throw GuardedVersions.unsyncedCurrent(directory.toPath());
    }
    try {
      db.suspendCompactions();
      try {
        opening.requireSuccess();
        db.replaceComponents(directory, DbOptions.openTables(options));
      } finally {
        db.resumeCompactions();
      }
      return db;
    } catch (InterruptedException e) {
      db.close();
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while the database was opened");
    } catch (IOException | RuntimeException failed) {
      db.close();
      throw failed;
    }
  }

  private void replaceComponents(File directory, int openTables) throws IOException {
    var old = (VersionSet) PortFields.get(VERSIONS, this);
    var order = old.getInternalKeyComparator();
    var tables = new OpenTables(directory, openTables, new InternalUserComparator(order));
    var versions = new GuardedVersions(directory, tables, order, this::flushesRows);
    try {
      versions.recover();
    } catch (IllegalStateException failed) {
      throw Preflight.despiteWholeFiles(failed);
    }
    if (versions.getLogNumber() != old.getLogNumber()) {
      throw new IOException(Opening.BEGUN_ANEW);
    }
    // The first change begins a new manifest.
    versions.logAndApply(new VersionEdit());
    Directories.sync(directory.toPath());
    old.getTableCache().close();
    old.destroy();
    PortFields.set(VERSIONS, this, versions);
    PortFields.set(field("tableCache"), this, tables);
    PortFields.set(field("databaseDir"), this, new WithoutLiveTables(directory, versions));
    Field progress = field("backgroundCondition");
    PortFields.set(progress, this, new Progress((Condition) PortFields.get(progress, this)));
    // A first compaction that has failed is retried, now with checksums that tell the cause.
    PortFields.set(FAILURE, this, null);
  }

  /// Whether the library is making a table of rows. The caller holds the lock.
  private boolean flushesRows() {
    return PortFields.get(FLUSHED, this) instanceof MemTable rows && !rows.isEmpty();
  }

  @Override
  public @Nullable Snapshot writeInternal(WriteBatchImpl updates, WriteOptions options) {
    Snapshot snapshot = super.writeInternal(updates, options);
    lock.lock();
    try {
      PortFields.requireWhole((LogWriter) PortFields.get(LOG, this));
      return snapshot;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void compactRange(int level, Slice start, Slice end) {
    var versions = (GuardedVersions) PortFields.get(VERSIONS, this);
    lock.lock();
    try {
      long before = versions.requestedCompactions();
      while (versions.requestedCompactions() == before) {
        super.compactRange(level, start, end);
      }
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void close() {
    lock.lock();
    try {
      if (!isClosing) {
        isClosing = true;
        // The library takes the flag for the sign that it is closed.
        stopsCompactions.set(false);
      }
    } finally {
      lock.unlock();
    }
    super.close();
  }

  /// The condition that the library signals after each compaction, also a failed one, and for which
  /// it waits in loops.
  @SuppressWarnings({"WaitNotInLoop", "JavaUtilDate"})
  private final class Progress implements Condition {
    private final Condition real;

    Progress(Condition real) {
      this.real = real;
    }

    @Override
    public void awaitUninterruptibly() {
      if (!isClosing) {
        checkBackgroundException();
      }
      real.awaitUninterruptibly();
    }

    @Override
    public void signalAll() {
      if (!isClosing && PortFields.get(FAILURE, GuardedDb.this) != null) {
        stopsCompactions.set(true);
      }
      real.signalAll();
    }

    @Override
    public void signal() {
      signalAll();
    }

    @Override
    public void await() throws InterruptedException {
      real.await();
    }

    @Override
    public boolean await(long time, TimeUnit unit) throws InterruptedException {
      return real.await(time, unit);
    }

    @Override
    public long awaitNanos(long nanos) throws InterruptedException {
      return real.awaitNanos(nanos);
    }

    @Override
    public boolean awaitUntil(Date deadline) throws InterruptedException {
      return real.awaitUntil(deadline);
    }
  }

  /// The directory as the library lists it while it opens a database: first to find the logs, then
  /// to delete obsolete files. It takes a look-up that fails for a file that is missing or empty.
  private static final class Opening extends File {
    private static final long serialVersionUID = 1;

    static final String BEGUN_ANEW = "LevelDB has failed to look up the file CURRENT";

    private final transient Preflight.Expected expected;
    private int listings;
    private @Nullable IOException failure;

    Opening(File directory, Preflight.Expected expected) {
      super(directory.getPath());
      this.expected = expected;
    }

    /// [Preflight] has just listed it.
    @Override
    public boolean exists() {
      return true;
    }

    @Override
    public boolean isDirectory() {
      return true;
    }

    @Override
    public File[] listFiles() {
      try {
        if (++listings == 1) {
          return logs();
        }
        if (listings == 2) {
          requireAllRows();
        }
      } catch (IOException e) {
        if (listings == 1) {
          throw new UncheckedIOException(e);
        }
        failure = e;
      }
      return new File[0];
    }

    /// A database that has begun anew would give its first tables the names of existing ones.
    private File[] logs() throws IOException {
      if (DatabaseFiles.currentManifest(toPath()).endsWith(DatabaseFiles.FIRST_MANIFEST)) {
        throw new IOException(BEGUN_ANEW);
      }
      return DatabaseFiles.in(toPath()).logs().values().stream()
          .map(Path::toFile)
          .toArray(File[]::new);
    }

    /// No compaction has begun yet, so the manifest must name all new tables.
    private void requireAllRows() throws IOException {
      var manifest = Manifest.current(toPath());
      expected.requireIn(manifest);
      for (var table :
          DatabaseFiles.in(toPath()).tables().tailMap(expected.freeNumber()).entrySet()) {
        if (!manifest.tables().containsKey(table.getKey())) {
          throw new IOException("LevelDB has failed to look up " + table.getValue());
        }
      }
    }

    void requireSuccess() throws IOException {
      if (failure != null) {
        throw failure;
      }
    }
  }

  /// The directory as the library lists it after each compaction, to delete obsolete files. It
  /// searches a list of all live tables for each file, which takes quadratic time while reads and
  /// writes wait. It would keep the files that are left out here, or fail at their names.
  private static final class WithoutLiveTables extends File {
    private static final long serialVersionUID = 1;

    private final transient VersionSet versions;

    WithoutLiveTables(File directory, VersionSet versions) {
      super(directory.getPath());
      this.versions = versions;
    }

    @Override
    public File @Nullable [] listFiles() {
      Set<Long> live =
          versions.getLiveFiles().stream().map(FileMetaData::getNumber).collect(Collectors.toSet());
      try {
        var files = DatabaseFiles.in(OpenedDirectory.require(toPath()));
        files.tables().keySet().removeAll(live);
        return files.numbered().map(Path::toFile).toArray(File[]::new);
      } catch (IOException _) {
        return null;
      }
    }
  }
}
