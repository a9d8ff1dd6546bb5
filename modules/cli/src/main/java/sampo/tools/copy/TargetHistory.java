package sampo.tools.copy;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.etcd.mvccpb.Event;
import sampo.etcd.mvccpb.KeyValue;
import sampo.tools.client.WatchFeed;

/// Explains every revision of the target: it is the import's, the expiry of a lease, or foreign.
///
/// The history is read only if the target has a revision that is not the import's next one. The
/// marker records how far it was explained, so a foreign write also stops every later run.
final class TargetHistory implements AutoCloseable {

  /// The watch is kept for the next foreign revision, until it is so many revisions behind.
  private static final int MAX_LAG = 16;

  private final ClusterClient target;
  private final OwnRevisions own;
  private final Ledger ledger;
  private final boolean merges;

  /// With `--merge`, the keys that other clients have changed in this run.
  private final Set<ByteString> foreignKeys = new HashSet<>();

  private final List<ByteString> newForeignKeys = new ArrayList<>();
  private long markerRevision;
  private boolean hasLostKeys;
  private @Nullable WatchFeed feed;

  /// @param markerRevision the mod revision of the marker; 0 for none
  TargetHistory(ClusterClient target, ImportMarker marker, long markerRevision, boolean merges) {
    this.target = target;
    this.own = marker.own();
    this.ledger = marker.ledger();
    this.markerRevision = markerRevision;
    this.merges = merges;
  }

  long markerRevision() {
    return markerRevision;
  }

  /// Whether the import has written a key-value of the target.
  boolean isOwn(KeyValue copy) {
    return own.contains(copy.getModRevision());
  }

  /// Records a transaction of the import, and checks the revisions before it.
  void written(long revision) {
    markerRevision = revision;
    checkUpTo(revision);
  }

  /// Accepts all revisions up to this one unread. The keys that were put in them are foreign.
  void skipTo(long revision) {
    if (markerRevision > own.last()) {
      own.add(markerRevision);
    }
    own.skipTo(revision);
  }

  void check() {
    checkUpTo(target.revision());
  }

  /// @throws CopyFailed at a foreign write; with `--merge` only if it was one of the marker
  void checkUpTo(long revision) {
    if (!tryCheckUpTo(revision)) {
      throw new CopyFailed(
          "the target was changed and compacted after revision %d, before the import could check"
                  .formatted(own.last())
              + " by whom: start the import again");
    }
  }

  /// @return false if the revisions were compacted
  boolean tryCheckUpTo(long revision) {
    if (markerRevision == own.last() + 1) {
      own.add(markerRevision);
    }
    if (feed != null && feed.revision() < own.last() - MAX_LAG) {
      close();
    }
    if (revision <= own.last()) {
      return true;
    }
    if (feed == null) {
      feed = target.changesAfter(own.last(), true);
    }
    try {
      var reading = new Reading();
      feed.advanceTo(revision, target.timeout(), reading::accept);
      reading.finishRevision();
    } catch (CopyFailed failed) {
      if (!failed.is(EtcdError.COMPACTED)) {
        throw failed;
      }
    }
    if (own.last() < revision) {
      close();
    }
    return own.last() >= revision;
  }

  /// One reading of the history. A revision counts as explained after its last event.
  private final class Reading {
    private final Map<Long, Boolean> expired = new HashMap<>();
    private long current = own.last();
    private boolean hasForeignPut;

    void accept(Event event) {
      long revision = event.getKv().getModRevision();
      if (revision <= own.last()) {
        return;
      }
      if (revision > current) {
        finishRevision();
        if (revision > current + 1) {
          throw compacted();
        }
        current = revision;
      }
      if (revision != markerRevision) {
        explain(event);
      }
    }

    void finishRevision() {
      if (hasForeignPut) {
        own.skipTo(current);
      } else if (current > own.last()) {
        own.add(current);
      }
      hasForeignPut = false;
    }

    private void explain(Event event) {
      ByteString key = event.getKv().getKey();
      boolean isPut = event.getType() == Event.EventType.PUT;
      if (key.equals(ImportMarker.KEY)) {
        throw isPut ? anotherImport() : CopyFailed.conflict("deleted " + Names.key(key));
      }
      if (!isPut && (ImportMarker.isReserved(key) || isExpiry(event))) {
        return;
      }
      if (!merges) {
        throw CopyFailed.conflict((isPut ? "written " : "deleted ") + Names.key(key));
      }
      hasForeignPut |= isPut;
      if (foreignKeys.add(key)) {
        newForeignKeys.add(key);
      }
    }

    /// An expiry has the same events as a revocation. Only the time tells them apart.
    private boolean isExpiry(Event deletion) {
      if (!deletion.hasPrevKv()) {
        throw compacted();
      }
      long id = deletion.getPrevKv().getLease();
      var lease = ledger.leases().get(id);
      boolean isPossible = lease == null ? id != 0 && !merges : lease.mayHaveExpired();
      boolean isExpiry =
          isPossible
              && expired.computeIfAbsent(
                  id, _ -> target.timeToLive(id, false).getGrantedTTL() <= 0);
      hasLostKeys |= isExpiry;
      return isExpiry;
    }
  }

  private CopyFailed compacted() {
    return target.failure(Status.OUT_OF_RANGE.withDescription(EtcdError.COMPACTED.text()));
  }

  static CopyFailed anotherImport() {
    return new CopyFailed("another import writes to the target; this one has stopped");
  }

  /// @throws CopyFailed if another client has changed the key in this run
  void requireUnchanged(ByteString key) {
    if (foreignKeys.contains(key)) {
      throw CopyFailed.conflict("changed " + Names.key(key));
    }
  }

  /// The keys that other clients have changed for the first time since the last call.
  List<ByteString> takeForeignKeys() {
    var keys = List.copyOf(newForeignKeys);
    newForeignKeys.clear();
    return keys;
  }

  /// Whether keys have expired with their lease since the last call.
  boolean takeLostKeys() {
    boolean lost = hasLostKeys;
    hasLostKeys = false;
    return lost;
  }

  /// The key-values with one of some leases that were put and deleted after a revision.
  List<KeyValue> deletedWith(Set<Long> leases, long since) {
    long revision = target.revision();
    Map<ByteString, KeyValue> deleted = new HashMap<>();
    if (revision > since) {
      try (var changes = target.changesAfter(since, true)) {
        changes.advanceTo(
            revision,
            target.timeout(),
            event -> {
              if (event.getType() == Event.EventType.DELETE
                  && event.getPrevKv().getModRevision() > since
                  && leases.contains(event.getPrevKv().getLease())) {
                deleted.put(event.getKv().getKey(), event.getPrevKv());
              }
            });
      }
    }
    return List.copyOf(deleted.values());
  }

  @Override
  public void close() {
    if (feed != null) {
      feed.close();
      feed = null;
    }
  }
}
