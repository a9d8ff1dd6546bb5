package sampo.peerport;

import actors.Raft;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import sampo.raft.MemberId;

/// Counts the heartbeats of this member, while it is the leader, to peers that do not answer.
///
/// Remoting does not report lost messages. But a peer answers each heartbeat at once, without a
/// write to disk. So a peer that has answered no heartbeat for an election timeout counts as
/// unreachable, and each further heartbeat to it counts as failed until it answers again.
///
/// If this member sends no heartbeats for an election timeout, because it is not the leader or its
/// process was paused, the time starts again. Thread-safe.
public final class UnansweredHeartbeats {

  private final LongSupplier nanoTime;
  private final long timeoutNanos;
  private final Map<MemberId, Peer> peers = new ConcurrentHashMap<>();

  /// @param timeout the time without an answer after which heartbeats count as failed
  public UnansweredHeartbeats(LongSupplier nanoTime, Duration timeout) {
    this.nanoTime = nanoTime;
    this.timeoutNanos = timeout.toNanos();
  }

  /// Called before a message is sent to another member.
  public void sent(MemberId to, Raft.Rpc message) {
    if (message instanceof Raft.Heartbeat) {
      peers.computeIfAbsent(to, _ -> new Peer()).sent(nanoTime.getAsLong());
    }
  }

  /// Called when a peer has answered a heartbeat.
  void answered(MemberId from) {
    var peer = peers.get(from);
    if (peer != null) {
      peer.answered();
    }
  }

  /// The number of failed heartbeats to each peer.
  Map<MemberId, Long> counts() {
    return peers.entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getKey, peer -> peer.getValue().count()));
  }

  private final class Peer {
    private boolean awaited;

    /// The time of the first unanswered heartbeat.
    private long sinceNanos;

    /// The time of the last heartbeat.
    private long lastNanos;

    private long count;

    synchronized void sent(long now) {
      if (!awaited || now - lastNanos >= timeoutNanos) {
        awaited = true;
        sinceNanos = now;
      } else if (now - sinceNanos >= timeoutNanos) {
        count++;
      }
      lastNanos = now;
    }

    synchronized void answered() {
      awaited = false;
    }

    synchronized long count() {
      return count;
    }
  }
}
