package compatibility;

import static compatibility.ReleasedClient.PLACES;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Function;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import process.fixture.Cluster;
import process.fixture.Member;
import process.fixture.Program;
import sampo.client.ClientException;
import sampo.client.HeldLock;
import sampo.client.Recipes;
import sampo.client.SampoClient;
import sampo.etcd.LockRecipe;

/// An application with the client of a release, and one with today's, use the same locks,
/// semaphores and elections, as during a rolling deployment. This class finds keys that the other
/// client overlooks, or waits for without need.
@Tag("process")
@Tag("long")
@Timeout(600)
final class MixedClientsTest {

  private static final Duration LONG = Duration.ofMinutes(10);

  @RegisterExtension static final Cluster cluster = Cluster.of(1);

  /// The fencing tokens that the old application has got.
  private final BlockingQueue<Long> oldTokens = new LinkedBlockingQueue<>();

  private final SampoClient client = connect(false);
  private final SampoClient counting = connect(true);
  private final List<Process> old = new ArrayList<>();

  /// An owner of today's client.
  private record Owner(long token, Runnable release) {
    static Owner of(HeldLock lock) {
      return new Owner(lock.fencingToken(), lock::close);
    }
  }

  private static SampoClient connect(boolean countsPlainKeys) {
    return SampoClient.builder()
        .endpoints(cluster.endpoints())
        .timeout(Member.TIMEOUT)
        .setting("sampo.client.semaphores-count-plain-keys", countsPlainKeys)
        .connect();
  }

  @AfterEach
  void stop() {
    old.forEach(process -> process.destroyForcibly().onExit().join());
    client.close();
    counting.close();
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.MATCH_ALL, names = "SAMPO_(?!0_1_0)\\d.*")
  void oldAndNewClientsTakeTurns(Program release) throws Exception {
    release.missing().ifPresent(Assumptions::abort);
    start(release);
    for (Recipes session : List.of(client.session(LONG), get(client.openSession(LONG)))) {
      String prefix = release + "-" + session.getClass().getSimpleName() + "-";
      takeTurns("lock", prefix + 1, name -> session.lock(name).thenApply(Owner::of));
      takeTurns("writeLock", prefix + 2, name -> session.writeLock(name).thenApply(Owner::of));
      takeTurns("writeLock", prefix + 3, name -> session.readLock(name).thenApply(Owner::of));
      takeTurns("readLock", prefix + 4, name -> session.writeLock(name).thenApply(Owner::of));
      takeTurns(
          "campaign",
          prefix + 5,
          name ->
              session
                  .campaign(name, ByteString.EMPTY)
                  .thenApply(leader -> new Owner(leader.fencingToken(), leader::close)));
    }
    observeTheOldLeader(release + "-observed");
    shareASemaphore(release + "-semaphore", release == Program.SAMPO_0_2_0);
  }

  /// The old client owns the name first, then the new one, then the old one again.
  private void takeTurns(String recipe, String name, Function<String, CompletionStage<Owner>> call)
      throws Exception {
    tell(recipe + " " + name);
    long first = oldTokens.take();
    var waiting = call.apply(name).toCompletableFuture();
    awaitKeys(name, 2);
    tell(recipe + " " + name);
    awaitKeys(name, 3);
    assertThat(waiting).as(name).isNotDone();
    tell("close " + name);
    var owner = get(waiting);
    assertNoOldOwner();
    owner.release().run();
    assertThat(owner.token()).as(name).isStrictlyBetween(first, oldTokens.take());
  }

  private void observeTheOldLeader(String name) throws Exception {
    var values = new LinkedBlockingQueue<String>();
    client.subscribe(client.observeLeader(name), key -> values.add(key.getValue().toStringUtf8()));
    tell("campaign " + name);
    assertThat(oldTokens.take()).isPositive();
    assertThat(values.take()).isEqualTo(ReleasedClient.VALUE);
  }

  /// @param hasPlainKeys whether the old client shares its places only with a client that counts
  ///   such keys
  private void shareASemaphore(String name, boolean hasPlainKeys) throws Exception {
    tell("semaphore " + name);
    assertThat(oldTokens.take()).isPositive();
    if (hasPlainKeys) {
      assertNotFree(client.session(LONG).semaphore(name, PLACES, Duration.ZERO));
    }
    var session = (hasPlainKeys ? counting : client).session(LONG);
    var second = get(session.semaphore(name, PLACES, Duration.ZERO));
    assertNotFree(session.semaphore(name, PLACES, Duration.ZERO));
    awaitKeys(name, 2);
    tell("semaphore " + name);
    awaitKeys(name, 3);
    var last = session.semaphore(name, PLACES).toCompletableFuture();
    awaitKeys(name, 4);
    assertNoOldOwner();
    second.close();
    assertThat(oldTokens.take()).isGreaterThan(second.fencingToken());
    assertThat(last).isNotDone();
    tell("close " + name);
    assertThat(get(last).isHeld()).isTrue();
  }

  /// The old client makes some round trips first, in which a wrong call would get its turn.
  private void assertNoOldOwner() throws Exception {
    String name = "round-trips-" + get(client.put("any", "")).getHeader().getRevision();
    long before = get(client.get("any")).getHeader().getRevision();
    tell("lock " + name);
    assertThat(oldTokens.take()).as("the token of the next owner").isGreaterThan(before);
  }

  private static void assertNotFree(CompletionStage<HeldLock> call) {
    assertThatThrownBy(() -> get(call)).hasCauseInstanceOf(ClientException.NotFree.class);
  }

  private void awaitKeys(String name, long count) {
    var queue = LockRecipe.first(ByteString.copyFromUtf8(name));
    Awaitility.await(name + " has " + count + " keys")
        .atMost(Member.TIMEOUT)
        .until(() -> get(client.get(queue)).getCount() == count);
  }

  private void start(Program release) throws IOException {
    var words = new ArrayList<>(release.application(ReleasedClient.class));
    words.add("127.0.0.1:" + cluster.member(0).flags().peerPort());
    var process = new ProcessBuilder(words).redirectErrorStream(true).start();
    old.add(process);
    Thread.startVirtualThread(() -> process.inputReader(UTF_8).lines().forEach(this::hear));
    // A test that waits for a token of a process that has ended fails at once.
    process.onExit().thenRun(() -> oldTokens.add(-1L));
  }

  private void hear(String line) {
    if (line.startsWith(ReleasedClient.HOLDS)) {
      oldTokens.add(Long.parseLong(line.substring(ReleasedClient.HOLDS.length())));
    } else {
      System.out.println(line);
    }
  }

  private void tell(String command) throws IOException {
    old.getLast().outputWriter(UTF_8).append(command).append('\n').flush();
  }

  private static <T> T get(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get();
  }
}
