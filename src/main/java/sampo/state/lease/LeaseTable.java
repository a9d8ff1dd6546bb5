package sampo.state.lease;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.raft.proposal.wire.LeaseCheckpoint;
import sampo.raft.proposal.wire.LeaseGrantId;
import sampo.state.mvcc.Batch;
import sampo.state.mvcc.LeaseCheck;
import sampo.state.mvcc.Store;

/// All leases with their keys, as the proposals applied so far have left them. Every member has the
/// same table.
///
/// Only the thread that applies proposals changes it; reading is thread-safe. The leases are stored
/// in a table of the store. Their keys are not: each key in the store has the id of its lease, from
/// which [#restore] rebuilds them.
public final class LeaseTable implements LeaseCheck {

  /// The table of the store with the leases.
  public static final String TABLE = "leases";

  /// The approximate memory of a lease with its deadline and the set of its keys.
  public static final int LEASE_BYTES = 400;

  /// The approximate memory of a key of a lease, beside its bytes.
  private static final int KEY_BYTES = 80;

  private final LeaseListener leaseListener;
  private final Map<Long, Lease> leases = new ConcurrentHashMap<>();
  private final Map<Long, Set<ByteString>> keys = new ConcurrentHashMap<>();

  /// The approximate memory of the keys of all leases, in bytes. Only the applying thread writes
  /// it.
  private volatile long keyBytes;

  /// The ids of the leases that have changed since the last commit.
  private Set<Long> changed = new HashSet<>();

  private volatile Consumer<Set<Long>> listener = _ -> {};

  /// A table without leases.
  public LeaseTable(LeaseListener leaseListener) {
    this.leaseListener = leaseListener;
  }

  /// Loads the leases from the store. To be called once, before any proposal is applied. Scans the
  /// index of keys if there are leases.
  public void restore(Store store) {
    for (Store.Row row : store.rows(TABLE)) {
      Lease lease = Lease.of(row.key(), row.value());
      leases.put(lease.id(), lease);
    }
    if (!leases.isEmpty()) {
      store.view().leasedKeys((key, lease) -> attach(UnsafeByteOperations.unsafeWrap(key), lease));
    }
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
    batch.deleteKeys(keys(lease.id()).stream().sorted(LeaseTable::compare).toList());
    batch.deleteRow(TABLE, lease.rowKey());
    restoreIfAbandoned(batch, lease.id());
    leases.remove(lease.id());
    changed.add(lease.id());
    leaseListener.revoked();
  }

  /// Compares keys byte by byte, which is much faster than protobuf's comparator for many long
  /// keys.
  private static int compare(ByteString one, ByteString other) {
    int at = one.asReadOnlyByteBuffer().mismatch(other.asReadOnlyByteBuffer());
    return at < 0 || at >= Math.min(one.size(), other.size())
        ? Integer.compare(one.size(), other.size())
        : Byte.compareUnsigned(one.byteAt(at), other.byteAt(at));
  }

  private void restoreIfAbandoned(Batch batch, long id) {
    Lease before = leases.get(id);
    batch.onAbandon(
        () -> {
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
      detach(key, from);
    }
    if (to != 0) {
      attach(key, to);
    }
  }

  private void attach(ByteString key, long lease) {
    // The initial capacity is small because most leases have few keys.
    if (keys.computeIfAbsent(lease, _ -> ConcurrentHashMap.newKeySet(1)).add(key)) {
      keyBytes = keyBytes + KEY_BYTES + key.size();
    }
  }

  private void detach(ByteString key, long lease) {
    Set<ByteString> attached = keys.get(lease);
    if (attached != null && attached.remove(key)) {
      keyBytes = keyBytes - KEY_BYTES - key.size();
      if (attached.isEmpty()) {
        keys.remove(lease);
      }
    }
  }

  // -- reads

  /// The lease with an id; null if there is none.
  public @Nullable Lease get(long id) {
    return leases.get(id);
  }

  /// The approximate memory that a key takes in its lease, in bytes.
  public static long memoryOf(ByteString key) {
    return (long) KEY_BYTES + key.size();
  }

  /// The approximate memory of all leases and the names of their keys, in bytes.
  public long memory() {
    return (long) leases.size() * LEASE_BYTES + keyBytes;
  }

  /// All leases, in no particular order. Concurrent changes may or may not be visible.
  public Collection<Lease> all() {
    return leases.values();
  }

  /// The keys of a lease, in no particular order. Concurrent changes may or may not be visible.
  public Set<ByteString> keys(long id) {
    return keys.getOrDefault(id, Set.of());
  }
}
