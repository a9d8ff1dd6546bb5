package sampo.peerport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static sampo.peerport.PlainRemoting.refusals;
import static sampo.peerport.PlainRemoting.resolve;

import actors.PeerSystems;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterUserAction;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import sampo.api.ask.AskProtocol;

/// Pekko remoting has no way to the actors of a member but through its [InboundFilter], and that
/// admits the messages that Pekko itself needs.
final class MemberRefProviderTest {

  @AutoClose private final PeerSystems systems = PeerSystems.of(7, 2);
  @AutoClose private final PlainRemoting others = new PlainRemoting();

  /// Pekko's untrusted mode would drop some of these messages before the filter sees them.
  @Test
  void messagesSelectionsAndSystemMessagesOfAnotherProcessReachOnlyTheFilter() {
    var member = start(1, Map.of("pekko.remote.artery.untrusted-mode", "off"));
    Queue<Object> received = new ConcurrentLinkedQueue<>();
    var recorder =
        Behaviors.<Object>receiveMessage(message -> {
          received.add(message);
          return Behaviors.same();
        });
    var withRule = member.systemActorOf(recorder, AskProtocol.NAME, Props.empty());
    var withoutRule = member.systemActorOf(recorder, "private", Props.empty());
    var other = others.start(Map.of());

    for (String path : new String[] {AskProtocol.PATH, "/system/private"}) {
      var actor = resolve(other, systems.address(1) + path);
      actor.tell("a message", ActorRef.noSender());
      other.actorSelection(systems.address(1) + path).tell("a selection", ActorRef.noSender());
      actor.stop();
    }

    await().until(() -> refusals(member) >= 6 || !received.isEmpty());
    withRule.tell("local");
    withoutRule.tell("local");
    await().until(() -> received.size() >= 2);
    assertThat(received).containsExactly("local", "local");
  }

  @Test
  void membersFormAPekkoClusterButSendItNoCommands() {
    var first = start(1, Map.of());
    var second = start(2, Map.of());

    Cluster.get(first).join(first.address());
    await().until(() -> Cluster.get(first).state().members().size() == 1);
    Cluster.get(second).join(first.address());
    await().until(() -> Cluster.get(second).state().members().size() == 2 || refusals(first) > 0);
    assertThat(refusals(first) + refusals(second)).isZero();

    resolve(second, first.address() + "/system/cluster/core/daemon")
        .tell(new ClusterUserAction.Leave(first.address()), resolve(second, "/system/cluster"));
    await().until(() -> refusals(first) == 1);
  }

  @Test
  void theResponseToTheEndOfAMemberIsAdmitted() {
    var member = start(1, Map.of());
    var other = start(2, Map.of());
    resolve(member, systems.address(2) + "/user").tell("a message", ActorRef.noSender());
    await().until(() -> refusals(other) == 1);

    member.terminate();

    await().until(member.getWhenTerminated().toCompletableFuture()::isDone);
    assertThat(refusals(member)).isZero();
  }

  private ActorSystem<Void> start(long id, Map<String, Object> more) {
    var settings = new HashMap<>(PlainRemoting.LONG_TIMEOUTS);
    settings.putAll(more);
    return systems.start(id, Behaviors.empty(), settings);
  }
}
