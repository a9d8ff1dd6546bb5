package sampo.backup.past;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import sampo.backup.file.BackupFile;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.mvccpb.KeyValue;
import sampo.history.HistoryException;
import sampo.history.PastKeys;
import sampo.util.text.Characters;

/// Rejects backups that are not of the running cluster. The lineage decides that. Files of etcd and
/// of releases up to 0.3.0 have none, and clusters with equal flags have equal ids, so for these a
/// sample of the keys is compared.
///
/// @param name names the backups in messages
record OriginCheck(StoreHistory store, String name) {

  private static final int SAMPLE_KEYS = 1000;

  /// Reads a range of the backups.
  interface Reader {
    PastKeys keys(KeyRange range) throws IOException;
  }

  /// Whether the lineage proves that a file is of the past of the store.
  ///
  /// @throws HistoryException if its lineage or its ids prove the opposite
  boolean isProven(BackupFile.Origin origin, Supplier<List<Long>> memberIds) throws IOException {
    long own = store.header().getClusterId();
    if (origin.clusterId() != 0 && origin.clusterId() != own) {
      throw foreign("its cluster id is %x, not %x".formatted(origin.clusterId(), own));
    }
    Optional<Boolean> isPast = origin.isPastOf(store.lineage());
    if (isPast.isPresent()) {
      if (!isPast.get()) {
        throw foreign("this cluster's data do not descend from it");
      }
      return true;
    }
    if (!origin.memberIds().isEmpty()
        && memberIds.get().stream().noneMatch(origin.memberIds()::contains)) {
      throw foreign("none of its members is one of this cluster");
    }
    return false;
  }

  /// Checks a sample: a key that the cluster had created by `revision` must be in the backups with
  /// the same create revision, and with the same mod revision unless it was written later.
  void requireKeys(long revision, Reader backups) throws IOException {
    if (revision > store.header().getRevision()) {
      throw foreign(
          "it has revision %d, and this cluster only %d"
              .formatted(revision, store.header().getRevision()));
    }
    List<KeyValue> sample =
        sample(revision).stream().filter(key -> key.getCreateRevision() <= revision).toList();
    if (sample.isEmpty()) {
      return;
    }
    var unmatched = new HashMap<ByteString, KeyValue>();
    sample.forEach(key -> unmatched.put(key.getKey(), key));
    var span =
        new KeyRange.Span(
            sample.getFirst().getKey(), sample.getLast().getKey().concat(KeyRange.ZERO_BYTE));
    try (PastKeys keys = backups.keys(span)) {
      for (var page = keys.next(); !page.isEmpty(); page = keys.next()) {
        for (KeyValue saved : page) {
          unmatched.computeIfPresent(
              saved.getKey(), (_, own) -> matches(own, saved, revision) ? null : own);
        }
      }
    }
    if (!unmatched.isEmpty()) {
      throw foreign(
          "the key \"%s\" has another history in it"
              .formatted(Characters.visible(unmatched.keySet().iterator().next().toStringUtf8())));
    }
  }

  private static boolean matches(KeyValue own, KeyValue saved, long revision) {
    return own.getCreateRevision() == saved.getCreateRevision()
        && (own.getModRevision() > revision || own.getModRevision() == saved.getModRevision());
  }

  /// The first keys of the cluster, or else of the command's range if the user may not read all.
  private List<KeyValue> sample(long revision) {
    var request =
        RangeRequest.newBuilder().setKeysOnly(true).setRevision(store.has(revision) ? revision : 0);
    try {
      return firstKeys(request.setKey(KeyRange.ZERO_BYTE).setRangeEnd(KeyRange.ZERO_BYTE));
    } catch (EtcdException rejected) {
      if (rejected.error() != EtcdError.PERMISSION_DENIED) {
        throw rejected;
      }
      request.setKey(store.range().toSpan().from()).setRangeEnd(store.range().rangeEnd());
      return firstKeys(request);
    }
  }

  private List<KeyValue> firstKeys(RangeRequest.Builder request) {
    return store.keyspace().pager(SAMPLE_KEYS).read(request.build()).response().getKvsList();
  }

  private HistoryException foreign(String evidence) {
    return new HistoryException(
        ("%s is a backup of another cluster, or from before a restore: %s. To use it all the same,"
                + " give --other-cluster")
            .formatted(name, evidence));
  }
}
