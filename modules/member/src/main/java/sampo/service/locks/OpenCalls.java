package sampo.service.locks;

import com.google.protobuf.ByteString;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import sampo.etcd.LockRecipe;
import sampo.etcd.etcdserverpb.TxnRequest;

/// The calls of this member that wait in a queue, by key. All calls of one lease share a key, so
/// only the last of them may delete it, and only if none was told that it holds. Thread-safe.
///
/// Nothing here is replicated. A call that does not find its key here protects it by a write
/// ([LockQueue]), so a forgotten key costs a revision and never a lock.
final class OpenCalls {

  /// The number of held keys to remember.
  private static final int MAX_HELD = 1 << 14;

  private static final class Shared {
    private int calls;

    /// The create revision of the key if one of the calls has created it; otherwise 0.
    private long created;

    /// The version that the key has if only these calls have written it.
    private long version;
  }

  private final Map<ByteString, Shared> byKey = new HashMap<>();

  /// The create revisions of the latest keys that no abandoned call of any member can delete.
  private final SequencedSet<Long> held = new LinkedHashSet<>();

  /// Counts a call, before it proposes anything.
  synchronized void begin(ByteString key) {
    byKey.computeIfAbsent(key, _ -> new Shared()).calls++;
  }

  /// Records that an open call has created its key.
  synchronized void created(ByteString key, long revision) {
    var shared = shared(key);
    if (revision > shared.created) {
      shared.created = revision;
      shared.version = 1;
    }
  }

  /// Records that an open call has changed the value of its key.
  synchronized void updated(ByteString key, long revision) {
    var shared = shared(key);
    if (revision == shared.created) {
      shared.version++;
    }
  }

  /// Whether no abandoned call can delete the key of an open call while that call lasts.
  synchronized boolean protects(ByteString key, long revision) {
    return shared(key).created == revision || held.contains(revision);
  }

  /// Records that an open call was told that it holds.
  synchronized void holds(ByteString key, long revision) {
    var shared = shared(key);
    if (shared.created == revision) {
      shared.created = 0;
    }
    held.addLast(revision);
    if (held.size() > MAX_HELD) {
      held.removeFirst();
    }
  }

  /// Ends a call that has no proposal in flight.
  ///
  /// @return the transaction that deletes the key, if no call of this member needs it
  synchronized Optional<TxnRequest> end(ByteString key) {
    var shared = shared(key);
    if (--shared.calls > 0) {
      return Optional.empty();
    }
    byKey.remove(key);
    return shared.created == 0
        ? Optional.empty()
        : Optional.of(LockRecipe.withdraw(key, shared.created, shared.version));
  }

  private Shared shared(ByteString key) {
    var shared = byKey.get(key);
    if (shared == null) {
      throw new IllegalStateException("no open call has the key " + key);
    }
    return shared;
  }
}
