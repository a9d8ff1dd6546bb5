package sampo.state.mvcc;

import com.google.protobuf.ByteString;
import java.util.List;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.Compare;
import sampo.etcd.mvccpb.KeyValue;
import sampo.state.mvcc.index.KeyCursor;
import sampo.state.mvcc.index.KeyHistory;
import sampo.state.mvcc.index.KeyRevision;

/// Evaluates the compares of a transaction (etcd's `applyCompare` in
/// `server/etcdserver/txn/txn.go`).
final class Compares {

  private final ReadState readState;
  private final Compare compare;
  private final ReadLimit limit;

  private Compares(ReadState readState, Compare compare, ReadLimit limit) {
    this.readState = readState;
    this.compare = compare;
    this.limit = limit;
  }

  /// Whether all compares hold. An empty list holds.
  ///
  /// Fails with READS_TOO_MUCH.
  static boolean allHold(ReadState readState, List<Compare> compares, ReadLimit limit) {
    for (Compare compare : compares) {
      if (!new Compares(readState, compare, limit).holds()) {
        return false;
      }
    }
    return true;
  }

  private boolean holds() {
    long revision = readState.revision();
    return switch (KeyRange.of(compare.getKey(), compare.getRangeEnd())) {
      case KeyRange.OneKey(var oneKey) -> {
        byte[] key = oneKey.toByteArray();
        KeyHistory history = readState.index().get(key);
        KeyRevision keyRevision = history == null ? null : history.at(revision);
        yield keyRevision == null ? holdsForMissing() : holdsFor(KeyCursor.of(key, keyRevision));
      }
      case KeyRange.Span span -> {
        byte[] from = span.fromBytes();
        byte[] to = span.toBytes();
        if (readState.index().count(from, to, revision) == 0) {
          yield holdsForMissing();
        }
        yield readState.index().scan(from, to, revision, false, this::holdsWithinRange);
      }
    };
  }

  private boolean holdsWithinRange(KeyCursor key) {
    limit.look(1);
    if (compare.getTarget() == Compare.CompareTarget.VALUE) {
      limit.read(1, key.bytes());
    }
    return holdsFor(key);
  }

  /// A missing key compares as 0 for every number. A compare of its value never holds.
  private boolean holdsForMissing() {
    return compare.getTarget() != Compare.CompareTarget.VALUE && holdsFor(MISSING);
  }

  /// Never moved.
  private static final KeyCursor MISSING = new KeyCursor();

  private boolean holdsFor(KeyCursor key) {
    // If the operand does not match the target, protobuf reads it as 0 or empty. etcd does the
    // same.
    int order =
        switch (compare.getTarget()) {
          case VERSION -> Long.compare(key.version(), compare.getVersion());
          case CREATE -> Long.compare(key.create(), compare.getCreateRevision());
          case MOD -> Long.compare(key.main(), compare.getModRevision());
          case LEASE -> Long.compare(key.lease(), compare.getLease());
          case VALUE -> compareValue(key);
          case UNRECOGNIZED -> 0;
        };
    return switch (compare.getResult()) {
      case EQUAL -> order == 0;
      case NOT_EQUAL -> order != 0;
      case GREATER -> order > 0;
      case LESS -> order < 0;
      case UNRECOGNIZED -> true;
    };
  }

  private int compareValue(KeyCursor key) {
    KeyValue pair = readState.keyValue(key.key(), key.keyRevision());
    return ByteString.unsignedLexicographicalComparator()
        .compare(pair.getValue(), compare.getValue());
  }
}
