package sampo.state.integrity;

import java.util.List;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdException;
import sampo.state.mvcc.KeyHash;
import sampo.state.mvcc.Throttle;
import sampo.state.mvcc.View;

/// The hashes of this member's store, for comparisons with other members. Some are computed on
/// request. Those of the last compactions are kept, because members apply the same compaction at
/// different times; each covers the revisions up to that of its compaction.
///
/// A hash reads the rows on disk, so it also finds a row that has changed there. A checksum that is
/// updated with each write would cost less, and miss that.
///
/// Thread-safe.
public final class StoreHashes {

  /// The number of hashes to keep, as in etcd.
  static final int KEPT = 10;

  private final Supplier<View> views;
  private final LongSupplier lastRefused;
  private final Throttle throttle;
  private final ConcurrentSkipListMap<Long, KeyHash> kept = new ConcurrentSkipListMap<>();

  /// @param views returns the newest view of the store
  /// @param lastRefused returns the index of the newest entry that the member has refused because
  ///   of a bug; 0 if there is none
  /// @param throttle slows down every scan of the store
  public StoreHashes(Supplier<View> views, LongSupplier lastRefused, Throttle throttle) {
    this.views = views;
    this.lastRefused = lastRefused;
    this.throttle = throttle;
  }

  /// Computes and keeps the hash for the newest compaction, unless it is already kept. Scans the
  /// store.
  public void keep() {
    long compacted = views.get().compactRevision();
    if (compacted > 0) {
      var _ = hash(compacted, compacted);
    }
  }

  /// The hashes of the last compactions, newest first.
  public List<KeyHash> kept() {
    return List.copyOf(kept.descendingMap().values());
  }

  /// A report of the current revisions, with a hash that was computed before.
  public StoreReport now(@Nullable KeyHash hash) {
    while (true) {
      long refused = lastRefused.getAsLong();
      View view = views.get();
      if (lastRefused.getAsLong() == refused) {
        return StoreReport.of(view, refused, hash);
      }
    }
  }

  /// Computes the hash of the current state; null if the store was compacted meanwhile. Scans the
  /// store.
  public @Nullable KeyHash current() {
    View view = views.get();
    return compute(view, view.revision());
  }

  /// A report with the hash for a revision and a compact revision, if it can be computed. Scans the
  /// store unless the hash is kept.
  ///
  /// @param revision above 0
  public StoreReport report(long revision, long compactRevision) {
    KeyHash hash = hash(revision, compactRevision);
    return now(hash);
  }

  private @Nullable KeyHash hash(long revision, long compactRevision) {
    KeyHash known = revision == compactRevision ? kept.get(revision) : null;
    View view = views.get();
    if (known != null || view.compactRevision() != compactRevision || view.revision() < revision) {
      return known;
    }
    KeyHash computed = compute(view, revision);
    if (computed == null || computed.compactRevision() != compactRevision) {
      return null;
    }
    if (revision == compactRevision) {
      keep(computed);
    }
    return computed;
  }

  private void keep(KeyHash computed) {
    kept.put(computed.compactRevision(), computed);
    while (kept.size() > KEPT) {
      kept.pollFirstEntry();
    }
  }

  private @Nullable KeyHash compute(View view, long revision) {
    try {
      return view.hash(revision, throttle);
    } catch (EtcdException overtaken) {
      return null;
    }
  }
}
