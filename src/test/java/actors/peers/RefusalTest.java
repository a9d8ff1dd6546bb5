package actors.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import actors.Raft;
import actors.peers.Handshake.Hello;
import actors.peers.Handshake.Reason;
import actors.peers.Handshake.Refusal;
import actors.peers.Handshake.Stake;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.testkit.typed.javadsl.BehaviorTestKit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sampo.peerport.SimulatedPeerPort;
import sampo.raft.EntryId;
import sampo.raft.HistoryFence;
import sampo.raft.Lineage;
import sampo.raft.MemberId;
import sampo.raft.TermMarks;

/// The messages that member 1 of cluster 7 refuses, and the refusals that end it.
final class RefusalTest {

  private static final MemberId SELF = new MemberId(1);
  private static final MemberId PEER = new MemberId(2);
  private static final MemberId REMOVED = new MemberId(4);

  private final PeerAddresses addresses =
      new PeerAddresses(7, Map.of(SELF, "a", PEER, "b", new MemberId(3), "c"), endingInTerm(1));
  private final SimulatedPeerPort port =
      new SimulatedPeerPort(addresses, SELF, REMOVED::equals, () -> true);
  private final List<Refusal> refusals = new ArrayList<>();

  private static HistoryFence endingInTerm(long term) {
    return new HistoryFence(9, true, new EntryId(10, term), TermMarks.NONE, () -> Lineage.NONE);
  }

  private static BehaviorTestKit<Handshake.Message> handshake(PeerAddresses known, Stake stake) {
    var member = new Handshake.Context(SELF, known, () -> stake, () -> true);
    return BehaviorTestKit.create(Handshake.create(member, _ -> (_, _) -> {}));
  }

  /// An address can reach the wrong member. The commit index in a heartbeat is only true for the
  /// log of the member that it is meant for.
  @ParameterizedTest
  @CsvSource({
    "8, 2, 1, OTHER_CLUSTER",
    "7, 2, 3, OTHER_RECEIVER",
    "7, 4, 1, REMOVED",
    "7, 5, 1, NO_MEMBER",
    "7, 1, 1, NO_MEMBER"
  })
  void onlyMessagesOfPeersForThisMemberArrive(long cluster, long from, long to, Reason reason) {
    var hello = new Hello(new MemberId(from), Map.of());
    assertThat(port.admit(new PeerMessage(cluster, new MemberId(to), hello), refusals::add))
        .isNull();
    assertThat(refusals).containsExactly(new Refusal(new MemberId(to), 7, reason));
  }

  /// Snapshots and questions about leases take the same way as a greeting.
  @Test
  void noActorGetsAMessageOfAnotherHistory() {
    var message = new PeerMessage(7, SELF, new Hello(PEER, Map.of()));
    assertThat(port.admit(message.claiming(endingInTerm(1).claimFor(SELF)), refusals::add))
        .isEqualTo(message.body());
    assertThat(port.admit(message.claiming(endingInTerm(2).claimFor(SELF)), refusals::add))
        .isNull();
  }

  /// Only that actor can tell whether it follows another leader of the term already.
  @Test
  void theRaftActorGetsTheClaimWithEachMessage() {
    var heartbeat = new Raft.Heartbeat(PEER, 4, 9, 0);
    var claim = endingInTerm(1).claimFor(SELF);
    assertThat(port.admit(new PeerMessage(7, SELF, heartbeat).claiming(claim), refusals::add))
        .isEqualTo(new Raft.Claimed(heartbeat, claim));
  }

  @Test
  void aMemberEndsIfAPeerKnowsOfItsRemoval() {
    var member = handshake(addresses, Stake.MEMBER);
    member.run(new Refusal(REMOVED, 7, Reason.REMOVED));
    assertThatThrownBy(() -> member.run(new Refusal(PEER, 7, Reason.REMOVED)))
        .isInstanceOf(RemovedFromCluster.class);
  }

  @Test
  void aMemberThatMayBeginASecondClusterEnds() {
    var otherCluster = new Refusal(PEER, 8, Reason.OTHER_CLUSTER);
    handshake(addresses, Stake.of(false, true)).run(otherCluster);
    assertThatThrownBy(() -> handshake(addresses, Stake.of(true, true)).run(otherCluster))
        .isInstanceOf(Handshake.RefusedByPeers.class);

    assertThatCode(() -> greetedByAStranger(addresses, true)).doesNotThrowAnyException();
    var alone = new PeerAddresses(7, Map.of(SELF, "a"));
    assertThatCode(() -> greetedByAStranger(alone, false)).doesNotThrowAnyException();
    assertThatThrownBy(() -> greetedByAStranger(alone, true)).isInstanceOf(SecondCluster.class);
  }

  private void greetedByAStranger(PeerAddresses known, boolean hasFirstMembers) {
    var member = handshake(known, Stake.MEMBER);
    new SimulatedPeerPort(known, SELF, _ -> false, () -> hasFirstMembers)
        .admit(new PeerMessage(7, SELF, new Hello(new MemberId(5), Map.of())), refusals::add);
    while (member.selfInbox().hasMessages()) {
      member.runOne();
    }
  }
}
