package sampo.client.transport;

import static org.assertj.core.api.Assertions.assertThat;

import actors.PeerSystems;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import sampo.api.ask.AskProtocol;
import sampo.api.ask.AskProtocol.Ask;
import sampo.client.Application;
import sampo.fixture.ManualTime;
import sampo.remoting.OlderReleases;
import sampo.remoting.Receiver;

/// A client tells its timeout in the form that the member has announced.
final class RemotingMemberTest {

  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @AutoClose private final PeerSystems systems = PeerSystems.of(7, 1);

  @AutoClose("terminate")
  private final ActorSystem<Void> application = Application.start("remote");

  @Test
  void aMemberGetsTheTimeoutInTheRequest() {
    Ask ask = requestTo(systems.start(1, Behaviors.empty()));

    assertThat(ask.receiver()).extracting(Receiver::timeout).isEqualTo(TIMEOUT);
    assertThat(OlderReleases.receiverNamed(ask.replyTo().path().name())).isNull();
  }

  @Test
  void aProcessThatAnnouncesNothingGetsItInTheNameOfTheReceiver() {
    var older = Application.start("remote");
    try {
      Ask ask = requestTo(older);

      assertThat(ask.receiver()).isNull();
      assertThat(ask.replyTo().path().name()).contains("~60001ms~");
      assertThat(OlderReleases.receiverNamed(ask.replyTo().path().name()))
          .extracting(Receiver::timeout)
          .isEqualTo(TIMEOUT.plusMillis(1));
    } finally {
      older.terminate();
    }
  }

  private Ask requestTo(ActorSystem<?> member) {
    var received = new CompletableFuture<Ask>();
    var _ =
        member.systemActorOf(
            Behaviors.<Ask>receiveMessage(ask -> {
              received.complete(ask);
              return Behaviors.same();
            }),
            AskProtocol.NAME,
            Props.empty());
    var connection =
        new MemberConnection(
            new RemotingMember(application, member.address()),
            Duration.ofSeconds(10),
            new ClientLogin(null, new ManualTime()),
            new ManualTime());
    Awaitility.await()
        .atMost(TIMEOUT.multipliedBy(2))
        .until(() -> connection.check().toCompletableFuture().join());
    var _ = connection.ask(AskProtocol.Kind.RANGE, ByteString.EMPTY, null, TIMEOUT);
    return received.join();
  }
}
