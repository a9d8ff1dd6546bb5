package sampo.client;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;
import sampo.client.recipes.CachedKeys;
import sampo.coordination.PrefixCache.Change;
import sampo.etcd.mvccpb.Event;

/// Turns the updates of a watch into the states of whole revisions. It holds back the pages of a
/// list until the last one, and the events of a revision until that is complete. Not thread-safe.
final class WholeRevisions<K, V> {

  private final CachedKeys<K, V> empty;
  private final Queue<Event> incomplete = new ArrayDeque<>();
  private CachedKeys<K, V> keys;
  private long revision;

  /// The pages so far; null while no list is being read.
  private @Nullable CachedKeys<K, V> listed;

  WholeRevisions(KeySpace<K, V> space) {
    this.empty = space.noKeys();
    this.keys = empty;
    this.listed = empty;
  }

  /// The keys at [#revision].
  CachedKeys<K, V> keys() {
    return keys;
  }

  long revision() {
    return revision;
  }

  /// Whether the keys cannot change before a list is complete.
  boolean isListing() {
    return listed != null;
  }

  /// Whether some pages of a list have arrived, and not the last.
  boolean hasPages() {
    return listed != null && listed != empty;
  }

  /// Drops what is held back, and continues from a whole revision. The next updates are a list.
  void restart(CachedKeys<K, V> whole, long itsRevision) {
    incomplete.clear();
    keys = whole;
    revision = itsRevision;
    listed = empty;
  }

  /// @return the changes of [#keys], in their order
  List<Change<K, V>> apply(WatchUpdate update) {
    if (update instanceof WatchUpdate.Events changes) {
      incomplete.addAll(changes.events());
      return advanceTo(changes.revision());
    } else if (update instanceof WatchUpdate.Progress progress) {
      return advanceTo(progress.revision());
    } else if (update instanceof WatchUpdate.Listed page) {
      return add(page);
    } else if (update instanceof WatchUpdate.Compacted) {
      restart(keys, revision);
    }
    return List.of();
  }

  private List<Change<K, V>> advanceTo(long complete) {
    var changes = new ArrayList<Change<K, V>>();
    while (!incomplete.isEmpty() && incomplete.element().getKv().getModRevision() <= complete) {
      var event = incomplete.remove();
      var stored = event.getKv();
      var before = keys;
      boolean isDeletion = event.getType() == Event.EventType.DELETE;
      keys = isDeletion ? before.without(stored.getKey()) : before.with(stored);
      keys.changeOf(stored.getKey(), before).ifPresent(changes::add);
    }
    revision = complete;
    return changes;
  }

  private List<Change<K, V>> add(WatchUpdate.Listed page) {
    var all = listed == null ? empty : listed;
    for (var stored : page.pairs()) {
      all = all.with(stored);
    }
    if (!page.isLast()) {
      listed = all;
      return List.of();
    }
    var changes = all.since(keys);
    keys = all;
    revision = page.revision();
    listed = null;
    return changes;
  }
}
