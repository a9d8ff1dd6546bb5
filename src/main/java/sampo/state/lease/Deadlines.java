package sampo.state.lease;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import sampo.raft.proposal.wire.LeaseCheckpoint;
import sampo.raft.proposal.wire.LeaseGrantId;

/// The deadlines of all leases, in the memory of the leader, as in etcd's lessor. There is a new
/// instance for each term of a leader. Not thread-safe.
///
/// 1. At the start, each lease gets the time that its last checkpoint has recorded, or else its
///    whole TTL. It also gets one election timeout, because no client could renew a lease during
///    the election.
/// 2. A renewal gives a lease its whole TTL again. If the log has a checkpoint of the lease, that
///    checkpoint is reset through the log first. Otherwise the next leader would use it and end the
///    lease too early. Until the reset is applied the response is [LeaseAnswer.Busy].
/// 3. When its deadline has passed, a lease is due. [#expire] returns the due leases, whose end the
///    caller then proposes. From then on they cannot be renewed.
/// 4. If the end of a lease is not applied in time, the lease is due again and its end is proposed
///    again.
///
/// Lease time is the time of the monotonic clock without its jumps. If the process or the machine
/// was suspended, one election timeout is counted at most, since no client could renew a lease
/// meanwhile. So a lease never ends earlier than was promised.
public final class Deadlines {

  private static final long MILLIS = 1000;
  private static final long NANOS_PER_MILLI = 1_000_000;

  /// The most keys of the leases that end at the same time, unless one lease has more. They may all
  /// be deleted in one batch, which needs memory for each.
  static final int MAX_EXPIRING_KEYS = 10_000;

  private final LeaseTable table;
  private final LeaseTimes times;
  private final LeaseListener leaseListener;
  private final Map<Long, LeaseTimer> tracked = new TreeMap<>();
  private final TimerSlots ends = new TimerSlots(timer -> timer.endAt);
  private final TimerSlots checkpoints = new TimerSlots(timer -> timer.checkpointAt);

  /// The leases whose deadline has passed and whose end is to be proposed: retries first, and then
  /// the oldest.
  private final SequencedSet<LeaseTimer> due =
      new TreeSet<>(
          Comparator.<LeaseTimer, Boolean>comparing(timer -> !timer.expiring)
              .thenComparingLong(timer -> timer.endAt)
              .thenComparingLong(timer -> timer.id));

  /// The leases whose checkpoint is to be reset.
  private final SequencedSet<LeaseTimer> resets = new LinkedHashSet<>();

  /// The leases whose end is proposed but not yet applied, with the number of their keys.
  private final Map<LeaseTimer, Integer> expiring = new HashMap<>();

  private long expiringKeys;

  private long observedNanos;
  private long passedNanos;

  /// Sets the deadlines of all leases at the start of a term.
  ///
  /// @param table must have applied all entries of earlier terms
  /// @param nowNanos the time of [System#nanoTime] or of a similar clock
  public Deadlines(LeaseTable table, LeaseTimes times, LeaseListener leaseListener, long nowNanos) {
    this.table = table;
    this.times = times;
    this.leaseListener = leaseListener;
    this.observedNanos = nowNanos;
    long grace = times.electionTimeout().toMillis();
    for (Lease lease : table.all()) {
      track(lease, grace + lease.remainingOrAll() * MILLIS);
    }
  }

  /// Advances lease time. To be called before any other method.
  public void advance(long nowNanos) {
    long passed = Math.min(nowNanos - observedNanos, times.electionTimeout().toNanos());
    passedNanos += Math.max(0, passed);
    observedNanos = nowNanos;
    for (LeaseTimer lease = ends.poll(now()); lease != null; lease = ends.poll(now())) {
      onTimer(lease);
    }
  }

  private long now() {
    return passedNanos / NANOS_PER_MILLI;
  }

  /// The deadline of a lease that is renewed now. It is rounded up to whole milliseconds, so that
  /// the lease never ends too early.
  private long endOf(Lease lease) {
    return Math.ceilDiv(passedNanos, NANOS_PER_MILLI) + lease.ttl() * MILLIS;
  }

  /// Handles a lease whose timer has fired. A renewal only changes the deadline and not the timer,
  /// so the lease may need a new timer. If the end of the lease was already proposed, the proposal
  /// is probably lost and is made again.
  private void onTimer(LeaseTimer lease) {
    if (lease.deadline > now()) {
      planEnd(lease);
    } else {
      due.add(lease);
    }
  }

  /// @param timer must be neither in `ends` nor in `due`, which are ordered by `endAt`
  private void planEnd(LeaseTimer timer) {
    timer.endAt = timer.deadline;
    ends.add(timer);
  }

  /// To be called when a lease has changed in the table.
  public void changed(long id) {
    Lease lease = table.get(id);
    if (lease == null) {
      forget(tracked.get(id));
    } else {
      track(lease);
    }
  }

  /// Responds to a request.
  public LeaseAnswer answer(LeaseQuestion question) {
    Lease lease = table.get(question.id());
    if (lease == null) {
      return LeaseAnswer.Gone.GONE;
    }
    LeaseTimer timer = track(lease);
    return switch (question.kind()) {
      case RENEW -> renew(timer, lease);
      case TIME_TO_LIVE -> new LeaseAnswer.Alive(secondsLeft(timer), lease.ttl());
    };
  }

  /// Renews a lease, unless its end is proposed or a checkpoint has to be reset first.
  private LeaseAnswer renew(LeaseTimer timer, Lease lease) {
    if (timer.expiring) {
      return LeaseAnswer.Busy.BUSY;
    }
    if (mustReset(timer, lease)) {
      reset(timer, lease);
      return LeaseAnswer.Busy.BUSY;
    }
    timer.deadline = endOf(lease);
    if (due.remove(timer)) {
      planEnd(timer);
    }
    planCheckpoint(timer);
    leaseListener.renewed();
    return new LeaseAnswer.Alive(lease.ttl(), lease.ttl());
  }

