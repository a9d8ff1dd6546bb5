package actors.peers;

import actors.peers.Handshake.Message;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractMatchingBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.raft.HistoryFence;
import sampo.raft.MemberId;
import sampo.raft.Quorum;
import sampo.util.Coded;

/// Introduces this member to its peers, and learns whether they refuse it.
///
/// 1. Every second it sends a [Hello] to each peer. A peer that receives them knows that the
///    connection holds, and learns of members that its own log does not name yet.
/// 2. The entrance of a process that belongs to another cluster, or does not know this member,
///    answers with a [Refusal]. No actor of that process sees the message.
/// 3. This actor logs the refusal. If the member has never taken part in the cluster, and the peers
///    that do not refuse it are too few for a quorum, the actor fails, and the member ends with it.
///
/// One peer alone cannot end a member, because the wrong setting may be that of the peer. But if a
/// peer knows that the member was removed from the cluster, the member ends. So does a member that
/// is alone in its own log, and known to another one.
public final class Handshake extends AbstractMatchingBehavior<Message> {

  /// The name of this actor below the guardian.
  public static final String NAME = "handshake";

  /// The path of this actor in the actor system of every member.
  public static final String PATH = "/user/" + NAME;

  private static final Logger LOGGER = LoggerFactory.getLogger(Handshake.class);

  /// Nothing waits for a response to a greeting, so this need not follow the round trip.
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /// The number of intervals after which the refusal of a peer is logged again.
  private static final int INTERVALS_PER_WARNING = 60;

  /// A recovery gives a cluster another id, so equal flags do not help then.
  private static final String AFTER_RECOVERY =
      ". If they are the same, one side is left over from before a recovery, or was restored from"
          + " another backup. Compare the sides with `sampo doctor` and all endpoints, and choose"
          + " one. Stop the members of the other side, move their data directories aside, and start"
          + " them with "
          + HistoryFence.REJOIN_FLAGS
          + ". If the chosen side has no leader, they"
          + " wait and print the next step";

  /// So many peers refuse this member that it can never be part of a quorum. It has no stack trace,
  /// because its cause is a setting.
  public static final class RefusedByPeers extends RuntimeException {

    private static final long serialVersionUID = 1;

    /// @param why one line for the operator
    RefusedByPeers(String why) {
      super(why, null, false, false);
    }
  }

  /// The messages of this actor.
  public sealed interface Message {}

  /// The messages between members.
  public sealed interface Rpc extends Message, PeerMessage.Body {}

  /// Tells that the sender runs and regards the receiver as its peer. It has no reply unless it is
  /// refused.
  ///
  /// @param members the members that the sender knows, as in [PeerAddresses#members]
  public record Hello(MemberId from, Map<MemberId, String> members) implements Rpc {}

  /// Tells a process why a member takes none of its messages. It has no [PeerMessage] around it,
  /// because the two processes have no cluster in common.
  ///
  /// @param refuser the member that refuses, by the id under which it was addressed
  /// @param clusterId the cluster to which the refusing member belongs
  public record Refusal(MemberId refuser, long clusterId, Reason reason) implements Message {}

  /// Tells this member that a process of its cluster regards it as a peer, although its log does
  /// not name that process. The entrance has refused the process.
  public record UnknownPeer(MemberId from) implements Message {}

  /// The reason of a [Refusal].
  public enum Reason implements Coded {
    /// The sender belongs to another cluster.
    OTHER_CLUSTER(1, "belongs to another cluster than this member"),
    /// The cluster has no member with the id of the sender.
    NO_MEMBER(2, "knows no member with the id of this member"),
    /// Another member than the one that the message is for runs at the address.
    OTHER_RECEIVER(3, "is another member than the one expected at this address"),
    /// The sender was removed from the cluster.
    REMOVED(4, "knows that this member was removed from the cluster");

    private static final Reason[] ALL = values();

    private final int code;
    private final String text;

    Reason(int code, String text) {
      this.code = code;
      this.text = text;
    }

    @Override
    public int code() {
      return code;
    }

    /// The reason with this number in the binary format.
    ///
    /// @throws IllegalArgumentException if no reason has this code
    public static Reason of(int code) {
      return Coded.find(ALL, code, "reason of a refusal");
    }
  }

  private enum Timer implements Message {
    TICK
  }

  /// The part that a member has taken in its cluster, which decides whether a refusal ends it.
  public enum Stake {
    /// It has no entry, and has assumed its ids. One peer of another cluster ends it, so that it
    /// asks the others before it bootstraps a cluster beside them.
    NOTHING,
    /// It has no term yet. It ends if the peers that do not refuse it are too few for a quorum.
    NO_TERM,
    MEMBER;

    public static Stake of(boolean hasAssumedAll, boolean hasNoTerm) {
      if (hasAssumedAll) {
        return NOTHING;
      }
      return hasNoTerm ? NO_TERM : MEMBER;
    }
  }

  /// The member that introduces itself.
  public record Context(
      MemberId self, PeerAddresses addresses, Supplier<Stake> stake, BooleanSupplier hasLeader) {

    Set<MemberId> peers() {
      return addresses.othersThan(self);
    }
  }

