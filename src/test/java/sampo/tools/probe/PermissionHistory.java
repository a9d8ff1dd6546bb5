package sampo.tools.probe;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.mvccpb.Event;
import sampo.tools.verify.permissions.KeySpan;
import sampo.tools.verify.permissions.PermissionChange;
import sampo.tools.verify.permissions.WatchDecision;

/// Records the changes of permissions, the writes to the keys that they protect, and the decisions
/// of members about watchers.
final class PermissionHistory {

  private static final int KEYS = 6;

  private final Keys keys;
  private final Queue<PermissionChange> changes = new ConcurrentLinkedQueue<>();
  private final Queue<WatchDecision> decisions = new ConcurrentLinkedQueue<>();
  private final Map<ByteString, Put> puts = new ConcurrentHashMap<>();
  private volatile @Nullable String user;

  /// A write to one of the keys.
  ///
  /// @param sent when the request was sent, on the common clock of all clients
  record Put(ByteString key, ByteString value, long sent) {}

  PermissionHistory(Plan plan) {
    this.keys = Keys.protectedByPermissions(plan);
  }

  /// Returns the user whose permissions change at present; the password is the same as the name.
  Optional<String> user() {
    return Optional.ofNullable(user);
  }

  void setUser(@Nullable String newUser) {
    user = newUser;
  }

  /// Returns a random range of the keys.
  static KeySpan randomSpan(RandomGenerator random) {
    int first = random.nextInt(KEYS);
    return new KeySpan(first, first + 1 + random.nextInt(KEYS - first));
  }

  ByteString first(KeySpan span) {
    return keys.named(letter(span.first()));
  }

  ByteString end(KeySpan span) {
    return keys.named(letter(span.end()));
  }

  private static String letter(int number) {
    return String.valueOf((char) ('a' + number));
  }

  /// Returns a request that writes one of the keys, and records it.
  ///
  /// @param value a value that no other request has
  PutRequest put(RandomGenerator random, String value, long now) {
    PutRequest request = Keys.put(keys.named(letter(random.nextInt(KEYS))), value);
    puts.put(request.getValue(), new Put(request.getKey(), request.getValue(), now));
    return request;
  }

  /// Returns the write that has caused an event; empty if it is not one of ours.
  Optional<Put> cause(Event event) {
    return Optional.ofNullable(puts.get(event.getKv().getValue()));
  }

  /// Returns all writes that were sent.
  List<Put> puts() {
    return List.copyOf(puts.values());
  }

  void addChange(PermissionChange change) {
    changes.add(change);
  }

  void addDecision(WatchDecision decision) {
    decisions.add(decision);
  }

  List<PermissionChange> changes() {
    return List.copyOf(changes);
  }

  List<WatchDecision> decisions() {
    return List.copyOf(decisions);
  }
}
