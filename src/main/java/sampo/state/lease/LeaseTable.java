package sampo.state.lease;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.memory.HeapNeed;
import sampo.memory.IndexTooLarge;
import sampo.raft.proposal.wire.LeaseCheckpoint;
import sampo.raft.proposal.wire.LeaseGrantId;
import sampo.state.auth.SortedKeys;
import sampo.state.mvcc.Batch;
import sampo.state.mvcc.KeysByLease;
import sampo.state.mvcc.LeaseCheck;
import sampo.state.mvcc.Store;
import sampo.state.mvcc.View;
import sampo.storage.Backend;

/// All leases with their keys, as the proposals applied so far have left them. Every member has the
/// same table.
///
/// Only the thread that applies proposals changes it; reading is thread-safe. The leases are stored
/// in a table of the store. Their keys are not: each key in the store has the id of its lease, from
/// which [#restore] rebuilds them.
public final class LeaseTable implements LeaseCheck {

  /// The table of the store with the leases.
  public static final String TABLE = "leases";

  /// The bytes that a lease counts towards the limit of the index: its objects, and a reserve for
  /// its end and for a list of all leases.
  public static final int LEASE_BYTES = 400;

  /// The objects of a lease on a leader, with both of its timers. Any member may become the leader.
  static final int RETAINED_BYTES = 270;

  private static final int ROWS_PER_SLICE = 10_000;

  private final LeaseListener leaseListener;

  /// Unlike a hash table, a skip list neither doubles nor keeps the size that it once had.
  private final Map<Long, Lease> leases = new ConcurrentSkipListMap<>();

  private final KeysByLease keys = new KeysByLease();

  /// The ids of the leases that have changed since the last commit.
  private Set<Long> changed = new HashSet<>();

  private volatile Consumer<Set<Long>> listener = _ -> {};

  /// A table without leases.
  public LeaseTable(LeaseListener leaseListener) {
    this.leaseListener = leaseListener;
  }

  /// Loads the leases from the store. To be called once, before any proposal is applied. Scans the
  /// index of keys if there are leases.
  ///
  /// @throws IndexTooLarge if the heap cannot hold them beside the index, or could not end the
  ///   largest one
  public void restore(Store store) {
    if (load(store) == 0) {
      return;
    }
    // Compacted revisions may take the room, as after a restore.
    while (store.compactSlice(ROWS_PER_SLICE)) {}
    long needed = load(store);
    if (needed > 0) {
      throw new IndexTooLarge(new HeapNeed(store.view().indexBytes() + needed));
    }
  }

  /// Loads leases and their keys while there is room, and counts all. May be called again.
  ///
  /// @return 0 if all fit; otherwise their [#memory]
  private long load(Store store) {
    long room = store.spareIndexBytes();
    var all = new LongAdder();
    store.visitRows(
        TABLE,
        row -> {
          all.add(LEASE_BYTES);
          if (retainedMemory() <= room) {
            Lease lease = Lease.of(row.key(), row.value());
            leases.put(lease.id(), lease);
          }
        });
    View.LeasedKeys attach =
        (key, lease) -> {
          all.add(KeysByLease.memoryOf(key.length));
          if (retainedMemory() <= room) {
            keys.add(lease, UnsafeByteOperations.unsafeWrap(key));
          }
        };
    if (!leases.isEmpty()) {
      store.view().leasedKeys(attach);
    }
    long largest = leases.keySet().stream().mapToLong(keys::count).max().orElse(0);
    return retainedMemory() + largest * Batch.DELETION_BYTES <= room ? 0 : all.sum();
  }

  @Override
  public long storedMemory(Backend backend) {
    var all = new LongAdder();
    Store.visitRows(backend, TABLE, _ -> all.add(LEASE_BYTES));
    return all.sum();
  }

  /// Sets the listener for the ids of leases that were granted, changed or ended. It is called
  /// after each commit.
  public void onChange(Consumer<Set<Long>> listener) {
    this.listener = listener;
  }

  // -- proposals

