package simulation;

import java.util.List;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import sampo.raft.MemberId;
import sampo.raft.proposal.wire.ClusterMember;
import sampo.raft.proposal.wire.MemberChange;
import sampo.raft.proposal.wire.Proposal;

/// An administrator that adds, promotes and removes members at random, also the leader and also
/// several at once. Requests may fail, because they come in any order. As long as a voter lacks its
/// data, it changes nothing: without another voter, the cluster could lose its quorum for ever.
final class MemberChanger {

  private static final int MAX_MEMBERS = 7;
  private static final int MAX_CONCURRENT = 2;

  private final SimulatedCluster cluster;
  private final RandomGenerator random;
  private long lastId;
  private boolean stopped;

  MemberChanger(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.random = cluster.chance().faults();
    this.lastId = cluster.members().size();
  }

  void start() {
    cluster.expectRemovals(MAX_CONCURRENT);
    later();
  }

  void stop() {
    stopped = true;
  }

  private void later() {
    var election = cluster.weather().settings().electionTimeout().toNanos();
    cluster.eventQueue().after(Chance.exponential(2 * election, random), this::act);
  }

  private void act() {
    if (stopped) {
      return;
    }
    for (int changes = random.nextInt(4) == 0 ? MAX_CONCURRENT : 1; changes > 0; changes--) {
      change();
    }
    later();
  }

  private void change() {
    var members = cluster.membership();
    if (cluster.voters().stream().anyMatch(SimulatedMember::lacksData)) {
      return;
    }
    switch (random.nextInt(6)) {
      case 0, 1 -> {
        if (members.members().size() < MAX_MEMBERS && lastId < SimulatedCluster.MAX_MEMBERS) {
          add(random.nextInt(4) > 0);
        }
      }
      case 2, 3 -> {
        if (!members.learners().isEmpty()) {
          propose(MemberChange.Kind.PROMOTE, pick(members.learners()));
        }
      }
      default -> propose(MemberChange.Kind.REMOVE, pick(members.members()));
    }
  }

  private MemberId pick(List<MemberId> some) {
    return some.get(random.nextInt(some.size()));
  }

  private void add(boolean asLearner) {
    propose(
        MemberChange.newBuilder()
            .setKind(MemberChange.Kind.ADD)
            .setMaxLearners(2)
            .setMember(ClusterMember.newBuilder().setId(++lastId).setIsLearner(asLearner)));
  }

  private void propose(MemberChange.Kind kind, MemberId member) {
    propose(
        MemberChange.newBuilder()
            .setKind(kind)
            .setMember(ClusterMember.newBuilder().setId(member.value())));
  }

  private void propose(MemberChange.Builder change) {
    var members = cluster.members();
    var requests = members.get(random.nextInt(members.size())).requests();
    if (requests != null) {
      var kind = change.getKind();
      var _ =
          requests
              .propose(Proposal.newBuilder().setMemberChange(change), Function.identity())
              .thenAccept(_ -> cluster.tally().add("members changed: " + kind));
    }
  }
}
