package sampo.tools.verify.leases;

import static sampo.tools.verify.Guarantee.LEASE_ENDS;
import static sampo.tools.verify.Guarantee.LEASE_ENDS_FOR_GOOD;
import static sampo.tools.verify.Guarantee.LEASE_NOT_ENDED_EARLY;
import static sampo.tools.verify.Guarantee.LEASE_NOT_SHORTER_THAN_ASKED;
import static sampo.tools.verify.Guarantee.LEASE_REPORTED_GONE;
import static sampo.tools.verify.Guarantee.LEASE_TAKES_ITS_KEYS;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;
import sampo.etcd.mvccpb.Event;
import sampo.etcd.mvccpb.KeyValue;
import sampo.tools.verify.Guarantee;
import sampo.tools.verify.Violation;
import sampo.tools.verify.watches.EventHistory;

/// Compares the responses about leases with the events of their keys.
///
/// A client observes a deletion some time after it happened. So if it observes the deletion before
/// the TTL is over, the lease ended too early, however slow the machine is. A late end is only
/// judged when the workload is over, because each new leader may extend a lease.
public final class LeaseChecker {

  private final EventHistory eventHistory;
  private final LongUnaryOperator seenAt;
  private final Consumer<Violation> violations;

  /// @param eventHistory the events of the keys of leases, until all leases should have ended
  /// @param seenAt returns when a client first observed a revision, on the clock of the lease
  ///   clients; [Long#MAX_VALUE] if no client did
  public LeaseChecker(
      EventHistory eventHistory, LongUnaryOperator seenAt, Consumer<Violation> violations) {
    this.eventHistory = eventHistory;
    this.seenAt = seenAt;
    this.violations = violations;
  }

  /// Judges all leases that keys were ever attached to.
  public void judge(List<LeaseHistory> leases) {
    KeyLeaseChecker keyChecker = new KeyLeaseChecker(eventHistory, violations);
    leases.forEach(keyChecker::judge);
    keyChecker.judgeDeletions();
    leases.forEach(this::judge);
  }

  private void judge(LeaseHistory lease) {
    List<Long> ends =
        eventHistory
            .events()
            .filter(event -> isEndOf(lease, event))
            .map(event -> event.getKv().getModRevision())
            .distinct()
            .toList();
    if (ends.size() > 1) {
      report(LEASE_TAKES_ITS_KEYS, lease, "took its keys in several revisions: " + ends);
    }
    reportRemainingKeys(lease, ends.isEmpty() ? Long.MAX_VALUE : ends.getLast());
    reportLateKeys(lease, ends.isEmpty() ? Long.MAX_VALUE : ends.getFirst());
    long gone = ends.isEmpty() ? Long.MAX_VALUE : seenAt.applyAsLong(ends.getFirst());
    checkNotEarly(lease, gone, "its keys were deleted");
    lease
        .operations(LeaseOperation.NotFound.class)
        .forEach(notFound -> checkNotEarly(lease, notFound.received(), "it was reported missing"));
    checkNotRenewed(lease, gone);
    checkRevoked(lease);
    checkResponses(lease);
  }

  private static boolean isEndOf(LeaseHistory lease, Event event) {
    return event.getType() == Event.EventType.DELETE && event.getPrevKv().getLease() == lease.id();
  }

  /// Reports keys that belonged to the lease when it ended and still exist, and keys of a lease
  /// that has not ended.
  private void reportRemainingKeys(LeaseHistory lease, long end) {
    for (KeyValue pair : keysAt(lease, end)) {
      String key = pair.getKey().toStringUtf8();
      if (end == Long.MAX_VALUE) {
        report(LEASE_ENDS, lease, "should have ended and still has " + key);
      } else {
        report(
            LEASE_TAKES_ITS_KEYS,
            lease,
            "ended at %d and has %s, put at %d".formatted(end, key, pair.getModRevision()));
      }
    }
  }

