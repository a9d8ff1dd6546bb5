package sampo.tools.copy;

import java.util.List;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.MaintenanceGrpc;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.StatusRequest;
import sampo.etcd.mvccpb.KeyValue;

/// The state of the target at the start of a run, and the checks of its keys. Nothing is written
/// before they have passed.
///
/// @param marker that of an earlier import of the same source, or a new one
/// @param continues whether there was such an import
/// @param found the key of the marker; the default instance if there is none
/// @param revision the revision of the target at which it was read
record Preflight(ImportMarker marker, boolean continues, KeyValue found, long revision) {

  /// @param endpoints those of the source
  static Preflight read(ClusterClient source, ClusterClient target, List<String> endpoints) {
    var status = source.call(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
    String cluster = Long.toHexString(status.getHeader().getClusterId());
    var request = RangeRequest.newBuilder().setKey(ImportMarker.KEY).build();
    var response = target.call(KVGrpc.getRangeMethod(), request);
    long revision = response.getHeader().getRevision();
    var found = response.getKvsCount() == 0 ? KeyValue.getDefaultInstance() : response.getKvs(0);
    var old = ImportMarker.parse(found);
    if (old == null || !old.isOf(cluster, endpoints)) {
      var marker = new ImportMarker(cluster, endpoints, new OwnRevisions(revision), new Ledger());
      return new Preflight(marker, false, found, revision);
    }
    new PageReader(target, false)
        .scan(Ledger.PREFIX, KeyRange.endOfPrefix(Ledger.PREFIX))
        .forEachRemaining(entry -> {
          if (entry.getLease() == found.getLease()) {
            old.ledger().load(entry);
          }
        });
    var marker = new ImportMarker(cluster, endpoints, old.own(), old.ledger());
    return new Preflight(marker, true, found, revision);
  }

  /// @throws CopyFailed if another client has put or deleted a key of the target
  void requireOwnKeys(ClusterClient source, ClusterClient target, TargetHistory history) {
    if (found.getModRevision() != 0 && ImportMarker.parse(found) == null) {
      throw CopyFailed.foreign(Names.key(ImportMarker.KEY));
    }
    boolean isExplained = history.tryCheckUpTo(revision);
    history.skipTo(revision);
    var keys = new PageReader(target, true).scan(KeyRange.ZERO_BYTE, KeyRange.ZERO_BYTE);
    while (keys.hasNext()) {
      var key = keys.next();
      if (!history.isOwn(key) && !ImportMarker.isReserved(key.getKey())) {
        throw CopyFailed.foreign(Names.key(key.getKey()));
      }
    }
    if (!isExplained) {
      requireNoDeletions(source, target);
    }
  }

  /// Finds deletions without the history: the target must have every key that the source has had
  /// since the last import, unless its lease has expired.
  private void requireNoDeletions(ClusterClient source, ClusterClient target) {
    long synced = marker.ledger().syncedRevision();
    if (synced == 0) {
      throw new CopyFailed(
          "the target was changed and compacted since the last import, and it is unknown whether a"
              + " client has deleted keys there: take an empty cluster, or give --merge to copy"
              + " them again");
    }
    var leases = target.leaseIds();
    var deletions =
        new KeyComparison.Differences() {
          @Override
          public void outdated(KeyValue original, boolean isMissing) {
            long lease = original.getLease();
            boolean wasCopied =
                lease == 0
                    ? original.getCreateRevision() <= synced
                    : original.getModRevision() <= synced && leases.contains(lease);
            if (isMissing && wasCopied) {
              throw CopyFailed.conflict("deleted " + Names.key(original.getKey()));
            }
          }

          @Override
          public void surplus(KeyValue copy) {}
        };
    var comparison = new KeyComparison(source, target, deletions);
    while (!comparison.isAtEnd()) {
      var _ = comparison.comparePage(0);
    }
  }
}