  /// Whether the log has, or may soon have, a checkpoint of the lease that is not reset.
  private static boolean mustReset(LeaseTimer timer, Lease lease) {
    if (timer.resetFrom != null && timer.resetFrom != lease && lease.remaining() == 0) {
      timer.resetFrom = null;
      timer.checkpointing = false;
    }
    return lease.remaining() != 0 || timer.checkpointing || timer.resetFrom != null;
  }

  private void reset(LeaseTimer timer, Lease lease) {
    if (timer.resetFrom == null || now() - timer.resetAt > proposalTimeout()) {
      timer.resetFrom = lease;
      timer.resetAt = now();
      resets.add(timer);
    }
  }

  /// The time after which a proposal that is not applied counts as lost, in milliseconds.
  private long proposalTimeout() {
    return 2 * times.electionTimeout().toMillis();
  }

  private long secondsLeft(LeaseTimer timer) {
    return timer.expiring ? 0 : Math.max(0, (timer.deadline - now()) / MILLIS);
  }

  // -- ends

  /// Whether there is a lease whose end can be proposed now.
  public boolean hasDue() {
    return !due.isEmpty() && hasRoomFor(due.getFirst());
  }

  /// Takes the leases whose end is to be proposed now. The caller must have confirmed that it is
  /// still the leader. These leases can no longer be renewed.
  ///
  /// @param renewing whether a lease has a renewal that waits to be executed; it is then not ended
  public List<LeaseGrantId> expire(LongPredicate renewing) {
    List<LeaseGrantId> ended = new ArrayList<>();
    var candidates = due.iterator();
    while (candidates.hasNext() && ended.size() < times.maxExpiring()) {
      LeaseTimer lease = candidates.next();
      if (!hasRoomFor(lease)) {
        break;
      }
      if (lease.expiring || !renewing.test(lease.id)) {
        candidates.remove();
        end(lease);
        ended.add(grantId(lease));
      }
    }
    return ended;
  }

  /// A lease whose end was already proposed is already counted in `expiring`.
  private boolean hasRoomFor(LeaseTimer lease) {
    return lease.expiring
        || expiring.isEmpty()
        || (expiring.size() < times.maxExpiring()
            && expiringKeys + table.keyCount(lease.id) <= MAX_EXPIRING_KEYS);
  }

  private void end(LeaseTimer lease) {
    if (!lease.expiring) {
      lease.expiring = true;
      int keys = table.keyCount(lease.id);
      expiring.put(lease, keys);
      expiringKeys += keys;
    }
    lease.deadline = now() + proposalTimeout();
    planEnd(lease);
  }

  // -- checkpoints

  /// Takes the checkpoints that are to be proposed now.
  ///
  /// @param max the maximum number
  public List<LeaseCheckpoint> checkpoints(int max) {
    List<LeaseCheckpoint> taken = new ArrayList<>();
    while (!resets.isEmpty() && taken.size() < max) {
      taken.add(checkpoint(resets.removeFirst(), 0));
    }
    while (taken.size() < max) {
      LeaseTimer lease = checkpoints.poll(now());
      if (lease == null) {
        break;
      }
      lease.awaitsCheckpoint = false;
      long left = Math.ceilDiv(lease.deadline - now(), MILLIS);
      if (left > 0 && !lease.expiring && lease.resetFrom == null) {
        lease.checkpointing = true;
        taken.add(checkpoint(lease, left));
      }
      planCheckpoint(lease);
    }
    return taken;
  }

  private static LeaseCheckpoint checkpoint(LeaseTimer timer, long remaining) {
    return LeaseCheckpoint.newBuilder().setLease(grantId(timer)).setRemainingTtl(remaining).build();
  }

  private static LeaseGrantId grantId(LeaseTimer timer) {
    return LeaseGrantId.newBuilder().setId(timer.id).setGrant(timer.grant).build();
  }

  private void planCheckpoint(LeaseTimer timer) {
    long interval = times.checkpointInterval().toMillis();
    if (times.checkpoints() && !timer.awaitsCheckpoint && timer.deadline - now() > interval) {
      timer.awaitsCheckpoint = true;
      timer.checkpointAt = now() + interval;
      checkpoints.add(timer);
    }
  }

  // -- the leases

  /// The ids of all leases, ordered by their deadlines.
  public List<Long> byEnd() {
    return tracked.values().stream()
        .sorted(Comparator.comparingLong(timer -> timer.deadline))
        .map(timer -> timer.id)
        .toList();
  }

  /// The timer of a lease. A new lease, or a new grant of an old id, gets its whole TTL from now
  /// on.
  private LeaseTimer track(Lease lease) {
    LeaseTimer known = tracked.get(lease.id());
    if (known == null || !known.isOf(lease)) {
      forget(known);
      return track(lease, endOf(lease));
    }
    if (lease.remaining() != 0) {
      known.checkpointing = false;
    }
    return known;
  }

  private LeaseTimer track(Lease lease, long deadline) {
    var timer = new LeaseTimer(lease);
    timer.deadline = deadline;
    planEnd(timer);
    tracked.put(lease.id(), timer);
    planCheckpoint(timer);
    return timer;
  }

  private void forget(@Nullable LeaseTimer timer) {
    if (timer == null) {
      return;
    }
    tracked.remove(timer.id);
    ends.remove(timer);
    checkpoints.remove(timer);
    due.remove(timer);
    resets.remove(timer);
    Integer keys = expiring.remove(timer);
    if (keys != null) {
      expiringKeys -= keys;
      leaseListener.expired();
    }
  }
}
