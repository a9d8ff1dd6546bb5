package actors;

import static actors.Raft.ElectionTimer.ELECTION_TIMEOUT;
import static actors.Raft.FollowerTimer.LEADER_SILENT;
import static actors.Raft.LeaderTimer.HEARTBEAT_TICK;
import static actors.Raft.LeaderTimer.QUORUM_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import actors.FencedCluster.Disk;
import actors.FencedCluster.Node;
import com.google.common.collect.Lists;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import sampo.raft.HardState;

/// Members 1 and 2 go on without what they have committed with member 3, which then returns.
final class HistoriesTest {

  enum Loss {
    WIPED,
    WIPED_AND_ELECTED_LATE,
    ROLLED_BACK,
    RESTORED_TWICE
  }

  enum Survivor {
    PAUSED_LEADER,
    RESTARTED,
    COMPACTED,
    WITHOUT_STORE
  }

  private FencedCluster cluster = new FencedCluster(RaftContext.Bootstrap.TRUSTING);

  private Node bootstrap(Disk disk) {
    Stream.of(1, 2, 3).forEach(id -> cluster.start(id, disk));
    cluster.elect(3).put(3);
    return cluster.node(3);
  }

  private void elect(long leader, int times, int puts) {
    for (int i = 0; i < times; i++) {
      cluster.elect(leader).put(puts);
    }
  }

  /// The elections of each side since the fork, and the puts in each term of the new side.
  record Growth(int oldTerms, int newTerms, int puts) {}

  static Stream<Arguments> splits() {
    var growths =
        List.of(new Growth(0, 1, 8), new Growth(1, 1, 3), new Growth(5, 1, 3), new Growth(1, 6, 8));
    return Lists.<Object>cartesianProduct(
            List.of(Loss.values()), List.of(Survivor.values()), growths)
        .stream()
        .map(values -> Arguments.of(values.toArray()));
  }

  @ParameterizedTest
  @MethodSource("splits")
  void neitherSideTakesAnythingOfTheOther(Loss loss, Survivor kind, Growth growth) {
    bootstrap(loss == Loss.RESTORED_TWICE ? Disk.RESTORED : Disk.EMPTY);
    Disk again =
        switch (loss) {
          case WIPED -> Disk.EMPTY;
          case WIPED_AND_ELECTED_LATE -> new Disk(new HardState(20, null), List.of(), 0, 0);
          case ROLLED_BACK -> cluster.node(1).disk();
          case RESTORED_TWICE -> Disk.RESTORED;
        };
    elect(3, growth.oldTerms(), 3);
    cluster.node(3).put(3);
    Node old = cluster.disconnect(3);
    cluster.start(1, again);
    cluster.start(2, again);
    elect(1, growth.newTerms(), growth.puts());

    assertStaysApart(
        switch (kind) {
          case PAUSED_LEADER -> cluster.connect(old);
          case RESTARTED -> cluster.start(3, old.disk());
          case COMPACTED -> cluster.start(3, old.disk().compacted());
          case WITHOUT_STORE -> cluster.start(3, old.disk().withoutStore());
        });
  }

  private void assertStaysApart(Node survivor) {
    Node leader = cluster.node(1);
    Disk before = survivor.disk();
    Disk others = leader.disk();
    for (int round = 0; round < 3; round++) {
      leader.fire(HEARTBEAT_TICK, HEARTBEAT_TICK);
      survivor.fire(
          HEARTBEAT_TICK, HEARTBEAT_TICK, QUORUM_TIMEOUT, LEADER_SILENT, ELECTION_TIMEOUT);
    }
    assertThat(survivor.disk().log()).isEqualTo(before.log());
    assertThat(survivor.disk().applied()).isEqualTo(before.applied());
    assertThat(survivor.roles.snapshotsFetched()).isEmpty();
    assertThat(survivor.roles.leader()).isNull();
    assertThat(survivor.fence.divergedPeers()).contains(leader.id);
    assertThat(leader.disk()).isEqualTo(others);
    assertThat(leader.roles.role()).isEqualTo("leader");

    cluster.disconnect(2);
    leader.put(1);
    assertThat(leader.roles.commitIndex()).isEqualTo(others.applied());
  }

  private Node wipeQuorum() {
    bootstrap(Disk.EMPTY);
    Node old = cluster.disconnect(3);
    cluster.start(1, Disk.EMPTY);
    cluster.start(2, Disk.EMPTY);
    elect(1, 1, 8);
    return old;
  }

  @Test
  void aSurvivorThatNeedsASnapshotTakesNoneOfAnotherHistory() {
    assertStaysApart(cluster.start(3, wipeQuorum().disk().compacted().withoutStore()));
  }

