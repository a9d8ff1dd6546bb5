package sampo.tools.verify.leases;

import static sampo.tools.verify.Guarantee.KEY_HAS_LAST_LEASE;
import static sampo.tools.verify.Guarantee.NEVER_WRONG;

import com.google.protobuf.ByteString;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import sampo.etcd.mvccpb.Event;
import sampo.etcd.mvccpb.KeyValue;
import sampo.tools.verify.Guarantee;
import sampo.tools.verify.Violation;
import sampo.tools.verify.watches.EventHistory;

/// Checks which lease each key belongs to: the lease of its last put, no lease after a put without
/// one, and the same lease as before after a put with `ignore_lease`. This also holds for a put
/// without a response, if it took effect. No two puts of a key have the same value.
final class KeyLeaseChecker {

  private record PutId(ByteString key, ByteString value) {}

  private final EventHistory eventHistory;
  private final Map<PutId, Event> puts = new HashMap<>();
  private final Consumer<Violation> violations;

  /// @param eventHistory the events of the keys of leases, which no client deletes
  KeyLeaseChecker(EventHistory eventHistory, Consumer<Violation> violations) {
    this.eventHistory = eventHistory;
    this.violations = violations;
    eventHistory
        .events()
        .filter(event -> event.getType() == Event.EventType.PUT)
        .forEach(event -> puts.put(putId(event.getKv()), event));
  }

  private static PutId putId(KeyValue pair) {
    return new PutId(pair.getKey(), pair.getValue());
  }

  /// Judges all puts of keys that belong, or may have belonged, to a lease.
  void judge(LeaseHistory lease) {
    lease.operations(LeaseOperation.Put.class).forEach(put -> judge(lease, put));
  }

  private void judge(LeaseHistory lease, LeaseOperation.Put put) {
    Optional<Event> found = Optional.ofNullable(puts.get(new PutId(put.key(), put.value())));
    boolean isLost =
        put.revision().isPresent()
            && found
                .filter(event -> event.getKv().getModRevision() == put.revision().getAsLong())
                .isEmpty();
    if (isLost) {
      report(NEVER_WRONG, lease.toString(), "was given a key that it does not have: " + put);
    }
    found.ifPresent(event -> judge(lease, put, event));
  }

  private void judge(LeaseHistory lease, LeaseOperation.Put put, Event event) {
    long had = event.getPrevKv().getLease();
    long has = event.getKv().getLease();
    boolean isRight =
        switch (put) {
          case LeaseOperation.Attached _ -> has == lease.id();
          case LeaseOperation.Detached _ -> has == 0;
          case LeaseOperation.Kept _ -> has == had && event.getPrevKv().getModRevision() != 0;
        };
    if (!isRight) {
      report(
          KEY_HAS_LAST_LEASE,
          lease.toString(),
          "has the key %s, which belongs to lease %x after %x: %s"
              .formatted(name(put.key()), has, had, put));
    }
  }

  /// Judges the deletions: each revision deletes the keys of one lease only, and no key without a
  /// lease.
  void judgeDeletions() {
    var deletionsByRevision = new TreeMap<Long, List<Event>>();
    eventHistory
        .events()
        .filter(event -> event.getType() == Event.EventType.DELETE)
        .forEach(event ->
            deletionsByRevision.merge(
                event.getKv().getModRevision(), List.of(event), KeyLeaseChecker::concat));
    deletionsByRevision.forEach((revision, deletions) -> {
      var leases = new TreeSet<Long>();
      deletions.forEach(event -> leases.add(event.getPrevKv().getLease()));
      if (leases.size() > 1 || leases.contains(0L)) {
        List<String> keys = deletions.stream().map(event -> name(event.getKv().getKey())).toList();
        report(
            KEY_HAS_LAST_LEASE,
            "the end of a lease",
            "deleted at %d %s, which belong to the leases %s (0 is none)"
                .formatted(revision, keys, leases));
      }
    });
  }

  private static List<Event> concat(List<Event> some, List<Event> more) {
    return Stream.concat(some.stream(), more.stream()).toList();
  }

  private static String name(ByteString key) {
    return key.toStringUtf8();
  }

  private void report(Guarantee guarantee, String who, String what) {
    violations.accept(new Violation(guarantee, who, what));
  }
}
