package actors.peers;

import actors.peers.ClusterJoiner.Message;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractMatchingBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Down;
import org.apache.pekko.cluster.typed.JoinSeedNodes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.raft.MemberId;

/// Joins this member's actor system to the Pekko cluster of all members. Nothing in Sampo needs
/// this cluster; it is there for operators' tools, such as Pekko Management. The Raft membership
/// does not depend on it.
///
/// The first seed node of a Pekko cluster may create a new cluster. Each member gives the Raft
/// leader as the first seed node, so that two clusters are not created side by side: they would
/// never become one. For the same reason a leader counts only after some seconds, because two
/// members may lead shortly after each other when a cluster starts.
///
/// A node that restarts can join again only after its old incarnation has been removed, and Pekko
/// removes none while another node is unreachable. So the members that have a Raft leader mark
/// nodes as down that have been unreachable for a minute while others waited. This has no effect on
/// Raft: a member that was only cut off goes on, and joins the Pekko cluster again at its next
/// start.
public final class ClusterJoiner extends AbstractMatchingBehavior<Message> {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");

  private static final String TIMEOUT = "pekko.cluster.seed-node-timeout";

  /// The number of intervals in the timeout of a join, which is 20 s by default.
  private static final int INTERVALS_PER_TIMEOUT = 40;

  /// The number of intervals after which a join is tried again. They last longer than the timeout,
  /// because a new try ends the one before.
  private static final int INTERVALS_PER_TRY = 60;

  /// The number of intervals for which a leader must have led before this member joins through it.
  private static final int INTERVALS_OF_LEADER = 10;

  /// The number of intervals after which unreachable nodes that others wait for are marked as down.
  private static final int TIMEOUT_INTERVALS = 120;

  /// The number of intervals between two checks once this node has joined.
  private static final int INTERVALS_WHEN_JOINED = 10;

  /// The states in which an unreachable node keeps no other one from joining.
  private static final Set<MemberStatus> HARMLESS =
      Set.of(MemberStatus.down(), MemberStatus.exiting(), MemberStatus.removed());

  private final TimerScheduler<Message> timers;
  private final Duration interval;
  private final PeerAddresses addresses;
  private final Supplier<@Nullable MemberId> leader;

  /// The unreachable nodes that others wait for, each with the number of intervals since then.
  private Map<UniqueAddress, Integer> blocking = Map.of();

  /// The unreachable nodes that the log has named.
  private Set<UniqueAddress> warned = Set.of();

  /// The leader through which the last join was tried.
  private @Nullable MemberId triedLeader;

  private int intervalsSinceTry;

  /// The leader at the last check, and for how many intervals it has been the same.
  private @Nullable MemberId lastLeader;

  private int intervalsOfLeader;

  public enum Message {
    CHECK
  }

  private ClusterJoiner(
      ActorContext<Message> context,
      TimerScheduler<Message> timers,
      PeerAddresses addresses,
      Supplier<@Nullable MemberId> leader) {
    super(context);
    var timeout = context.getSystem().settings().config().getDuration(TIMEOUT);
    this.timers = timers;
    this.interval = Duration.ofNanos(timeout.toNanos() / INTERVALS_PER_TIMEOUT);
    this.addresses = addresses;
    this.leader = leader;
    timers.startSingleTimer(Message.CHECK, interval);
  }

  /// The behavior of this actor, which stops when the Pekko cluster has removed its node.
  ///
  /// @param addresses the actor systems of all members
  /// @param leader the leader as this member knows it now; null while it knows none
  public static Behavior<Message> create(
      PeerAddresses addresses, Supplier<@Nullable MemberId> leader) {
    return Behaviors.withTimers(timers ->
        Behaviors.setup(context -> new ClusterJoiner(context, timers, addresses, leader)));
  }

  @Override
  public Behavior<Message> onMessage(Message message) {
    Cluster cluster = Cluster.get(getContext().getSystem());
    if (cluster.isTerminated()) {
      return Behaviors.stopped();
    }
    if (cluster.selfMember().status().equals(MemberStatus.removed())) {
      join(cluster);
      timers.startSingleTimer(Message.CHECK, interval);
    } else {
      warnOfUnreachable(cluster);
      releaseWaiting(cluster);
      timers.startSingleTimer(
          Message.CHECK, Duration.ofNanos(interval.toNanos() * INTERVALS_WHEN_JOINED));
    }
    return this;
  }

  private void join(Cluster cluster) {
    MemberId known = leader.get();
    intervalsSinceTry++;
    intervalsOfLeader = Objects.equals(known, lastLeader) ? intervalsOfLeader + 1 : 0;
    lastLeader = known;
    if (known == null || intervalsOfLeader < INTERVALS_OF_LEADER) {
      return;
    }
    if (!known.equals(triedLeader) || intervalsSinceTry > INTERVALS_PER_TRY) {
      triedLeader = known;
      intervalsSinceTry = 0;
      cluster.manager().tell(new JoinSeedNodes(leaderFirst(addresses.members(), known)));
    }
  }

  /// Pekko's own warning is muted, because it also names a member that has announced its stop.
  private void warnOfUnreachable(Cluster cluster) {
    var unreachable =
        cluster.state().getUnreachable().stream()
            .filter(node -> node.status().equals(MemberStatus.up()))
            .map(Member::uniqueAddress)
            .collect(Collectors.toSet());
    for (var node : unreachable) {
      if (!warned.contains(node)) {
        LOGGER.warn("the member at {} is unreachable", node.address().hostPort());
      }
    }
    warned = unreachable;
  }

  /// Nodes of removed members do not come back, so that nobody waits for them.
  private void releaseWaiting(Cluster cluster) {
    var state = cluster.state();
    if (leader.get() != null) {
      state.getUnreachable().stream()
          .filter(node -> !HARMLESS.contains(node.status()))
          .map(Member::address)
          .filter(address -> !addresses.members().containsValue(address.toString()))
          .forEach(address -> cluster.manager().tell(new Down(address)));
    }
    boolean othersWait =
        StreamSupport.stream(state.getMembers().spliterator(), false)
            .anyMatch(node -> !node.status().equals(MemberStatus.up()));
    if (!othersWait || leader.get() == null) {
      blocking = Map.of();
      return;
    }
    blocking =
        state.getUnreachable().stream()
            .filter(node -> !HARMLESS.contains(node.status()))
            .map(Member::uniqueAddress)
            .collect(
                Collectors.toMap(
                    Function.identity(),
                    node -> blocking.getOrDefault(node, 0) + INTERVALS_WHEN_JOINED));
    blocking.forEach((node, intervals) -> {
      if (intervals >= TIMEOUT_INTERVALS) {
        cluster.manager().tell(new Down(node.address()));
      }
    });
  }

  private static List<Address> leaderFirst(Map<MemberId, String> addresses, MemberId leader) {
    Stream<String> others =
        addresses.entrySet().stream()
            .filter(address -> !address.getKey().equals(leader))
            .map(Map.Entry::getValue);
    return Stream.concat(Stream.ofNullable(addresses.get(leader)), others)
        .map(AddressFromURIString::parse)
        .toList();
  }
}
