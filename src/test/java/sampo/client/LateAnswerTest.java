package sampo.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import process.fixture.Ports;
import sampo.api.ask.AskProtocol;
import sampo.api.ask.AskProtocol.Answer;
import sampo.api.ask.AskProtocol.Ask;
import sampo.client.transport.ClientLogin;
import sampo.client.transport.MemberConnection;
import sampo.client.transport.RemotingMember;
import sampo.fixture.ManualTime;

/// An application that restarts at the same address does not take an answer to its earlier process
/// for the answer to its own question.
final class LateAnswerTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /// One process of the application. Each asks in the same order, so that Pekko numbers their
  /// questions alike.
  private static ActorSystem<Void> application(int port) {
    return ActorSystem.create(Behaviors.empty(), "shop", TinyMember.config("remote", port));
  }

  private static MemberConnection connect(ActorSystem<Void> system, TinyMember member) {
    var connection =
        new MemberConnection(
            new RemotingMember(system, TinyMember.addressOf(member.system)),
            TIMEOUT,
            new ClientLogin(null, new ManualTime()),
            new ManualTime());
    assertThat(connection.check().toCompletableFuture().join()).isTrue();
    return connection;
  }

  private static Answer answer(String text) {
    return new AskProtocol.Done(ByteString.copyFromUtf8(text));
  }

  @Test
  void anAnswerToAnEarlierProcessIsIgnored() {
    try (var cluster = new TinyCluster()) {
      var member = cluster.start();
      List<Ask> asks = new CopyOnWriteArrayList<>();
      member.guard =
          ask -> {
            asks.add(ask);
            return false;
          };
      int port = Ports.free();
      var first = application(port);
      var _ = connect(first, member).ask(AskProtocol.Kind.PUT, ByteString.EMPTY, null, TIMEOUT);
      Awaitility.await().until(() -> asks.size() == 1);
      first.terminate();
      first.getWhenTerminated().toCompletableFuture().join();

      var second = application(port);
      try {
        var question =
            connect(second, member)
                .ask(AskProtocol.Kind.RANGE, ByteString.EMPTY, null, TIMEOUT)
                .toCompletableFuture();
        Awaitility.await().until(() -> asks.size() == 2);
        asks.getFirst().replyTo().tell(answer("to the put"));
        asks.getLast().replyTo().tell(answer("to the range"));
        assertThat(question.join()).isEqualTo(answer("to the range"));
      } finally {
        second.terminate();
        second.getWhenTerminated().toCompletableFuture().join();
      }
    }
  }
}
