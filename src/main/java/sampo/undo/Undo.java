package sampo.undo;

import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import sampo.etcd.KeyRange;
import sampo.etcd.mvccpb.KeyValue;
import sampo.history.PastKeys;

/// Brings a range of keys back to a past state.
///
/// 1. [#plan] merges the past key-values with those of one current revision, both in key order. A
///    key whose value and lease are equal needs nothing, so a second run continues the first.
/// 2. Each other key becomes a [Step], which holds the key's mod revision at that revision.
/// 3. [GuardedWrites] runs the steps that write, each only if that mod revision is unchanged.
///
/// An undo is not atomic. It holds one page of each side in memory.
public final class Undo {

  /// The writes besides those of the keys that are gone.
  ///
  /// @param revertChanged whether changed keys get their past value and lease
  /// @param removeNewer whether keys that did not exist are deleted
  public record Options(boolean revertChanged, boolean removeNewer) {}

  private static final int MAX_CACHED_LEASES = 10_000;

  private final Keyspace keyspace;
  private final KeyRange range;
  private final Options options;
  private final Map<Long, Boolean> leases = new HashMap<>();

  public Undo(Keyspace keyspace, KeyRange range, Options options) {
    this.keyspace = keyspace;
    this.range = range;
    this.options = options;
  }

  /// Finds the steps, in key order, and writes nothing.
  ///
  /// @param past the key-values of the range that are wanted
  /// @param revision the revision to compare them with; 0 for the current one
  /// @return that revision. Undoing to it takes this undo back
  public long plan(PastKeys past, long revision, Consumer<Step> steps) throws IOException {
    var stored = new StoredKeys(keyspace, range, revision);
    var current = new Cursor(stored);
    var wanted = new Cursor(past);
    for (KeyValue then = wanted.next(), now = current.next(); then != null || now != null; ) {
      if (then != null && (now == null || KeyRange.isLess(then.getKey(), now.getKey()))) {
        steps.accept(withLease(Step.of(Action.RESTORE, then, 0)));
        then = wanted.next();
      } else if (now != null) {
        if (then != null && then.getKey().equals(now.getKey())) {
          compare(then, now, steps);
          then = wanted.next();
        } else {
          var action = options.removeNewer() ? Action.REMOVE : Action.KEEP_NEWER;
          var absent = KeyValue.newBuilder().setKey(now.getKey()).build();
          steps.accept(Step.of(action, absent, now.getModRevision()));
        }
        now = current.next();
      }
    }
    return stored.revision();
  }

  /// Finds the steps of an earlier [#plan] again, and runs them.
  ///
  /// @param revision the result of that plan. Keys that were written after it are not touched
  /// @param outcomes receives each step, with the action that was taken
  public void apply(PastKeys past, long revision, Consumer<Step> outcomes) throws IOException {
    try (var writes = new GuardedWrites(keyspace, outcomes)) {
      var _ = plan(past, revision, writes);
      writes.finish();
    }
  }

  private void compare(KeyValue then, KeyValue now, Consumer<Step> steps) {
    var revert = Step.of(Action.REVERT, then, now.getModRevision());
    if (!revert.isMetBy(now)) {
      steps.accept(options.revertChanged() ? withLease(revert) : revert.as(Action.KEEP_CHANGED));
    }
  }

  /// A key that came back without its lease would never expire, so it is skipped.
  private Step withLease(Step step) {
    if (leases.size() >= MAX_CACHED_LEASES) {
      leases.clear();
    }
    return step.lease() == 0 || leases.computeIfAbsent(step.lease(), keyspace::leaseExists)
        ? step
        : step.as(Action.LEASE_ENDED);
  }

  /// Reads pages one key-value at a time.
  private static final class Cursor {
    private final PastKeys pages;
    private Iterator<KeyValue> page = Collections.emptyIterator();

    Cursor(PastKeys pages) {
      this.pages = pages;
    }

    @Nullable KeyValue next() throws IOException {
      if (!page.hasNext()) {
        page = pages.next().iterator();
      }
      return page.hasNext() ? page.next() : null;
    }
  }
}
