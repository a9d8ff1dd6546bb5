package sampo.client;

import static org.assertj.core.api.Assertions.assertThat;
import static sampo.client.RecipeRules.await;
import static sampo.client.RecipeRules.failureOf;
import static sampo.client.RecipeRules.get;
import static sampo.client.RecipeRules.keysOf;
import static sampo.client.SampoClientTest.bytes;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import sampo.api.ask.AskProtocol.Kind;
import sampo.etcd.EtcdError;

/// Recipes when a write takes effect late, and with the settings for programs of 0.2.0. The client
/// does not number its writes here, as over gRPC.
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class RecipeFaultsTest {

  private static final Duration LONG = Duration.ofMinutes(10);

  private final TinyCluster cluster = new TinyCluster();
  private final TinyMember member = cluster.start();
  private final ActorSystem<Void> application =
      Application.start(
          "remote",
          "application",
          Map.of(
              "sampo.client.semaphores-count-plain-keys", true,
              "sampo.client.strict-lock-timeout", true,
              "sampo.client.combine-updates", false));

  /// This client does not look for orphaned keys within the time of a test.
  private final SampoClient patient = client(LONG);

  private final SampoClient client = client(Duration.ofMillis(400));

  private SampoClient client(Duration attempt) {
    var members = List.of(member.address());
    var settings = new ClientSettings(members, LONG, attempt, LONG, Duration.ofMillis(10), 100);
    return SampoClient.create(application, settings.withRepeatWrites(false));
  }

  @AfterEach
  void serveAll() {
    member.guard = _ -> true;
  }

  @AfterAll
  void stop() {
    application.terminate();
    cluster.close();
  }

  private long revision() {
    return get(patient.get("any")).getHeader().getRevision();
  }

  /// Runs a call whose first write times out, ends the call, and only then applies that write.
  private void applyLate(Supplier<CompletionStage<?>> call) {
    var first = new HeldRequest(member, Kind.TXN);
    var ended = call.get();
    first.awaitArrival();
    first.respond(EtcdError.TIMEOUT);
    get(ended);
    long before = revision();
    first.apply();
    await(() -> revision() > before);
  }

  @Test
  void theKeyOfALateWriteIsDeleted() {
    try (var renewing = client.session(LONG)) {
      for (Recipes session : List.of(renewing, get(renewing.current()))) {
        List<Supplier<CompletionStage<?>>> calls =
            List.of(
                () -> session.lock("late/a").thenCompose(HeldLock::release),
                () -> session.readLock("late/b").thenCompose(HeldLock::release),
                () -> session.semaphore("late/c", 2).thenCompose(HeldLock::release),
                () -> session.campaign("late/d", bytes("me")).thenCompose(Leadership::resign));
        for (var call : calls) {
          applyLate(call);
          await(() -> keysOf(patient, "late").isEmpty());
        }
      }
    }
  }

  @Test
  void theLateKeyOfAWithdrawnCallIsDeleted() {
    var owner = get(get(patient.openSession(LONG)).lock("taken"));
    var session = get(client.openSession(LONG));
    applyLate(() -> session.lock("taken", Duration.ofNanos(1)).exceptionally(_ -> null));
    await(() -> keysOf(patient, "taken").equals(List.of(owner.key().toStringUtf8())));
    get(session.close());
  }

  @Test
  void aSuspectedKeyStaysWhileACallOwnsIt() {
    var session = get(client.openSession(LONG));
    applyLate(() -> session.lock("owned").thenCompose(HeldLock::release));
    var lock = get(session.lock("owned"));
    long sweeps = member.count(Kind.LEASE_TIME_TO_LIVE);
    await(() -> member.count(Kind.LEASE_TIME_TO_LIVE) > sweeps + 2);
    assertThat(get(patient.transaction().ifHeld(lock).run()).getSucceeded()).isTrue();
    get(session.close());
  }

  @Test
  void theNextCallReplacesAnOrphanedKey() {
    var session = get(patient.openSession(LONG));
    applyLate(() -> session.campaign("boss", bytes("old")).thenCompose(Leadership::resign));
    long orphaned = revision();
    var leader = get(session.campaign("boss", bytes("new")));
    assertThat(leader.fencingToken()).isGreaterThan(orphaned);
    assertThat(get(patient.get(leader.key())).getKvs(0).getValue()).isEqualTo(bytes("new"));
  }

  /// A lock has the key that a semaphore of 0.2.0 has.
  @Test
  void aSemaphoreCanShareItsPlacesWithPlainKeys() {
    var old = get(get(patient.openSession(LONG)).lock("pool"));
    try (var session = client.session(LONG)) {
      get(session.semaphore("pool", 2, Duration.ZERO));
      assertThat(failureOf(session.semaphore("pool", 2, Duration.ZERO)))
          .isInstanceOf(ClientException.NotFree.class);
      long watches = member.count(Kind.WATCH);
      var third = session.semaphore("pool", 2);
      await(() -> member.count(Kind.WATCH) > watches);
      old.close();
      assertThat(get(third).isHeld()).isTrue();
    }
  }

  @Test
  void aStrictTimeoutEndsACallThatNoMemberRespondsTo() {
    var session = get(patient.openSession(LONG));
    member.guard = ask -> ask.kind() != Kind.TXN;
    assertThat(failureOf(session.lock("strict", Duration.ofMillis(20))))
        .isInstanceOf(ClientException.NotFree.class);
    // The transaction may still be on its way. The revocation follows it, so the guard drops it.
    get(session.close());
  }

  @Test
  void updatesThatAreNotCombinedHaveARevisionEach() {
    var counter = patient.counter("count");
    IntStream.range(0, 20).mapToObj(_ -> counter.increment()).toList().forEach(RecipeRules::get);
    assertThat(get(patient.get("count")).getKvs(0).getVersion()).isEqualTo(20);
  }
}
