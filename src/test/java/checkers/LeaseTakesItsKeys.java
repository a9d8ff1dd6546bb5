package checkers;

import com.google.protobuf.ByteString;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import sampo.etcd.mvccpb.Event;
import sampo.raft.MemberId;
import sampo.state.mvcc.EventHistory;
import sampo.state.mvcc.RevisionEvents;
import sampo.state.mvcc.Store;

/// The end of a lease deletes all keys attached to it, in one revision, and no key is ever attached
/// to a lease that does not exist (guarantee L2). Clients must not delete these keys in such a run.
public final class LeaseTakesItsKeys implements Checker {

  private static final EventHistory.Bounds ALL =
      new EventHistory.Bounds(Integer.MAX_VALUE, Long.MAX_VALUE);

  private final LeaseHistory leases;
  private final Map<ByteString, Long> leaseOf = new HashMap<>();
  private long revision = 1;
  private long deleted;

  public LeaseTakesItsKeys(LeaseHistory leases) {
    this.leases = leases;
  }

  /// The number of keys that were deleted with their leases.
  public long deleted() {
    return deleted;
  }

  @Override
  public void applied(MemberId member, Store store) {
    var now = store.view().revision();
    if (now <= revision) {
      return;
    }
    var news = store.events().read(revision + 1, now, ALL);
    if (news == null) {
      throw new IllegalStateException("the log of events has forgotten " + (revision + 1));
    }
    revision = now;
    news.revisions().forEach(revisionEvents -> apply(revisionEvents, store.appliedIndex()));
    leaseOf.forEach((key, lease) -> {
      if (!leases.isAliveAt(lease, store.appliedIndex())) {
        throw Property.LEASE_TAKES_ITS_KEYS.violation(
            key.toStringUtf8() + " outlives lease " + lease + " at " + now);
      }
    });
  }

  private void apply(RevisionEvents revisionEvents, long index) {
    Set<Long> ended = new HashSet<>();
    for (var event : revisionEvents.events()) {
      var key = event.getKv().getKey();
      if (event.getType() == Event.EventType.DELETE) {
        var lease = leaseOf.remove(key);
        if (lease != null) {
          ended.add(lease);
          deleted++;
        }
      } else if (event.getKv().getLease() != 0) {
        leaseOf.put(key, event.getKv().getLease());
      } else {
        leaseOf.remove(key);
      }
    }
    for (var lease : ended) {
      if (leaseOf.containsValue(lease)) {
        throw Property.LEASE_TAKES_ITS_KEYS.violation(
            "lease " + lease + " leaves keys behind at " + revisionEvents.revision());
      }
      if (leases.of(lease).stream().noneMatch(one -> hasEnded(one, index))) {
        throw Property.LEASE_TAKES_ITS_KEYS.violation(
            "keys of existing lease " + lease + " are deleted at " + revisionEvents.revision());
      }
    }
  }

  private boolean hasEnded(LeaseHistory.Lease lease, long index) {
    var end = leases.end(lease);
    return end != null && end.index() <= index;
  }
}
