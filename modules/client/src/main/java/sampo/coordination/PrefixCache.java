package sampo.coordination;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeoutException;

/// A local, read-only copy of all keys with a prefix, which follows the cluster until it or its
/// client is closed. Thread-safe.
///
/// Each [View] is the state of one revision: it never has half of a transaction, or half of a list.
/// After a compaction or a restore the cache lists the keys again, and keeps its last view until
/// that list is complete. If the members reject it, that is logged, and it tries again every
/// second.
///
/// @param <K> the type of the keys, without the prefix
/// @param <V> the type of the values
public interface PrefixCache<K, V> extends AutoCloseable {

  /// The keys at one revision. It never changes.
  ///
  /// @param revision 0 before the first list is complete
  /// @param entries in the order of the bytes of the keys; unmodifiable
  /// @param malformed the keys, with the prefix, that `entries` lacks because a codec cannot decode
  ///   them or their values. Each is logged.
  /// @param isStale whether the cache did not follow the cluster when the view was taken: before
  ///   the first list, while it lists again, after it is closed, and when it may lack writes that
  ///   are older than twice `sampo.client.attempt-timeout`. A view that is not stale may still lack
  ///   the newest writes; see [PrefixCache#await(long, Duration)].
  record View<K, V>(long revision, Map<K, V> entries, Set<ByteString> malformed, boolean isStale) {}

  /// A change of one entry.
  ///
  /// @param before empty if the entry is new
  /// @param after empty if the entry is gone
  record Change<K, V>(K key, Optional<V> before, Optional<V> after) {}

  /// Learns of each view with other keys or values, and of each change of [View#isStale].
  @FunctionalInterface
  interface Listener<K, V> {

    /// Called once at a time for all listeners of a cache. The cache waits for it, and becomes
    /// stale if that takes long. An exception is logged, and has no other effect.
    ///
    /// @param changes lead from the listener's last view to this one, in their order. After a new
    ///   list they are the difference between the two.
    void changed(View<K, V> view, List<Change<K, V>> changes);
  }

  /// The newest view. It neither blocks nor copies the entries.
  View<K, V> view();

  /// Blocks until the cache has a view that is not stale.
  ///
  /// @throws TimeoutException with the last failure of the cache as its cause, if there is one
  /// @throws IllegalStateException if the cache is closed
  default View<K, V> await(Duration atMost) throws InterruptedException, TimeoutException {
    return await(0, atMost);
  }

  /// As [#await(Duration)], for a view of this revision or a later one. With the revision of a
  /// write, a process reads what it has written.
  View<K, V> await(long revision, Duration atMost) throws InterruptedException, TimeoutException;

  /// Adds a listener. Its first call has the present view, with a change for each entry, so it
  /// misses nothing.
  void addListener(Listener<K, V> listener);

  /// Removes a listener. A call that has begun is not awaited.
  void removeListener(Listener<K, V> listener);

  /// Stops following the cluster. The last view stays, and is stale. Listeners are not told of
  /// that, and one call that is under way is not awaited. A second call is harmless.
  @Override
  void close();
}
