package sampo.pekko.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static sampo.pekko.state.StoreApplication.get;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.api.ask.AskProtocol.Kind;
import sampo.client.ClientException;
import sampo.client.HeldRequest;
import sampo.client.TinyCluster;
import sampo.client.TinyMember;
import sampo.etcd.EtcdError;

/// Entities and their store when writes are lost, late or contested. The client does not retry
/// writes here, as over gRPC.
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class StateStoreFaultsTest {

  private final TinyCluster cluster = new TinyCluster();
  private final TinyMember member = cluster.start();
  private final StoreApplication east = start(Map.of());
  private final StoreApplication west = start(Map.of());

  private StoreApplication start(Map<String, ?> more) {
    Map<String, Object> settings = new HashMap<>(more);
    settings.put("sampo.client.contact-points", List.of(member.address()));
    settings.put("sampo.client.repeat-writes", false);
    settings.put("sampo.client.timeout", "120 s");
    settings.put("sampo.client.attempt-timeout", "60 s");
    settings.put("sampo.client.knock-timeout", "30 s");
    return new StoreApplication(settings);
  }

  @AfterAll
  void stop() {
    east.close();
    west.close();
    cluster.close();
  }

  /// An incarnation of a [Basket] that has recovered.
  private static final class Incarnation {
    private final BlockingQueue<String> replies = new LinkedBlockingQueue<>();
    private final ActorRef<String> entity;

    Incarnation(StoreApplication application, String id) throws InterruptedException {
      ActorRef<String> listener =
          application.spawn(
              Behaviors.receiveMessage(reply -> {
                replies.add(reply);
                return Behaviors.same();
              }));
      entity = application.spawn(Basket.create(id, listener));
      ask(Basket.GET);
    }

    /// The next reply, which is that to this command unless its write fails.
    String ask(String command) throws InterruptedException {
      entity.tell(command);
      return replies.take();
    }

    /// Sends a command whose write must fail, and returns the state of the next reply.
    String stateAfterRejected(String command) {
      entity.tell(command);
      // A restart drops the commands that arrive during the write.
      await()
          .until(() -> {
            entity.tell(Basket.GET);
            return !replies.isEmpty();
          });
      return replies.remove();
    }
  }

  private void awaitStored(String id, String state) {
    await().until(() -> west.read(id).equals(state));
  }

  @ParameterizedTest
  @CsvSource({"true,TIMEOUT", "false,TIMEOUT", "true,RESPONSE_LOST", "false,TOO_MANY_REQUESTS"})
  void aWriteWithoutAResponseTakesEffectOnce(boolean isApplied, EtcdError error) {
    var id = isApplied + " " + error.name();
    for (int revision = 1; revision <= 3; revision++) {
      var held = new HeldRequest(member, Kind.TXN);
      var write =
          revision == 2
              ? east.store.deleteObject(id, revision)
              : east.store.upsertObject(id, revision, "v", "");
      var state = revision + (revision == 2 ? " none" : " v");
      if (isApplied) {
        held.apply();
        awaitStored(id, state);
      }
      held.respond(error);
      get(write);
      assertThat(west.read(id)).isEqualTo(state);
    }
  }

  /// Two increments of a counter from the same state have the same result, but are two commands.
  @Test
  void aRetryDoesNotMistakeAnEqualWriteOfAnotherIncarnationForItsOwn() {
    var held = new HeldRequest(member, Kind.TXN);
    var write = east.store.upsertObject("equal", 1, "v", "");
    held.awaitArrival();
    get(west.store.upsertObject("equal", 1, "v", ""));
    held.respond(EtcdError.TIMEOUT);
    assertThatThrownBy(() -> get(write)).hasMessageContaining("the stored revision is 1");
  }

  @Test
  void aWriteThatWasGivenUpCannotUndoLaterOnes() {
    try (var impatient = start(Map.of("pekko.persistence.state.sampo.retry-for", "0 s"))) {
      var held = new HeldRequest(member, Kind.TXN);
      var write = impatient.store.upsertObject("late", 1, "late", "");
      held.respond(EtcdError.TIMEOUT);
      assertThatThrownBy(() -> get(write)).hasCauseInstanceOf(ClientException.OutcomeUnknown.class);
      get(west.store.upsertObject("late", 1, "v", ""));
      get(west.store.deleteObject("late", 2));
      held.apply();
      get(west.store.upsertObject("late", 3, "last", ""));
      assertThat(west.read("late")).isEqualTo("3 last");
    }
  }

  @Test
  void aStaleIncarnationFailsAndRecovers() throws InterruptedException {
    var stale = new Incarnation(east, "stale");
    assertThat(stale.ask("a")).isEqualTo("a,");
    assertThat(new Incarnation(west, "stale").ask("b")).isEqualTo("a,b,");
    assertThat(stale.stateAfterRejected("c")).isEqualTo("a,b,");
    assertThat(west.read("stale")).isEqualTo("2 a,b,");
  }

  @Test
  void aStaleIncarnationCannotBringADeletedStateBack() throws InterruptedException {
    var stale = new Incarnation(east, "deleted");
    stale.ask("a");
    new Incarnation(west, "deleted").ask(Basket.DELETE);
    awaitStored("deleted", "2 none");
    assertThat(stale.stateAfterRejected("b")).isEmpty();
    assertThat(west.read("deleted")).isEqualTo("2 none");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aStaleIncarnationCannotWriteAfterItsDeletionHasFailed(int deletions)
      throws InterruptedException {
    var id = "contested " + deletions;
    var stale = new Incarnation(east, id);
    stale.ask("a");
    var current = new Incarnation(west, id);
    for (int i = 0; i < deletions; i++) {
      current.ask("b");
    }
    for (int i = 0; i < deletions; i++) {
      stale.ask(Basket.DELETE);
    }
    var state = "a," + "b,".repeat(deletions);
    assertThat(east.read(id)).isEqualTo((1 + deletions) + " " + state);
    assertThat(stale.stateAfterRejected("c")).isEqualTo(state);
    stale.entity.tell("d");
    awaitStored(id, (2 + deletions) + " " + state + "d,");
  }

  @Test
  void theNextWriteOfAnEntityWaitsForItsDeletion() throws InterruptedException {
    var basket = new Incarnation(east, "ordered");
    basket.ask("a");
    var held = new HeldRequest(member, Kind.TXN);
    basket.ask(Basket.DELETE);
    basket.entity.tell("b");
    held.respond(EtcdError.TIMEOUT);
    assertThat(basket.replies.take()).isEqualTo("b,");
    assertThat(west.read("ordered")).isEqualTo("3 b,");
  }

  @Test
  void aShutdownWaitsForADeletion() throws InterruptedException {
    try (var stopping = start(Map.of())) {
      var basket = new Incarnation(stopping, "shutdown");
      basket.ask("a");
      var held = new HeldRequest(member, Kind.TXN);
      basket.ask(Basket.DELETE);
      held.awaitArrival();
      CoordinatedShutdown.get(stopping.system)
          .addTask(
              CoordinatedShutdown.PhaseBeforeActorSystemTerminate(),
              "lose-the-first-attempt",
              () -> {
                held.respond(EtcdError.TIMEOUT);
                return CompletableFuture.completedFuture(Done.done());
              });
    }
    assertThat(west.read("shutdown")).isEqualTo("2 none");
  }
}
