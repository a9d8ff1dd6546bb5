package sampo.service.request;

import actors.RaftStatus;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.raft.MemberId;
import sampo.raft.Quorum;
import sampo.raft.proposal.TimeoutCause;

/// Remembers which leader this member has known since when, and determines from this why a request
/// timed out. The rules are those of etcd's `parseProposeCtxErr`:
///
/// 1. If there has been no leader since the request began, the request was never proposed:
///    CONTEXT_DEADLINE_EXCEEDED.
/// 2. If there is no leader now: TIMEOUT.
/// 3. If the request began at most two election timeouts before the leader was elected, the
///    previous leader may have lost it: TIMEOUT_DUE_TO_LEADER_FAIL.
/// 4. If this member lost its connection to the leader, or as the leader to a quorum, since the
///    request began: TIMEOUT_DUE_TO_CONNECTION_LOST.
/// 5. Otherwise: TIMEOUT.
///
/// Thread-safe.
public final class LeaderHistory implements TimeoutCause {

  private static final int KEPT_CHANGES = 20;

  /// Knows for how long the connections to the peers have been alive.
  @FunctionalInterface
  public interface Connections {
    /// Treats all connections as permanently alive.
    Connections UNKNOWN = (_, _) -> true;

    /// Returns whether the connection to a peer has been alive without interruption since `nanos`,
    /// in units of [System#nanoTime].
    boolean holdSince(MemberId member, long nanos);
  }

  /// A leader, and when this member first knew it.
  ///
  /// @param leader null if this member knew no leader
  /// @param sinceNanos in units of [System#nanoTime]
  private record Sighting(@Nullable MemberId leader, long sinceNanos) {}

  private final Supplier<RaftStatus> status;
  private final Connections connections;
  private final long twoElectionsNanos;
  private final LongSupplier nanoTime;
  private volatile Sighting last;

  /// The latest changes, the newest last.
  private final Deque<Change> changes = new ArrayDeque<>();

  private final Deque<Outage> outages = new ArrayDeque<>();

  /// A change of leaders.
  ///
  /// @param from the leader before; null if this member had known none
  /// @param nanos when this member learned it, in units of [System#nanoTime]
  public record Change(@Nullable MemberId from, MemberId to, long term, long nanos) {}

  /// A time in which this member knew no leader, and that was longer than a usual election.
  ///
  /// @param sinceNanos in units of [System#nanoTime]
  public record Outage(long sinceNanos, Duration duration, boolean hasEnded) {}

  /// Records the current leader.
  ///
  /// @param electionTimeout the minimum election timeout of the cluster
  /// @param nanoTime the clock, in the units of [System#nanoTime]
  public LeaderHistory(
      Supplier<RaftStatus> status,
      Connections connections,
      Duration electionTimeout,
      LongSupplier nanoTime) {
    this.status = status;
    this.connections = connections;
    this.twoElectionsNanos = 2 * electionTimeout.toNanos();
    this.nanoTime = nanoTime;
    this.last = new Sighting(status.get().leader(), nanoTime.getAsLong());
  }

  /// Whether this member hears from a peer.
  public boolean isConnected(MemberId peer) {
    return connections.holdSince(peer, nanoTime.getAsLong());
  }

  /// Records the current leader. Must be called several times a second.
  public void observe() {
    var leader = status.get().leader();
    var before = last;
    if (leader == null ? before.leader != null : !leader.equals(before.leader)) {
      long now = nanoTime.getAsLong();
      last = new Sighting(leader, now);
      if (leader != null) {
        note(leader, now);
        noteOutage(before, now);
      }
    }
  }

  /// Two threads may observe the same change.
  private synchronized void note(MemberId leader, long now) {
    long term = status.get().term();
    var before = changes.peekLast();
    if (before != null && before.to.equals(leader) && before.term == term) {
      return;
    }
    changes.add(new Change(before == null ? null : before.to, leader, term, now));
    if (changes.size() > KEPT_CHANGES) {
      changes.remove();
    }
  }

  private synchronized void noteOutage(Sighting before, long now) {
    var known = outages.peekLast();
    if (isOutage(before, now) && (known == null || known.sinceNanos != before.sinceNanos)) {
      outages.add(new Outage(before.sinceNanos, Duration.ofNanos(now - before.sinceNanos), true));
      if (outages.size() > KEPT_CHANGES) {
        outages.remove();
      }
    }
  }

  private boolean isOutage(Sighting seen, long now) {
    return seen.leader == null && now - seen.sinceNanos > twoElectionsNanos;
  }

  /// The latest outages since the start of this member, the oldest first.
  public synchronized List<Outage> outages() {
    var all = new ArrayList<>(outages);
    var seen = last;
    long now = nanoTime.getAsLong();
    if (isOutage(seen, now)) {
      all.add(new Outage(seen.sinceNanos, Duration.ofNanos(now - seen.sinceNanos), false));
    }
    return all;
  }

  /// The latest changes of leaders since the start of this member, the oldest first.
  public synchronized List<Change> changes() {
    return List.copyOf(changes);
  }

  @Override
  public EtcdError of(long sinceNanos) {
    observe();
    var seen = last;
    if (seen.leader == null) {
      // Rules 1 and 2.
      return seen.sinceNanos - sinceNanos <= 0
          ? EtcdError.CONTEXT_DEADLINE_EXCEEDED
          : EtcdError.TIMEOUT;
    }
    if (sinceNanos - seen.sinceNanos < 0
        && sinceNanos - (seen.sinceNanos - twoElectionsNanos) > 0) {
      return EtcdError.TIMEOUT_DUE_TO_LEADER_FAIL;
    }
    return hasBeenConnected(seen.leader, sinceNanos)
        ? EtcdError.TIMEOUT
        : EtcdError.TIMEOUT_DUE_TO_CONNECTION_LOST;
  }

  /// Whether the connection to the leader has been alive since then; on the leader itself, the
  /// connections to a quorum.
  private boolean hasBeenConnected(MemberId leader, long sinceNanos) {
    var now = status.get();
    if (!leader.equals(now.self())) {
      return connections.holdSince(leader, sinceNanos);
    }
    long connected =
        now.voters().stream()
            .filter(voter -> voter.equals(leader) || connections.holdSince(voter, sinceNanos))
            .count();
    return new Quorum(now.voters().size()).isReachedBy((int) connected);
  }
}
