package sampo.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.typesafe.config.ConfigFactory;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import process.fixture.Ports;
import sampo.api.ask.AskProtocol;
import sampo.config.InvalidSettings;
import sampo.etcd.etcdserverpb.RangeRequest;

/// Errors of requests that cannot be sent, or whose answer cannot arrive.
///
/// This class finds a request that remoting drops without a word, so that its caller only gets a
/// timeout.
@Timeout(60)
@Tag("slow")
final class ClientLimitsTest {

  private static final int FRAME_256K = 256 << 10;

  private final TinyCluster cluster = new TinyCluster();
  private final TinyMember member = cluster.start();
  private final ActorSystem<Void> application = Application.start("remote");

  @AfterEach
  void stop() {
    application.terminate();
    cluster.close();
  }

  private ClientSettings settings(String contact) {
    return ClientSettings.of(application.settings().config())
        .withContactPoints(contact)
        .withTimeout(Duration.ofSeconds(20));
  }

  private ClientSettings impatient(String contact) {
    return settings(contact).withTimeout(Duration.ofMillis(1500));
  }

  private static AbstractThrowableAssert<?, ? extends Throwable> failureOf(
      CompletionStage<?> stage) {
    return assertThatThrownBy(() -> stage.toCompletableFuture().join())
        .isInstanceOf(CompletionException.class)
        .cause();
  }

  /// On a busy machine a request times out before the client has found the reason.
  private static void awaitReason(Supplier<CompletionStage<?>> request, String reason) {
    await()
        .untilAsserted(() ->
            failureOf(request.get())
                .isInstanceOf(ClientException.NoMemberReachable.class)
                .hasMessageContaining(reason));
  }

  /// An application may create a client for each piece of work.
  @Test
  void theActorSystemDoesNotKeepClosedClients() {
    var observer = observerOfAClosedClient();
    await()
        .until(() -> {
          System.gc();
          return observer.get() == null;
        });
  }

  private WeakReference<?> observerOfAClosedClient() {
    Queue<String> observed = new ConcurrentLinkedQueue<>();
    try (var client = SampoClient.create(application, settings(member.address()))) {
      client.observe(name -> {
        observed.add(name);
        return _ -> {};
      });
      client.put("a", "1").toCompletableFuture().join();
    }
    return new WeakReference<>(observed);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "localhost",
        "localhost:",
        ":2380",
        "localhost:0",
        "http://localhost:2380",
        "pekko://sampo@localhost",
        "akka://sampo@localhost:2380"
      })
  void anInvalidAddressIsRefusedAtOnce(String contact) {
    assertThatThrownBy(() -> SampoClient.create(application, contact))
        .isInstanceOf(ClientException.WrongAddress.class)
        .hasMessageContaining("wanted is host:peer-port");
  }

  @Test
  void anActorSystemWithoutRemotingIsRefusedAtOnce() {
    var local = ActorSystem.create(Behaviors.empty(), "local", ConfigFactory.defaultReference());
    try {
      assertThatThrownBy(() -> SampoClient.create(local, "localhost:2380"))
          .isInstanceOf(InvalidSettings.class)
          .hasMessageContaining("set pekko.actor.provider to remote or cluster");
    } finally {
      local.terminate();
    }
  }

  @Test
  void anUnreachableAddressIsInTheError() {
    int port = Ports.free();
    try (var client = SampoClient.create(application, impatient("127.0.0.1:" + port))) {
      awaitReason(
          () -> client.put("a", "1"),
          "pekko://sampo@127.0.0.1:%d refuses connections".formatted(port));
    }
  }

  @Test
  void anActorSystemThatIsNotAMemberIsInTheError() {
    var stranger = Application.start("remote");
    try (var client =
        SampoClient.create(application, impatient(TinyMember.addressOf(stranger).toString()))) {
      awaitReason(() -> client.get("a"), "is not that of a Sampo member");
    } finally {
      stranger.terminate();
    }
  }

  @Test
  void missingContactPointsAreReported() {
    try (var client = SampoClient.create(application, impatient("x:1").withContactPoints())) {
      failureOf(client.get("a"))
          .isInstanceOf(ClientException.NoMemberReachable.class)
          .hasMessageContaining("no contact points are given");
    }
  }

  @Test
  void aClosedClientRefusesRequests() {
    var client = SampoClient.create(application, settings(member.address()));
    client.close();
    failureOf(client.get("a")).isInstanceOf(ClientException.Closed.class);
  }

  @Test
  void closingEndsRequestsInFlight() {
    var client = SampoClient.create(application, settings(member.address()));
    member.guard =
        ask -> ask.kind() != AskProtocol.Kind.PUT && ask.kind() != AskProtocol.Kind.RANGE;
    var read = client.get("a");
    var write = client.put("a", "1");
    await()
        .until(
            () -> member.count(AskProtocol.Kind.PUT) + member.count(AskProtocol.Kind.RANGE) == 2);
    client.close();
    failureOf(read).isInstanceOf(ClientException.Closed.class);
    failureOf(write).isInstanceOf(ClientException.OutcomeUnknown.class);
  }

  @Test
  void aClientIsClosedWithItsActorSystem() {
    var client = SampoClient.create(application, settings(member.address()));
    application.terminate();
    application.getWhenTerminated().toCompletableFuture().join();
    failureOf(client.get("a")).isInstanceOf(ClientException.Closed.class);
  }

  @Test
  void aRequestLargerThanAFrameIsNotSent() {
    try (var client = SampoClient.create(application, settings(member.address()))) {
      client.get("a").toCompletableFuture().join();
      failureOf(client.put(ByteString.copyFromUtf8("a"), ByteString.copyFrom(new byte[FRAME_256K])))
          .isInstanceOf(ClientException.RequestTooLarge.class)
          .hasMessageContaining("maximum-frame-size");
      assertThat(member.count(AskProtocol.Kind.PUT)).isZero();
    }
  }

  @Test
  void aRequestSlightlySmallerThanAFrameArrives() {
    var value = ByteString.copyFrom(new byte[FRAME_256K - (5 << 10)]);
    try (var client = SampoClient.create(application, settings(member.address()))) {
      client.put(ByteString.copyFromUtf8("a"), value).toCompletableFuture().join();
      var range = client.get("a").toCompletableFuture().join();
      assertThat(range.getKvs(0).getValue()).isEqualTo(value);
    }
  }

  /// The frames of this application are smaller than those of the member.
  @Test
  void responsesAreNotLimitedByTheFrameOfEitherSide() {
    var value = ByteString.copyFrom(new byte[200 << 10]);
    var all =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("a"))
            .setRangeEnd(ByteString.copyFromUtf8("z"))
            .build();
    try (var client = SampoClient.create(application, settings(member.address()))) {
      for (var key : new String[] {"a", "b", "c", "d"}) {
        client.put(ByteString.copyFromUtf8(key), value).toCompletableFuture().join();
      }
      assertThat(client.get(all).toCompletableFuture().join().getKvsCount()).isEqualTo(4);
      for (var key : new String[] {"e", "f", "g"}) {
        client.put(ByteString.copyFromUtf8(key), value).toCompletableFuture().join();
      }
      assertThat(client.get(all).toCompletableFuture().join().getKvsCount()).isEqualTo(7);
    }
  }
}
