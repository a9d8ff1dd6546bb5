package simulation;

import actors.Raft;
import actors.peers.PeerMessage;
import checkers.Checker;
import checkers.Property;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.random.RandomGenerator;
import sampo.raft.EntryId;
import sampo.raft.MemberId;

/// A process that sends messages of Raft to the members, but is none of them: a member of another
/// cluster that has the same ids, or one that this cluster does not know, or one that takes a
/// member for another one. No actor may handle its messages, so it changes no run.
final class ForeignMember implements Checker {

  private static final MemberId UNKNOWN = new MemberId(99);

  /// An index that no log reaches.
  private static final long FAR_AHEAD = 1L << 40;

  private final SimulatedCluster cluster;
  private final RandomGenerator random;
  private final long interval;
  private final Set<Object> sent = Collections.newSetFromMap(new IdentityHashMap<>());

  ForeignMember(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.random = cluster.chance().strangers();
    this.interval = cluster.weather().settings().electionTimeout().toNanos() / 4;
    cluster.addChecker(this);
  }

  /// Sends a message now and then, as long as the run lasts.
  void start() {
    cluster
        .eventQueue()
        .after(
            Chance.exponential(interval, random),
            () -> {
              send();
              start();
            });
  }

  private void send() {
    var at = any();
    var leader = cluster.leader();
    var status = leader == null ? null : leader.status();
    long term = (status == null ? 1 : status.term()) + random.nextInt(2);
    var message =
        switch (random.nextInt(3)) {
          case 0 -> new PeerMessage(SimulatedCluster.CLUSTER_ID + 1, at, body(any(), term));
          case 1 -> new PeerMessage(SimulatedCluster.CLUSTER_ID, at, body(UNKNOWN, term));
          default -> new PeerMessage(SimulatedCluster.CLUSTER_ID, UNKNOWN, body(any(), term));
        };
    sent.add(message.body());
    cluster.arrives(at, message);
  }

  @Override
  public void handles(MemberId member, Object message) {
    if (sent.contains(message)) {
      throw Property.STRANGERS_IGNORED.violation(member + " handles " + message);
    }
  }

  private MemberId any() {
    var members = cluster.members();
    return members.get(random.nextInt(members.size())).id();
  }

  private Raft.Rpc body(MemberId from, long term) {
    return switch (random.nextInt(5)) {
      case 0 -> new Raft.RequestVote(from, term, new EntryId(FAR_AHEAD, term), true);
      case 1 -> new Raft.RequestVoteReply(from, term, true);
      case 2 -> new Raft.AppendEntriesAccepted(from, term, FAR_AHEAD);
      case 3 -> new Raft.Committed(from, term, FAR_AHEAD);
      default -> new Raft.Heartbeat(from, term, FAR_AHEAD, FAR_AHEAD);
    };
  }
}