  /// Reports keys that were attached after the lease had ended.
  private void reportLateKeys(LeaseHistory lease, long end) {
    long over = Math.min(end, revocations(lease).min().orElse(Long.MAX_VALUE));
    eventHistory
        .events()
        .map(Event::getKv)
        .filter(pair -> pair.getLease() == lease.id() && pair.getModRevision() > over)
        .forEach(pair ->
            report(
                LEASE_TAKES_ITS_KEYS,
                lease,
                "ended by %d and was given %s at %d"
                    .formatted(over, pair.getKey().toStringUtf8(), pair.getModRevision())));
  }

  /// Returns the store revisions in the responses to the revocation of a lease.
  private static LongStream revocations(LeaseHistory lease) {
    return lease
        .operations(LeaseOperation.Revoked.class)
        .flatMapToLong(revoked -> revoked.revision().stream());
  }

  /// Returns the pairs that belong to the lease at a revision.
  private List<KeyValue> keysAt(LeaseHistory lease, long revision) {
    var last = new HashMap<ByteString, KeyValue>();
    eventHistory
        .events()
        .map(Event::getKv)
        .takeWhile(pair -> pair.getModRevision() <= revision)
        .forEach(pair -> last.put(pair.getKey(), pair));
    return last.values().stream()
        .filter(pair -> pair.getLease() == lease.id())
        .sorted(Comparator.comparingLong(KeyValue::getModRevision))
        .toList();
  }

  private void checkNotEarly(LeaseHistory lease, long nanos, String what) {
    if (lease.isRevokedBefore(nanos)) {
      return;
    }
    lease
        .operations(LeaseOperation.Confirmed.class)
        .filter(confirmed -> confirmed.sent() < nanos)
        .mapToLong(confirmed -> confirmed.sent() + confirmed.ttl().toNanos())
        .max()
        .ifPresent(due -> {
          if (nanos < due) {
            long early = Duration.ofNanos(due - nanos).toMillis();
            report(
                LEASE_NOT_ENDED_EARLY, lease, what + " " + early + " ms before the end of its TTL");
          }
        });
  }

  /// Returns when a client first knew that the lease had ended.
  ///
  /// @param gone when the deletion of its keys was observed
  private static long knownEnd(LeaseHistory lease, long gone) {
    return Math.min(
        gone,
        lease
            .operations(LeaseOperation.Revoked.class)
            .filter(revoked -> revoked.revision().isPresent())
            .mapToLong(LeaseOperation.Revoked::received)
            .min()
            .orElse(Long.MAX_VALUE));
  }

  /// @param gone when the deletion of its keys was observed
  private void checkNotRenewed(LeaseHistory lease, long gone) {
    long knownEnd = knownEnd(lease, gone);
    lease
        .operations(LeaseOperation.Confirmed.class)
        .filter(confirmed -> confirmed.sent() > knownEnd)
        .forEach(confirmed ->
            report(LEASE_ENDS_FOR_GOOD, lease, "had ended and was renewed: " + confirmed));
  }

  /// A keep-alive stream stays open when a lease ends. A member that stops may close the stream,
  /// but not with a status that is about the lease.
  private void checkResponses(LeaseHistory lease) {
    lease
        .operations(LeaseOperation.Granted.class)
        .filter(granted -> granted.ttl().compareTo(granted.requestedTtl()) < 0)
        .forEach(granted ->
            report(LEASE_NOT_SHORTER_THAN_ASKED, lease, "is shorter than requested: " + granted));
    lease
        .operations(LeaseOperation.StreamClosed.class)
        .filter(closed -> closed.status().equals("NOT_FOUND") || closed.status().equals("OK"))
        .forEach(
            closed -> report(LEASE_REPORTED_GONE, lease, "closed a keep-alive stream: " + closed));
  }

  private void checkRevoked(LeaseHistory lease) {
    revocations(lease)
        .forEach(revision ->
            keysAt(lease, revision)
                .forEach(pair ->
                    report(
                        LEASE_TAKES_ITS_KEYS,
                        lease,
                        "was revoked by %d and has %s"
                            .formatted(revision, pair.getKey().toStringUtf8()))));
  }

  private void report(Guarantee guarantee, LeaseHistory lease, String what) {
    violations.accept(new Violation(guarantee, lease.toString(), what));
  }
}
