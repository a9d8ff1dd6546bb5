package sampo.pekko;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import sampo.client.WatchUpdate;
import sampo.etcd.mvccpb.Event;
import sampo.etcd.mvccpb.KeyValue;

/// The state of [OwnedKeys]: which keys of a session have an owner in this process, and which are
/// orphans. Not thread-safe.
///
/// A key with the revision at which it was put is a *fence*. The response to a put and its event
/// arrive in any order, and a put without a response may take effect at any later time. So:
///
/// - A fence is lost when the watch shows any later change of its key.
/// - A key of the session that the watch shows, and that is no fence of an owner, is an orphan.
///   While a put of that key is in progress, it may still get an owner.
///
/// @param <O> an owner
final class KeyOwners<O> {

  private record Fence<O>(long revision, O owner) {}

  private final Map<ByteString, Fence<O>> fences = new HashMap<>();
  private final Map<ByteString, Long> orphans = new HashMap<>();

  /// The number of puts in progress for each key.
  private final Map<ByteString, Integer> puts = new HashMap<>();

  /// The keys of the session in the pages of a list that is not complete.
  private final Map<ByteString, Long> listed = new HashMap<>();

  /// The last revision whose changes the watch has shown.
  private long watched;

  private boolean isCleared;

  void beginPut(ByteString key) {
    puts.merge(key, 1, Integer::sum);
  }

  void endPut(ByteString key) {
    puts.computeIfPresent(key, (same, count) -> count == 1 ? null : count - 1);
  }

  /// Notes a put that has succeeded, before its [#endPut].
  ///
  /// @return the owner that has lost the key: this one if the key has changed since, or an earlier
  ///   one whose loss the watch has not shown yet
  Optional<O> own(ByteString key, long revision, O owner) {
    boolean isShown = orphans.remove(key, revision);
    var other = fences.get(key);
    if ((watched >= revision && !isShown) || (other != null && other.revision > revision)) {
      return Optional.of(owner);
    }
    fences.put(key, new Fence<>(revision, owner));
    return Optional.ofNullable(other).map(Fence::owner);
  }

  /// Makes a fence an orphan, unless it is lost.
  void release(ByteString key, long revision) {
    var fence = fences.get(key);
    if (fence != null && fence.revision == revision) {
      fences.remove(key);
      orphans.put(key, revision);
    }
  }

  /// Notes that a key no longer exists with this revision.
  void deleted(ByteString key, long revision) {
    orphans.remove(key, revision);
  }

  /// The orphans that can get no owner any more, with their revisions.
  Map<ByteString, Long> garbage() {
    var garbage = new HashMap<>(orphans);
    garbage.keySet().removeIf(key -> isCleared || puts.containsKey(key));
    return garbage;
  }

  /// Whether nobody needs the session.
  boolean isIdle() {
    return fences.isEmpty() && puts.isEmpty();
  }

  List<O> all() {
    return fences.values().stream().map(Fence::owner).toList();
  }

  /// Forgets all keys for good. None is garbage afterwards, also if an update that was in flight
  /// shows it: its owner may still be stopping, and the key ends with the session.
  ///
  /// @return their owners
  List<O> clear() {
    var owners = all();
    isCleared = true;
    fences.clear();
    orphans.clear();
    return owners;
  }

  /// Applies an update of the watch.
  ///
  /// @param lease that of the session
  /// @return the owners that have lost their keys
  List<O> apply(WatchUpdate update, long lease) {
    List<O> losers = new ArrayList<>();
    if (update instanceof WatchUpdate.Events changes) {
      changes.events().forEach(event -> change(event, lease, losers));
      watched = changes.revision();
    } else if (update instanceof WatchUpdate.Compacted) {
      listed.clear();
    } else if (update instanceof WatchUpdate.Listed page) {
      page.pairs().stream()
          .filter(pair -> pair.getLease() == lease)
          .forEach(pair -> listed.put(pair.getKey(), pair.getModRevision()));
      if (page.isLast()) {
        endList(page.revision(), losers);
      }
    }
    return losers;
  }

  private void change(Event event, long lease, List<O> losers) {
    KeyValue changed = event.getKv();
    var fence = fences.get(changed.getKey());
    if (fence != null && changed.getModRevision() <= fence.revision) {
      return;
    }
    if (fence != null) {
      fences.remove(changed.getKey());
      losers.add(fence.owner);
    }
    if (event.getType() == Event.EventType.PUT && changed.getLease() == lease) {
      orphans.put(changed.getKey(), changed.getModRevision());
    } else {
      orphans.remove(changed.getKey());
    }
  }

  /// A compaction has removed events, so the list tells which fences are left.
  private void endList(long revision, List<O> losers) {
    for (var all = fences.entrySet().iterator(); all.hasNext(); ) {
      var next = all.next();
      var fence = next.getValue();
      if (fence.revision > revision) {
        listed.remove(next.getKey());
      } else if (!listed.remove(next.getKey(), fence.revision)) {
        all.remove();
        losers.add(fence.owner);
      }
    }
    orphans.clear();
    orphans.putAll(listed);
    listed.clear();
    watched = revision;
  }
}
