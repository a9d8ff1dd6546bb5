package sampo.storage;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import com.google.common.util.concurrent.UncheckedExecutionException;
import java.io.File;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.reflect.Field;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.iq80.leveldb.impl.DbImpl;
import org.iq80.leveldb.impl.FileMetaData;
import org.iq80.leveldb.impl.Filename;
import org.iq80.leveldb.impl.InternalUserComparator;
import org.iq80.leveldb.impl.TableCache;
import org.iq80.leveldb.impl.VersionEdit;
import org.iq80.leveldb.impl.VersionSet;
import org.iq80.leveldb.table.UserComparator;
import org.iq80.leveldb.util.InternalTableIterator;
import org.iq80.leveldb.util.Slice;
import org.jspecify.annotations.Nullable;

/// The cache of open tables for LevelDB in Java, which keeps its limit.
///
/// The library's own cache leaves it to the garbage collector to close a table. Scattered reads of
/// a large store then use up the descriptors of the process, and deleted tables keep their disk
/// space. This cache closes a table when it evicts it ([TableFile]).
final class OpenTables extends TableCache {

  private final LoadingCache<Long, TableFile> tables;

  private OpenTables(File directory, int limit, UserComparator order) {
    super(directory, 0, order, false);
    this.tables =
        CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .maximumSize(limit)
            .<Long, TableFile>removalListener(
                evicted -> Objects.requireNonNull(evicted.getValue()).close())
            .build(
                new CacheLoader<>() {
                  @Override
                  public TableFile load(Long number) throws IOException {
                    var file = new File(directory, Filename.tableFileName(number));
                    return TableFile.open(file, order);
                  }
                });
  }

  /// Replaces the cache of a database that no other thread uses yet. The library has no option for
  /// that. Waits for a compaction that the database has begun when it was opened.
  ///
  /// @param limit the maximum number of open tables
  static void install(DbImpl db, File directory, int limit) throws IOException {
    try {
      db.suspendCompactions();
      try {
        replaceCache(db, directory, limit);
      } finally {
        db.resumeCompactions();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while the database was opened");
    } catch (ReflectiveOperationException missing) {
      throw new LinkageError("LevelDB in Java has other fields than expected", missing);
    }
  }

  private static void replaceCache(DbImpl db, File directory, int limit)
      throws IOException, ReflectiveOperationException {
    var versions = (VersionSet) field(DbImpl.class, "versions").get(db);
    var order = new InternalUserComparator(versions.getInternalKeyComparator());
    var cache = new OpenTables(directory, limit, order);
    versions.getTableCache().close();
    field(DbImpl.class, "tableCache").set(db, cache);
    field(VersionSet.class, "tableCache").set(versions, cache);
    field(DbImpl.class, "databaseDir").set(db, new WithoutLiveTables(directory, versions));
    // The levels of the current version refer to the old cache. A new version has new levels.
    versions.logAndApply(new VersionEdit());
  }

  /// The directory as the library lists it after each compaction, to delete obsolete files. It
  /// searches a list of all live tables for each file, which takes quadratic time while reads and
  /// writes wait. It would keep the files that are left out here.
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
      return listFiles(
          (File file) -> {
            var name = Filename.parseFileName(file);
            return name == null
                || name.getFileType() != Filename.FileType.TABLE
                || !live.contains(name.getFileNumber());
          });
    }
  }

  private static Field field(Class<?> type, String name) throws NoSuchFieldException {
    Field field = type.getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }

  @Override
  public InternalTableIterator newIterator(long number) {
    return new InternalTableIterator(table(number).iterator());
  }

  @Override
  public long getApproximateOffsetOf(FileMetaData file, Slice key) {
    return table(file.getNumber()).getApproximateOffsetOf(key);
  }

  /// Fails as the library's cache does, with the failure of the file as the direct cause.
  private TableFile table(long number) {
    try {
      return tables.get(number);
    } catch (ExecutionException | UncheckedExecutionException e) {
      throw new IllegalStateException("Could not open table " + number, e.getCause());
    }
  }

  @Override
  public void evict(long number) {
    tables.invalidate(number);
  }

  @Override
  public void close() {
    tables.invalidateAll();
  }
}
