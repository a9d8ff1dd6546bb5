package sampo.state.mvcc.read;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.state.mvcc.index.IndexNode;
import sampo.state.mvcc.index.KeyCursor;
import sampo.state.mvcc.index.KeyRevision;

/// One pass over the keys of a range that pass the filters of a request. It can stop after any key
/// and continue later, as long as the index does not change.
final class KeyWalk {

  /// A key in the range, with its revision at the requested store revision.
  ///
  /// @param position the number of hits before it in this pass
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Hit(byte[] key, KeyRevision keyRevision, long position) {

    static Hit of(KeyCursor at, long position) {
      return new Hit(at.key(), at.keyRevision(), position);
    }
  }

  /// Receives the hits, as a cursor that moves on after the call.
  @FunctionalInterface
  interface Visitor {
    void visit(KeyCursor at, long position);
  }

  private final IndexNode index;
  private final RangeRequest request;
  private final long revision;
  private final boolean descending;
  private final long most;
  private final boolean isOneKey;
  private byte[] from;
  private byte @Nullable [] to;
  private long hits;
  private boolean done;

  /// @param most the number of hits after which the pass ends
  KeyWalk(IndexNode index, RangeRequest request, long revision, boolean descending, long most) {
    this.index = index;
    this.request = request;
    this.revision = revision;
    this.descending = descending;
    this.most = most;
    var range = KeyRange.of(request.getKey(), request.getRangeEnd());
    this.isOneKey = range instanceof KeyRange.OneKey;
    switch (range) {
      case KeyRange.OneKey(var key) -> from = key.toByteArray();
      case KeyRange.Span span -> {
        from = span.fromBytes();
        to = span.toBytes();
      }
    }
  }

  /// Visits keys until the effort is spent.
  ///
  /// @return whether the pass is complete
  boolean proceed(Effort effort, Visitor visitor) {
    if (done) {
      return true;
    }
    if (isOneKey) {
      var history = index.get(from);
      var keyRevision = history == null ? null : history.at(revision);
      done = keyRevision == null || visit(KeyCursor.of(from, keyRevision), effort, visitor) || done;
    } else {
      boolean reachedEnd =
          index.scan(from, to, revision, descending, at -> visit(at, effort, visitor));
      done |= reachedEnd;
    }
    return done;
  }

  private boolean visit(KeyCursor at, Effort effort, Visitor visitor) {
    if (effort.isSpent()) {
      byte[] key = at.key();
      if (descending && !isOneKey) {
        to = Arrays.copyOf(key, key.length + 1);
      } else {
        from = key;
      }
      return false;
    }
    effort.visitKey();
    if (isWithin(at.main(), request.getMinModRevision(), request.getMaxModRevision())
        && isWithin(at.create(), request.getMinCreateRevision(), request.getMaxCreateRevision())) {
      visitor.visit(at, hits++);
      done = hits >= most;
    }
    return !done;
  }

  private static boolean isWithin(long revision, long min, long max) {
    return (min == 0 || revision >= min) && (max == 0 || revision <= max);
  }
}
