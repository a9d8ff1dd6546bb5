package sampo.storage;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// A backend in memory, for tests and the simulator. It is deterministic and can simulate a crash
/// that loses unsynced writes. Closing it has no effect, so the same rows can be opened again.
public final class MemoryBackend implements Backend {

  private final TreeMap<byte[], byte[]> durable = new TreeMap<>(Arrays::compareUnsigned);
  private final List<List<Change>> unsynced = new ArrayList<>();
  private final AtomicInteger openCursors = new AtomicInteger();
  private volatile ConcurrentSkipListMap<byte[], byte[]> rows = copyOf(durable);

  private record Change(byte[] key, byte @Nullable [] value) {
    void applyTo(Map<byte[], byte[]> rows) {
      if (value == null) {
        rows.remove(key);
      } else {
        rows.put(key, value);
      }
    }
  }

  private static ConcurrentSkipListMap<byte[], byte[]> copyOf(TreeMap<byte[], byte[]> rows) {
    return new ConcurrentSkipListMap<>(rows);
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    return rows.get(key);
  }

  @Override
  public void write(Rows changes, boolean sync) {
    List<Change> write = new ArrayList<>();
    changes.into(
        new Sink() {
          @Override
          public void put(byte[] key, byte[] value) {
            write.add(new Change(key, value));
          }

          @Override
          public void delete(byte[] key) {
            write.add(new Change(key, null));
          }
        });
    apply(write);
    unsynced.add(write);
    if (sync) {
      unsynced.forEach(synced -> synced.forEach(change -> change.applyTo(durable)));
      unsynced.clear();
    }
  }

  private synchronized void apply(List<Change> write) {
    write.forEach(change -> change.applyTo(rows));
  }

  @Override
  public synchronized Cursor cursor() {
    openCursors.incrementAndGet();
    return new MapCursor(new TreeMap<>(rows));
  }

  /// The number of cursors that are not closed.
  public int openCursors() {
    return openCursors.get();
  }

  @Override
  public void compact(byte[] from, byte[] to) {}

  @Override
  public long fileBytes(byte[] from, byte[] to) {
    return rows.subMap(from, to).entrySet().stream()
        .mapToLong(row -> row.getKey().length + row.getValue().length)
        .sum();
  }

  private final class MapCursor implements Cursor {
    private final NavigableMap<byte[], byte[]> rows;
    private Iterator<Map.Entry<byte[], byte[]>> next;
    private boolean closed;

    MapCursor(NavigableMap<byte[], byte[]> rows) {
      this.rows = rows;
      this.next = rows.entrySet().iterator();
    }

    @Override
    public void seek(byte[] key) {
      next = rows.tailMap(key, true).entrySet().iterator();
    }

    @Override
    public boolean visit(Visitor visitor) {
      while (next.hasNext()) {
        var row = next.next();
        if (!visitor.visit(row.getKey(), row.getValue())) {
          return true;
        }
      }
      return false;
    }

    @Override
    public void close() {
      if (!closed) {
        closed = true;
        openCursors.decrementAndGet();
      }
    }
  }

  /// The number of writes that a crash of the machine could lose now.
  public int unsyncedWrites() {
    return unsynced.size();
  }

  /// Simulates a crash of the machine that loses all unsynced writes but the first `kept`. Stores
  /// that were opened before must not be used any more.
  public void crash(int kept) {
    crash(write -> write < kept);
  }

  /// Simulates a crash of the machine that loses any of the unsynced writes, as is possible with
  /// LevelDB.
  ///
  /// @param survives selects the writes that are not lost, by their number from 0
  public void crash(IntPredicate survives) {
    for (int i = 0; i < unsynced.size(); i++) {
      if (survives.test(i)) {
        unsynced.get(i).forEach(change -> change.applyTo(durable));
      }
    }
    unsynced.clear();
    rows = copyOf(durable);
  }

  @Override
  public void scan(byte[] from, Visitor visitor) {
    for (Map.Entry<byte[], byte[]> row : rows.tailMap(from).entrySet()) {
      if (!visitor.visit(row.getKey(), row.getValue())) {
        return;
      }
    }
  }

  @Override
  public void close() {}
}