  @Test
  void anEmptiedSurvivorIsAdmitted() {
    cluster.connect(wipeQuorum()).put(1);
    Node leader = cluster.node(1);
    assertThat(leader.fence.divergedPeers()).containsExactly(TestMember.C);

    Node emptied = cluster.start(3, Disk.EMPTY);
    leader.put(3);

    assertThat(leader.fence.divergedPeers()).isEmpty();
    assertThat(emptied.disk().log()).isEqualTo(leader.disk().log());
  }

  @Test
  void anUncommittedTailIsNoOtherHistory() {
    bootstrap(Disk.EMPTY);
    var cutOff = List.of(cluster.disconnect(1), cluster.disconnect(2));
    cluster.node(3).put(5);
    Node old = cluster.disconnect(3);
    cutOff.forEach(cluster::connect);
    elect(1, 5, 2);

    Node back = cluster.start(3, old.disk().withoutStore());
    cluster.node(1).put(3);

    assertThat(back.disk().log()).isEqualTo(cluster.node(1).disk().log());
  }

  /// No store knows any member, and the leader is lost too.
  @Test
  void aMemberThatHasAcknowledgedEntriesIsNotNew() {
    cluster = new FencedCluster(new RaftContext.Bootstrap(true, true, false, false, _ -> false));
    bootstrap(Disk.EMPTY);
    cluster.disconnect(3);

    Node lost = cluster.start(1, Disk.EMPTY);
    cluster.settle();
    lost.fire(Raft.BootstrapTimer.ANSWER_TIMEOUT);

    assertThat(lost.roles.status().role()).isEqualTo(RoleName.BOOTSTRAPPING);
  }

  /// Members 2 and 3 begin a history, without member 1.
  private Node beginHistory() {
    Stream.of(cluster.start(2, Disk.EMPTY), cluster.start(3, Disk.EMPTY))
        .forEach(node -> {
          cluster.settle();
          node.fire(Raft.BootstrapTimer.ANSWER_TIMEOUT);
        });
    return cluster.elect(3);
  }

  /// Member 1 hears the leader of a history, and then that of another one in the same term.
  private Node hearTwoLeaders(Disk disk) {
    cluster = new FencedCluster(new RaftContext.Bootstrap(true, true, false, false, _ -> false));
    Node old = beginHistory();
    cluster.disconnect(2);
    cluster.start(1, disk);
    old.fire(HEARTBEAT_TICK);
    Node member = cluster.disconnect(1);
    Node leader = beginHistory();
    cluster.connect(member).fire(Raft.BootstrapTimer.ASK_TICK);
    leader.fire(HEARTBEAT_TICK);
    return member;
  }

  @Test
  void aLeaderThatWasHeardDuringTheBootstrapExcludesNoOther() {
    assertThat(hearTwoLeaders(Disk.EMPTY).roles.leader()).isEqualTo(TestMember.C);
  }

  @Test
  void eachLeaderOfAnEarlierTermLearnsOfTheLaterOne() {
    hearTwoLeaders(new Disk(new HardState(20, null), List.of(), 0, 0));
    assertThat(cluster.node(3).roles.status().term()).isEqualTo(20);
  }

  /// Member 1 has only the heartbeat of the first leader, so its log contradicts neither.
  @Test
  void aSecondLeaderOfATermIsReportedWhileItIsHeard() {
    Node member = cluster.start(1, Disk.EMPTY);
    cluster.disconnect(1);
    Stream.of(2, 3).forEach(id -> cluster.start(id, Disk.EMPTY));
    Node first = cluster.elect(2);
    var heartbeat = new Raft.Heartbeat(first.id, 1, 0, 0);
    member.roles.tell(FencedCluster.claimed(heartbeat, first.fence.claimFor(member.id)));
    Stream.of(2, 3).forEach(id -> cluster.start(id, Disk.EMPTY));
    Node second = cluster.elect(3);
    cluster.connect(member);

    for (int seconds = 0; seconds < 20; seconds++) {
      second.fire(HEARTBEAT_TICK, HEARTBEAT_TICK, HEARTBEAT_TICK);
      // Its greeting arrives outside of Raft.
      assertThat(member.fence.admits(second.id, second.fence.claimFor(member.id))).isTrue();
      member.fence.age();
      assertThat(member.fence.divergedPeers()).containsExactly(second.id);
    }
    assertThat(member.disk().log()).isEmpty();

    cluster.elect(3);
    assertThat(member.roles.leader()).isEqualTo(second.id);
    assertThat(member.fence.divergedPeers()).isEmpty();
  }
}
