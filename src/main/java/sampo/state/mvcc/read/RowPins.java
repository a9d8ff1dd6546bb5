package sampo.state.mvcc.read;

import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import sampo.storage.Backend;

/// Keeps rows readable for the reads that began before a compaction. A response whose first chunk
/// has been sent cannot start again, and a compaction must not wait for a slow client.
///
/// Before a compaction deletes its first row, each older read gets a cursor, which does not see the
/// deletions. A pin costs nothing until then. Thread-safe.
public final class RowPins {

  private final Backend backend;
  private final Set<Pin> open = ConcurrentHashMap.newKeySet();

  public RowPins(Backend backend) {
    this.backend = backend;
  }

  /// Pins the rows of a state. It protects them only if no later compaction is published when this
  /// method returns, which the caller has to check.
  ///
  /// @param compactRevision the revision of the state's last compaction
  public Pin pin(long compactRevision) {
    var pin = new Pin(compactRevision);
    open.add(pin);
    return pin;
  }

  /// Must be called after a compaction is published, and before each deletion of its rows.
  public void beforeDeletion(long compactRevision) {
    open.forEach(pin -> pin.keep(compactRevision));
  }

  /// The rows of one read.
  public final class Pin implements AutoCloseable {
    private final long compactRevision;
    private Backend.@Nullable Cursor cursor;
    private boolean closed;

    /// Only the deleting thread uses it, so that it never waits for a reader's disk.
    private boolean isKept;

    private Pin(long compactRevision) {
      this.compactRevision = compactRevision;
    }

    private void keep(long compaction) {
      if (compaction > compactRevision && !isKept) {
        synchronized (this) {
          cursor = closed ? null : backend.cursor();
          isKept = true;
        }
      }
    }

    /// A row that a compaction has deleted since; null if there was none, or after [#close].
    public synchronized byte @Nullable [] deleted(byte[] key) {
      var found = new byte[1][];
      if (cursor != null) {
        cursor.seek(key);
        cursor.visit((row, value) -> {
          found[0] = Arrays.equals(row, key) ? value : null;
          return false;
        });
      }
      return found[0];
    }

    public synchronized boolean isClosed() {
      return closed;
    }

    @Override
    public synchronized void close() {
      closed = true;
      open.remove(this);
      if (cursor != null) {
        cursor.close();
        cursor = null;
      }
    }
  }
}
