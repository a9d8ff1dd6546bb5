package sampo.storage;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import com.google.common.util.concurrent.UncheckedExecutionException;
import java.io.File;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import org.iq80.leveldb.impl.FileMetaData;
import org.iq80.leveldb.impl.Filename;
import org.iq80.leveldb.impl.TableCache;
import org.iq80.leveldb.table.UserComparator;
import org.iq80.leveldb.util.InternalTableIterator;
import org.iq80.leveldb.util.Slice;

/// The cache of open tables for LevelDB in Java, which keeps its limit.
///
/// The library's own cache leaves it to the garbage collector to close a table. Scattered reads of
/// a large store then use up the descriptors of the process, and deleted tables keep their disk
/// space. This cache closes a table when it evicts it ([TableFile]).
final class OpenTables extends TableCache {

  private final LoadingCache<Long, TableFile> tables;

  /// @param limit the maximum number of open tables
  OpenTables(File directory, int limit, UserComparator order) {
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
