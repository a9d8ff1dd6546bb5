package sampo.pekko;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorSystem;
import sampo.client.SampoClient;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.KeyRange;
import sampo.pekko.OwnedKeys.Holding;
import sampo.pekko.OwnedKeys.Scope;
import sampo.util.threads.Failures;

/// The sessions of all [SampoLease]s of an actor system. Leases with the same prefix and timeout
/// share one. Thread-safe.
///
/// A lease has a session and a watch of its own if the user may not read all of the prefix, or if
/// that is empty, and so has all keys of the store.
final class LeaseSessions {

  private final ActorSystem<?> system;
  private final Set<ByteString> unreadable = ConcurrentHashMap.newKeySet();

  // Guarded by this.
  private final Map<Scope, OwnedKeys> open = new HashMap<>();
  private boolean isClosed;

  /// Also those that only await the end of their session, which [#close] must not cut off.
  private final Set<OwnedKeys> unended = new HashSet<>();

  /// @param system runs the watches
  LeaseSessions(ActorSystem<?> system) {
    this.system = system;
  }

  /// Puts a key if it is absent.
  ///
  /// @param key begins with `prefix`
  /// @return empty if another owner was faster
  /// @throws IllegalStateException after [#close], because nobody would release the key
  CompletionStage<Optional<Holding>> take(
      SampoClient client, ByteString prefix, ByteString key, ByteString owner, Duration ttl) {
    if (prefix.isEmpty() || unreadable.contains(prefix)) {
      return reserve(client, new Scope(key, ByteString.EMPTY, ttl), key).put(client, key, owner);
    }
    var keys = reserve(client, new Scope(prefix, KeyRange.endOfPrefix(prefix), ttl), key);
    return keys.put(client, key, owner)
        .exceptionallyCompose(failure -> {
          if (keys.hasOpened() || !isDenied(failure)) {
            return CompletableFuture.failedStage(failure);
          }
          unreadable.add(prefix);
          return take(client, prefix, key, owner, ttl);
        });
  }

  private static boolean isDenied(Throwable failure) {
    return Failures.cause(failure) instanceof EtcdException rejected
        && rejected.error() == EtcdError.PERMISSION_DENIED;
  }

  private OwnedKeys reserve(SampoClient client, Scope scope, ByteString key) {
    OwnedKeys keys;
    synchronized (this) {
      if (isClosed) {
        throw new IllegalStateException("the actor system has terminated");
      }
      var known = open.get(scope);
      if (known != null && known.reserve(key)) {
        return known;
      }
      keys = new OwnedKeys(client, system, scope);
      keys.reserve(key);
      open.put(scope, keys);
      unended.add(keys);
    }
    keys.ended().thenRun(() -> forget(scope, keys));
    keys.open();
    return keys;
  }

  private synchronized void forget(Scope scope, OwnedKeys keys) {
    open.remove(scope, keys);
    unended.remove(keys);
  }

  /// Takes all leases from their owners, and releases them.
  CompletableFuture<Void> close() {
    List<OwnedKeys> all;
    synchronized (this) {
      isClosed = true;
      all = List.copyOf(unended);
    }
    return CompletableFuture.allOf(
        all.stream()
            .map(keys -> keys.close().toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new));
  }
}
