package sampo.state.mvcc;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import sampo.etcd.mvccpb.KeyValue;
import sampo.state.mvcc.index.KeyRevision;
import sampo.storage.Backend;

/// Reads key-value pairs by revision, and caches those that are read often. A revision never
/// changes, so cached pairs are never out of date.
final class ValueCache {

  /// The approximate memory of a cached pair beside the bytes of its row.
  private static final int OVERHEAD_BYTES = 256;

  private final Backend backend;
  private final Cache<Revision, KeyValue> cache;

  private record Revision(long main, int sub) {}

  ValueCache(Backend backend, long cacheBytes) {
    this.backend = backend;
    this.cache =
        Caffeine.newBuilder()
            .maximumWeight(cacheBytes)
            .weigher((Revision _, KeyValue pair) -> pair.getSerializedSize() + OVERHEAD_BYTES)
            .executor(Runnable::run)
            .build();
  }

  /// The pair of a revision; null if a compaction has deleted its row.
  @Nullable KeyValue get(KeyRevision keyRevision) {
    Revision revision = new Revision(keyRevision.main(), keyRevision.sub());
    KeyValue pair = cache.getIfPresent(revision);
    if (pair == null) {
      byte[] row = backend.get(RowKey.of(keyRevision));
      if (row == null) {
        return null;
      }
      pair = parse(row, keyRevision);
      cache.put(revision, pair);
    }
    return pair;
  }

  byte @Nullable [] row(KeyRevision keyRevision) {
    return backend.get(RowKey.of(keyRevision));
  }

  /// Parses the pair without copying key and value.
  KeyValue parse(byte[] row, KeyRevision keyRevision) {
    CodedInputStream in = UnsafeByteOperations.unsafeWrap(row).newCodedInput();
    in.enableAliasing(true);
    try {
      return KeyValue.parseFrom(in);
    } catch (IOException e) {
      throw backend.damaged("revision " + keyRevision.main() + " is unreadable: " + e.getMessage());
    }
  }
}
