package sampo.client;

import static org.assertj.core.api.Assertions.assertThat;
import static sampo.client.RecipeRules.await;
import static sampo.client.RecipeRules.get;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import sampo.api.grpc.ClientPort;
import sampo.coordination.Fence;
import sampo.coordination.FencedLock;
import sampo.coordination.Leader;
import sampo.coordination.LeaderLatch;
import sampo.coordination.PrefixCache;

/// The examples of `docs/guides/coordination.md`. This class finds that they fail. Their times are
/// real, and the client has its default settings.
@Tag("slow")
@Timeout(120)
final class CoordinationGuideTest {

  /// A resource, and a job that writes to it.
  private record Work(List<String> log) {
    void write(String report, long token) {
      log.add(report + " " + (token > 0));
    }

    void start(long token) {
      write("start", token);
    }

    void stop() {
      log.add("stop");
    }
  }

  private final ClientPort port = new ClientPort();
  private final SampoClient client = SampoClient.connect("127.0.0.1:" + port.port());
  private final List<String> log = new CopyOnWriteArrayList<>();

  @AfterEach
  void stop() {
    client.close();
    port.close();
  }

  @Test
  void theLockAndTheLeaderWork() throws InterruptedException {
    var storage = new Work(log);
    var mailer = storage;
    var report = "report";
    var address = "10.0.0.7";
    RenewingSession session = client.session(Duration.ofSeconds(15));
    FencedLock lock = session.reentrantLock("locks/report");
    if (lock.tryLock(5, TimeUnit.SECONDS)) {
      try {
        storage.write(report, lock.fence().token());
      } finally {
        lock.unlock();
      }
    }
    LeaderLatch latch =
        session.leaderLatch(
            "leaders/mailer",
            address,
            new LeaderLatch.Listener() {
              @Override
              public void gained(Fence fence) {
                mailer.start(fence.token());
              }

              @Override
              public void lost() {
                mailer.stop();
              }
            });
    assertThat(latch.await(RecipeRules.TIMEOUT)).isTrue();
    Optional<Leader> leader = client.leader("leaders/mailer").toCompletableFuture().join();
    client.watchLeader("leaders/mailer", now -> log.add(now.map(Leader::value).orElse("nobody")));
    assertThat(leader).map(Leader::value).contains(address);
    await(() -> log.size() == 3);
    latch.close();
    await(() -> log.size() == 5);
    assertThat(log)
        .containsExactlyInAnyOrder("report true", "start true", address, "stop", "nobody")
        .endsWith("stop", "nobody");
  }

  @Test
  void theCacheAndTheConnectionWork() throws Exception {
    get(client.put("limits/uploads", "3"));
    PrefixCache<String, Long> limits = client.keySpace("limits/", Codec.UTF8, Codec.LONG).cache();
    limits.await(Duration.ofSeconds(10)); // the first list

    var view = limits.view(); // never changes
    long limit = view.isStale() ? 0 : view.entries().getOrDefault("uploads", 0L);

    limits.addListener((now, changes) ->
        changes.forEach(change -> log.add(change.key() + " is " + change.after())));
    var isConnected = new AtomicBoolean();
    client.watchConnection(state -> isConnected.set(state instanceof ConnectionState.Connected));
    assertThat(limit).isEqualTo(3);
    await(() -> isConnected.get() && log.equals(List.of("uploads is Optional[3]")));
    port.close();
    await(() -> !isConnected.get() && limits.view().isStale());
  }
}
