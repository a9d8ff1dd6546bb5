package sampo.state.mvcc;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import sampo.etcd.mvccpb.KeyValue;
import sampo.state.mvcc.index.KeyRevision;
import sampo.storage.Backend;

/// Reads key-value pairs by revision, and caches those that are read often. A revision never
/// changes, so cached pairs are never out of date. But most are soon replaced by a newer revision
/// and never read again, so a pair also leaves the cache by its age.
final class ValueCache {

  /// The approximate memory of a cached pair beside the bytes of its row.
  private static final int OVERHEAD_BYTES = 256;

  /// The number of calls of [#age] that a pair outlasts without being read.
  private static final int MAX_AGE = 3;

  /// The clock of the cache, in which a call of [#age] is a minute. A real one would be read for
  /// each value.
  private final AtomicLong nanos = new AtomicLong();

  private final Backend backend;
  private final Cache<Revision, KeyValue> cache;

  private record Revision(long main, int sub) {}

  ValueCache(Backend backend, long cacheBytes) {
    this.backend = backend;
    this.cache =
        Caffeine.newBuilder()
            .maximumWeight(cacheBytes)
            .weigher((Revision _, KeyValue pair) -> pair.getSerializedSize() + OVERHEAD_BYTES)
            .ticker(nanos::get)
            .expireAfterAccess(MAX_AGE + 1, TimeUnit.MINUTES)
            .executor(Runnable::run)
            .build();
  }

  void age() {
    nanos.addAndGet(TimeUnit.MINUTES.toNanos(1));
    cache.cleanUp();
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
