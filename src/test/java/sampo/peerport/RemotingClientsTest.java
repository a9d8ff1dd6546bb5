package sampo.peerport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import actors.PeerSystems;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.pattern.Patterns;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import sampo.api.ask.AskProtocol;
import sampo.client.Application;
import sampo.config.ApplicationConf;

/// Finds associations of Pekko that outlive their applications, or that keep a live one out. Pekko
/// removes them in real time.
@Tag("slow")
final class RemotingClientsTest {

  private final PeerSystems systems = PeerSystems.of(7, 2);
  private final List<ActorSystem<?>> applications = new ArrayList<>();
  private final ActorSystem<Void> member = startMember(1);
  private final RemotingClients clients = RemotingClients.of(member);

  @AfterEach
  void close() {
    applications.forEach(ActorSystem::terminate);
    systems.close();
  }

  @Test
  void anApplicationAboveTheLimitIsRejectedButNoPeer() {
    var first = startApplication();
    await().until(() -> reaches(first));
    var second = startApplication();
    await().until(() -> !reaches(second) && refusals(member) > 0);
    assertThat(clients.isNew(second.address())).isTrue();
    var peer = startMember(2);
    // The response arrives at the filter of the peer, which takes none.
    await().until(() -> !reaches(peer) && refusals(peer) > 0 && reaches(first));
    first.terminate();
    await().until(() -> reaches(second));
  }

  @Test
  void anApplicationWithoutConnectionsIsForgottenAndMayReturn() {
    var application = startApplication();
    await().until(() -> reaches(application));
    for (int i = 0; i < 100; i++) {
      clients.sweep();
    }
    assertThat(clients.isFull()).as("an idle application keeps its place").isTrue();
    var connections = member.classicSystem().actorSelection("/system/IO-TCP/connection-*");
    await()
        .until(() -> {
          connections.tell(PoisonPill.getInstance(), ActorRef.noSender());
          return !clients.isFull();
        });
    await().until(() -> reaches(application));
    assertThat(clients.isFull()).isTrue();
  }

  private ActorSystem<Void> startMember(long id) {
    var settings =
        new HashMap<>(PeerPortSettings.of(ApplicationConf.load(), 0, Duration.ofSeconds(1)));
    settings.put("sampo.limits.max-remoting-clients", 1);
    var system = systems.start(id, Behaviors.<Void>empty(), settings);
    var _ = system.systemActorOf(Behaviors.ignore(), AskProtocol.NAME, Props.empty());
    return system;
  }

  private ActorSystem<?> startApplication() {
    applications.add(Application.start("remote"));
    return applications.getLast();
  }

  private static double refusals(ActorSystem<?> member) {
    return PlainRemoting.refusals(member);
  }

  private boolean reaches(ActorSystem<?> from) {
    var server = from.classicSystem().actorSelection(systems.address(1) + AskProtocol.PATH);
    return Patterns.ask(server, new Identify("test"), Duration.ofSeconds(1))
        .handle((_, failure) -> failure == null)
        .toCompletableFuture()
        .join();
  }
}