  /// Grants a lease.
  ///
  /// Fails with LEASE_EXISTS.
  ///
  /// @param grant the id of the proposal
  /// @param ttl the time to live in seconds, which must be within its limits
  public void grant(Batch batch, long grant, long id, long ttl) {
    if (leases.containsKey(id)) {
      throw EtcdError.LEASE_EXISTS.exception();
    }
    put(batch, new Lease(id, grant, ttl, 0));
    leaseListener.granted(ttl);
  }

  /// Ends a lease and deletes its keys in key order, all in one revision. If it has no keys, there
  /// is no new revision.
  ///
  /// Fails with LEASE_NOT_FOUND.
  public void revoke(Batch batch, long id) {
    Lease lease = leases.get(id);
    if (lease == null) {
      throw EtcdError.LEASE_NOT_FOUND.exception();
    }
    end(batch, lease);
  }

  /// Ends expired leases, each in a revision of its own. Leases that do not exist any more, or were
  /// granted again, are ignored.
  public void expire(Batch batch, List<LeaseGrantId> expired) {
    for (LeaseGrantId id : expired) {
      Lease lease = current(id);
      if (lease != null) {
        end(batch, lease);
      }
    }
  }

  /// Records the remaining time of leases. Leases that do not exist any more, or were granted
  /// again, are ignored.
  public void checkpoint(Batch batch, List<LeaseCheckpoint> checkpoints) {
    for (LeaseCheckpoint checkpoint : checkpoints) {
      Lease lease = current(checkpoint.getLease());
      if (lease != null) {
        put(batch, lease.withRemaining(checkpoint.getRemainingTtl()));
      }
    }
  }

  /// Notifies the listener. To be called after the batch has been committed to the store.
  public void committed() {
    if (!changed.isEmpty()) {
      Set<Long> committed = changed;
      changed = new HashSet<>();
      listener.accept(committed);
    }
  }

  private @Nullable Lease current(LeaseGrantId id) {
    Lease lease = leases.get(id.getId());
    return lease != null && lease.grant() == id.getGrant() ? lease : null;
  }

  private void put(Batch batch, Lease lease) {
    restoreIfAbandoned(batch, lease.id());
    batch.putRow(TABLE, lease.rowKey(), lease.row());
    leases.put(lease.id(), lease);
    changed.add(lease.id());
  }

  private void end(Batch batch, Lease lease) {
    batch.deleteKeys(keys(lease.id()));
    batch.deleteRow(TABLE, lease.rowKey());
    restoreIfAbandoned(batch, lease.id());
    leases.remove(lease.id());
    changed.add(lease.id());
    leaseListener.revoked();
  }

  private void restoreIfAbandoned(Batch batch, long id) {
    Lease before = leases.get(id);
    batch.onAbandon(() -> {
      if (before == null) {
        leases.remove(id);
      } else {
        leases.put(id, before);
      }
      changed.add(id);
    });
  }

  // -- keys

  @Override
  public boolean exists(long leaseId) {
    return leases.containsKey(leaseId);
  }

  @Override
  public void moved(ByteString key, long from, long to) {
    if (from != 0) {
      keys.remove(from, key);
    }
    if (to != 0) {
      keys.add(to, key);
    }
  }

  // -- reads

  /// The lease with an id; null if there is none.
  public @Nullable Lease get(long id) {
    return leases.get(id);
  }

  /// The approximate memory that a key takes in its lease, in bytes.
  public static long memoryOf(ByteString key) {
    return KeysByLease.memoryOf(key.size());
  }

  /// The approximate memory of all leases and the names of their keys, in bytes.
  public long memory() {
    return (long) leases.size() * LEASE_BYTES + keys.memory();
  }

  /// The bytes that the objects of leases and their keys take on a leader, without reserves.
  long retainedMemory() {
    return (long) leases.size() * RETAINED_BYTES + keys.retainedMemory();
  }

  /// All leases, in no particular order. Concurrent changes may or may not be visible.
  public Collection<Lease> all() {
    return leases.values();
  }

  /// The keys that a lease has now, in key order.
  public Set<ByteString> keys(long id) {
    return keys.of(id);
  }

  int keyCount(long id) {
    return keys.count(id);
  }

  /// The keys of a lease for a permission check. Concurrent changes may or may not be visible.
  public SortedKeys sortedKeys(long id) {
    return from -> keys.ceiling(id, from);
  }
}