  private final Context member;
  private final Peers<Rpc> remote;

  /// The peers that refuse this member, each with the intervals since its refusal was logged.
  private final Map<MemberId, Integer> refusing = new HashMap<>();

  /// The intervals for which some peer has had another history.
  private long divergedIntervals;

  private Handshake(ActorContext<Message> context, Context member, Peers<Rpc> remote) {
    super(context);
    this.member = member;
    var self = context.getSelf();
    member.addresses().onUnknownPeer(from -> self.tell(new UnknownPeer(from)));
    this.remote = remote;
  }

  public static Behavior<Message> create(Context member) {
    return create(
        member,
        context -> {
          var remote = RemotePeers.<Rpc>of(context.getSystem(), member.addresses(), PATH);
          return (to, message) -> remote.tell(to, message, context.getSelf());
        });
  }

  /// @param peers connects the actor to its peers, whose refusals it must receive
  public static Behavior<Message> create(
      Context member, Function<ActorContext<Message>, Peers<Rpc>> peers) {
    return Behaviors.withTimers(timers -> {
      timers.startTimerWithFixedDelay(Timer.TICK, Duration.ZERO, INTERVAL);
      return Behaviors.setup(context -> new Handshake(context, member, peers.apply(context)));
    });
  }

  @Override
  public Behavior<Message> onMessage(Message message) {
    switch (message) {
      case Timer.TICK -> greet();
      case Hello hello -> {
        refusing.remove(hello.from());
        member.addresses().learn(hello.members());
      }
      case Refusal refusal -> onRefusal(refusal);
      case UnknownPeer(MemberId from) -> onUnknownPeer(from);
    }
    return this;
  }

  /// A member that is alone in its log has lost its data if others know it: it has begun the
  /// cluster a second time, because its flags name no other member that it could have asked.
  private void onUnknownPeer(MemberId from) {
    if (member.addresses().members().keySet().equals(Set.of(member.self()))) {
      throw new SecondCluster(from, member.self());
    }
  }

  private void greet() {
    refusing.replaceAll((_, intervals) -> intervals + 1);
    // Without a leader the removal may be uncommitted, and the removed member be the next leader.
    if (member.hasLeader().getAsBoolean()) {
      member.addresses().forgetRemoved();
    }
    warnOfDivergence();
    var hello = new Hello(member.self(), member.addresses().members());
    member.peers().forEach(peer -> remote.tell(peer, hello));
  }

  private void warnOfDivergence() {
    var fence = member.addresses().fence();
    fence.age();
    var diverged = fence.divergedPeers();
    if (diverged.isEmpty()) {
      divergedIntervals = 0;
    } else if (divergedIntervals++ % INTERVALS_PER_WARNING == 0) {
      LOGGER.error("{}", explainDivergence(diverged, member.addresses().clusterId()));
    }
  }

  /// One line that tells an operator about peers with another history, and what to do.
  public static String explainDivergence(Set<MemberId> peers, long clusterId) {
    return ("the peers %s have another history than this member, so it exchanges nothing with them:"
            + " one side has gone on from empty disks, from old copies or from another restore."
            + " Save both sides with `sampo snapshot save --allow-stale`, and choose one. Stop"
            + " the members of the other side, move their data directories aside, and start"
            + " them with "
            + HistoryFence.REJOIN_FLAGS
            + ". If the chosen side is no quorum,"
            + " start all members with that state and --continue-from=NAME@%x, where NAME is a"
            + " member of that side; see docs/guides/disasters.md")
        .formatted(peers.stream().sorted().toList(), clusterId);
  }

  private void onRefusal(Refusal refusal) {
    MemberId refuser = refusal.refuser();
    if (!member.peers().contains(refuser)) {
      return;
    }
    if (refusal.reason() == Reason.REMOVED) {
      throw new RemovedFromCluster(member.self());
    }
    Integer intervals = refusing.get(refuser);
    if (intervals == null || intervals >= INTERVALS_PER_WARNING) {
      refusing.put(refuser, 0);
      var line = LOGGER.atWarn();
      if (refusal.reason() == Reason.OTHER_CLUSTER) {
        // Programs that start an etcd look for it.
        line = line.addKeyValue("error", "cluster ID mismatch");
      }
      line.log("{}", explain(refusal));
    }
    int others = member.peers().size() - refusing.size();
    var quorum = new Quorum(member.addresses().members().size());
    Stake stake = member.stake().get();
    if ((stake != Stake.MEMBER && !quorum.isReachedBy(others + 1))
        || (stake == Stake.NOTHING && refusal.reason() == Reason.OTHER_CLUSTER)) {
      throw new RefusedByPeers(explain(refusal));
    }
  }

  private String explain(Refusal refusal) {
    return ("the process at %s refuses this member (%s): it %s. Its cluster is %x, that of this"
            + " member is %x. Start all members of a cluster with the same --initial-cluster and"
            + " --initial-cluster-token%s")
        .formatted(
            member.addresses().members().get(refusal.refuser()),
            member.self(),
            refusal.reason().text,
            refusal.clusterId(),
            member.addresses().clusterId(),
            refusal.reason() == Reason.OTHER_CLUSTER ? AFTER_RECOVERY : "");
  }
}
