package actors.peers;

import static org.assertj.core.api.Assertions.assertThat;

import actors.PeerSystems;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import sampo.peerport.InboundFilter;
import sampo.peerport.PeerContacts;
import sampo.peerport.RefusedMessages;
import sampo.raft.HistoryFence;
import sampo.raft.MemberId;

/// Members that introduce themselves to each other over real remoting.
@Timeout(60)
@Tag("slow")
final class HandshakeTest {

  private final PeerSystems cluster = PeerSystems.of(7, 3);
  private final PeerSystems mistyped = cluster.inCluster(8);

  @AfterEach
  void stop() {
    mistyped.close();
    cluster.close();
  }

  /// A member that runs nothing but its handshakes.
  ///
  /// @param end completes with the reason when the handshake ends the member
  private record Node(ActorSystem<Void> system, CompletableFuture<Throwable> end) {

    static Node start(PeerSystems systems, long id, boolean isNew) {
      var end = new CompletableFuture<Throwable>();
      var member =
          new Handshake.Context(
              new MemberId(id),
              systems.cluster(),
              () -> Handshake.Stake.of(false, isNew),
              () -> true);
      return new Node(systems.start(id, guardian(member, end)), end);
    }

    private static Behavior<Void> guardian(
        Handshake.Context member, CompletableFuture<Throwable> end) {
      return Behaviors.setup(context -> {
        context.watch(context.spawn(Handshake.create(member), Handshake.NAME));
        return Behaviors.receive(Void.class)
            .onSignal(
                ChildFailed.class,
                failed -> {
                  end.complete(failed.getCause());
                  return Behaviors.same();
                })
            .build();
      });
    }

    double refused() {
      return RefusedMessages.of(system.settings().setup().get(InboundFilter.class).orElseThrow());
    }
  }

  private static ConditionFactory await(String what) {
    return Awaitility.await(what).atMost(Duration.ofSeconds(30));
  }

  @Test
  void aConnectionHoldsWhileTheMembersGreetEachOther() {
    var first = Node.start(cluster, 1, false);
    var second = Node.start(cluster, 2, false);
    var contacts = PeerContacts.of(first.system());
    await("a connection that has held for longer than a gap")
        .until(() -> contacts.holdSince(new MemberId(2), System.nanoTime() - 4_000_000_000L));
    long then = System.nanoTime();
    second.system().terminate();
    await("the end").until(() -> !contacts.holdSince(new MemberId(2), then));
  }

  @Test
  void aNewMemberThatNoQuorumAcceptsEnds() {
    Node.start(cluster, 1, false);
    Node.start(cluster, 2, false);
    var wrong = Node.start(mistyped, 3, true);
    await("its end").until(() -> wrong.end().isDone());
    assertThat(wrong.end().join())
        .isInstanceOf(Handshake.RefusedByPeers.class)
        .hasMessageContainingAll(
            "--initial-cluster-token", "before a recovery", "names all members");
  }

  @Test
  void theLogAndTheManualAdviseTheSameFlagsAfterASplit() throws IOException {
    String manual = Files.readString(Path.of("docs/guides/disasters.md"));
    assertThat(manual.replace("`", "").replace('\n', ' ')).contains(HistoryFence.REJOIN_FLAGS);
    assertThat(Handshake.explainDivergence(Set.of(new MemberId(2)), 7))
        .contains(HistoryFence.REJOIN_FLAGS);
  }

  /// The wrong setting may be that of the peer.
  @Test
  void oneRefusalDoesNotEndANewMember() {
    var wrong = Node.start(mistyped, 3, false);
    var right = Node.start(cluster, 1, true);
    await("refusals on both sides").until(() -> wrong.refused() > 2 && right.refused() > 2);
    assertThat(right.end()).isNotDone();
  }

  @Test
  void aMemberWithDataIsRefusedButNotEnded() {
    var first = Node.start(cluster, 1, false);
    Node.start(cluster, 2, false);
    var wrong = Node.start(mistyped, 3, false);
    await("refusals on both sides").until(() -> first.refused() > 2 && wrong.refused() > 4);
    assertThat(wrong.end()).isNotDone();
  }
}
