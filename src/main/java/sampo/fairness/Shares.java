package sampo.fairness;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Divides service equally among keys, by start-time fair queuing (Goyal, Vin and Cheng, 1996).
///
/// Each key has a tag: the cost that it has been served, counted from the virtual time at which it
/// arrived. The lowest tag is next. A key without work stays until it would be next, so that a
/// client does not lose its debt by sending one request at a time.
///
/// @param <V> the waiting work of a key
final class Shares<K, V extends Shares.Work> {

  /// Waiting work.
  interface Work {
    /// The sum of the costs, each of which is positive.
    long cost();

    default boolean isEmpty() {
      return cost() == 0;
    }
  }

  private final class Share implements Comparable<Share> {
    final K key;
    final V work = newWork.get();
    final long arrival = arrivals++;
    long tag = virtualTime;

    Share(K key) {
      this.key = key;
    }

    @Override
    public int compareTo(Share other) {
      // By difference, because tags may overflow.
      return tag != other.tag ? Long.signum(tag - other.tag) : Long.compare(arrival, other.arrival);
    }
  }

  private final Supplier<V> newWork;
  private final Map<K, Share> byKey = new LinkedHashMap<>();
  private final TreeSet<Share> byTag = new TreeSet<>();
  private long virtualTime;
  private long arrivals;

  Shares(Supplier<V> newWork) {
    this.newWork = newWork;
  }

  /// The work of a key, which is created if the key is new.
  V of(K key) {
    return share(key).work;
  }

  private Share share(K key) {
    var share = byKey.get(key);
    if (share == null) {
      share = new Share(key);
      byKey.put(key, share);
      byTag.add(share);
    }
    return share;
  }

  /// The work of a key; null if the key is unknown.
  @Nullable V find(K key) {
    var share = byKey.get(key);
    return share == null ? null : share.work;
  }

  /// The work with the greatest cost; null if there is none.
  @Nullable V heaviest() {
    V heaviest = null;
    for (var share : byKey.values()) {
      if (share.work.cost() > (heaviest == null ? 0 : heaviest.cost())) {
        heaviest = share.work;
      }
    }
    return heaviest;
  }

  /// The work that is next; null if there is none.
  @Nullable V next() {
    while (!byTag.isEmpty()) {
      var first = byTag.first();
      if (first.tag - virtualTime > 0) {
        virtualTime = first.tag;
      }
      if (!first.work.isEmpty()) {
        return first.work;
      }
      byKey.remove(byTag.removeFirst().key);
    }
    return null;
  }

  /// Counts service that a key has received.
  void charge(K key, long cost) {
    var share = share(key);
    byTag.remove(share);
    share.tag += cost;
    byTag.add(share);
    if (share.work.isEmpty()) {
      // Otherwise a stream of new keys would stop the virtual time, and starve the old keys.
      virtualTime += Math.ceilDiv(cost, byKey.size());
    }
  }

  /// The work of all keys, in the order of their turns.
  Collection<V> all() {
    return byTag.stream().map(share -> share.work).toList();
  }

  void clear() {
    if (!byKey.isEmpty()) {
      byKey.clear();
      byTag.clear();
    }
  }
}
