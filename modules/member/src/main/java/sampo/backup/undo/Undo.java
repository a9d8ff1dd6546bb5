package sampo.backup.undo;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import sampo.etcd.KeyRange;
import sampo.etcd.LockRecipe;
import sampo.etcd.mvccpb.KeyValue;
import sampo.history.PastKeys;

/// Brings a range of keys back to a past state.
///
/// 1. [#plan] merges the past key-values with those of one current revision, both in key order. A
///    key whose value and lease are equal needs nothing, so a second run continues the first.
/// 2. Each other key becomes an [UndoStep], which holds the key's mod revision at that revision.
/// 3. [GuardedWrites] runs the steps that write, each only if that mod revision is unchanged.
///
/// An undo is not atomic. It holds one page of each side in memory.
public final class Undo {

  /// The writes besides those of the keys that are gone.
  ///
  /// @param revertChanged whether changed keys get their past value and lease
  /// @param removeNewer whether keys that did not exist are deleted
  /// @param includeLocks whether the keys of locks and elections are written as any other
  public record Options(boolean revertChanged, boolean removeNewer, boolean includeLocks) {}

  private static final int MAX_CACHED_LEASES = 10_000;

  private final Keyspace keyspace;
  private final KeyRange range;
  private final Options options;
  private final @Nullable Function<ByteString, Revisions.Writes> writes;
  private final Map<Long, Boolean> leases = new HashMap<>();

  /// @param writes null to go back to the past state. Otherwise only the [Revisions] after that
  ///   state are taken back, and this tells how a key was written up to the revision of the plan
  public Undo(
      Keyspace keyspace,
      KeyRange range,
      Options options,
      @Nullable Function<ByteString, Revisions.Writes> writes) {
    this.keyspace = keyspace;
    this.range = range;
    this.options = options;
    this.writes = writes;
  }

  /// Finds the steps, in key order, and writes nothing.
  ///
  /// @param past the key-values of the range that are wanted
  /// @param revision the revision to compare them with; 0 for the current one
  /// @return that revision. Undoing to it takes this undo back
  public long plan(PastKeys past, long revision, Consumer<UndoStep> steps) throws IOException {
    var stored = new StoredKeys(keyspace, range, revision);
    var current = new Cursor(stored);
    var wanted = new Cursor(past);
    for (KeyValue then = wanted.next(), now = current.next(); then != null || now != null; ) {
      if (then != null && (now == null || KeyRange.isLess(then.getKey(), now.getKey()))) {
        decide(new UndoStep(Action.RESTORE, then.getKey(), then, null), steps);
        then = wanted.next();
      } else if (now != null) {
        if (then != null && then.getKey().equals(now.getKey())) {
          decide(new UndoStep(Action.REVERT, now.getKey(), then, now), steps);
          then = wanted.next();
        } else {
          decide(new UndoStep(Action.REMOVE, now.getKey(), null, now), steps);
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
  public void apply(PastKeys past, long revision, Consumer<UndoStep> outcomes) throws IOException {
    try (var writes = new GuardedWrites(keyspace, outcomes)) {
      var _ = plan(past, revision, writes);
      writes.finish();
    }
  }

  /// @param write the step that would make the key as it was
  private void decide(UndoStep write, Consumer<UndoStep> steps) {
    if (write.isMetBy(write.current())) {
      return;
    }
    if (writes == null) {
      steps.accept(toPastState(write));
      return;
    }
    switch (writes.apply(write.key())) {
      case NOT_BY_THEM -> {}
      case ONLY_BY_THEM -> steps.accept(unlessHarmful(write));
      case ALSO_LATER -> {
        if (write.current() == null) {
          steps.accept(write.as(Action.KEEP_DELETED));
        } else {
          steps.accept(
              options.revertChanged() ? unlessHarmful(write) : write.as(Action.KEEP_CHANGED));
        }
      }
    }
  }

  private UndoStep toPastState(UndoStep write) {
    if (write.action() == Action.REVERT && !options.revertChanged()) {
      return write.as(Action.KEEP_CHANGED);
    }
    if (write.action() == Action.REMOVE && !options.removeNewer()) {
      return write.as(Action.KEEP_NEWER);
    }
    return unlessHarmful(write);
  }

  /// A key that came back without its lease would never expire. The key of a released lock would
  /// block it until the session ends, and without the key of a held lock it would get two owners.
  private UndoStep unlessHarmful(UndoStep write) {
    if (leases.size() >= MAX_CACHED_LEASES) {
      leases.clear();
    }
    if (write.past() != null
        && write.lease() != 0
        && !leases.computeIfAbsent(write.lease(), keyspace::leaseExists)) {
      return write.as(Action.LEASE_ENDED);
    }
    boolean isLock = isLock(write.past()) || isLock(write.current());
    return isLock && !options.includeLocks() ? write.as(Action.LOCK) : write;
  }

  /// Whether the name of a key ends in `/` and its lease in hexadecimal, as in etcd's locks and
  /// elections. Locks of other forms are not recognized.
  private static boolean isLock(@Nullable KeyValue keyValue) {
    return keyValue != null
        && keyValue.getLease() != 0
        && keyValue.getKey().endsWith(LockRecipe.keyOf(ByteString.EMPTY, keyValue.getLease()));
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
