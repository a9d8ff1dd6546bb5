package process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import process.fixture.Backups;
import process.fixture.Folders;
import process.fixture.Member;
import process.fixture.MemberFlags;
import sampo.client.Codec;
import sampo.client.SampoClient;
import sampo.coordination.Fence;
import sampo.coordination.LeaderLatch;
import sampo.coordination.LockLostException;

/// A lock, a latch and a cache of several pages, while their member is restored twice from one
/// backup. This class has them after a restore, or over remoting.
@Tag("process")
@Tag("slow")
@Timeout(600)
final class RestoredCoordinationTest {

  private static final long KEYS = 3000;
  private static final long KEYS_OF_TRANSACTION = 100;

  private Path directory;

  @BeforeEach
  void createDirectory() throws IOException {
    directory = Folders.create("RestoredCoordination-");
  }

  @AfterEach
  void deleteDirectory() {
    Folders.delete(directory);
  }

  /// Records the fences of a latch's turns, and its losses.
  private static final class Turns implements LeaderLatch.Listener {
    final List<Fence> gained = new CopyOnWriteArrayList<>();
    final List<Fence> lost = new CopyOnWriteArrayList<>();

    @Override
    public void gained(Fence fence) {
      gained.add(fence);
    }

    @Override
    public void lost() {
      lost.add(gained.getLast());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void ownersLoseTheirTurnAndACacheShowsTheBackup(boolean overRemoting) throws IOException {
    try (var member = started();
        var client = connect(member, overRemoting);
        var session = client.session(Member.TIMEOUT);
        var cache = client.keySpace("n/", Codec.LONG, Codec.LONG).cache()) {
      var saved = fill(client);
      Backups.save(member, directory.resolve("backup"));
      var turns = new Turns();
      var latch = session.leaderLatch("leader", "me", turns);
      var lock = session.reentrantLock("job");
      for (int restores = 1; restores <= 2; restores++) {
        lock.lock();
        await().until(latch::isLeader);
        var former = List.of(lock.fence(), latch.fence().orElseThrow());
        long last = get(client.keySpace("n/", Codec.LONG, Codec.LONG).put(KEYS, 1L));
        await().until(() -> cache.view().entries().containsKey(KEYS));

        restore(member, last);
        get(lock.lost());
        assertThatThrownBy(lock::unlock).isInstanceOf(LockLostException.class);
        await().until(cache::view, view -> !view.isStale() && view.entries().equals(saved));
        int turnsBefore = restores;
        await().until(() -> turns.gained.size() > turnsBefore);
        assertThat(turns.lost).hasSize(restores);
        assertThat(turns.gained.stream().map(Fence::token)).isSorted().doesNotHaveDuplicates();
        assertThat(former).noneMatch(fence -> accepts(client, fence));
        assertThat(accepts(client, turns.gained.getLast())).isTrue();
      }
    }
  }

  private Member started() {
    var member = new Member(MemberFlags.alone(directory, "m1"));
    member.start();
    member.awaitServing();
    return member;
  }

  private static SampoClient connect(Member member, boolean overRemoting) {
    var builder = SampoClient.builder().timeout(Member.TIMEOUT);
    return overRemoting
        ? builder.contactPoints("127.0.0.1:" + member.flags().peerPort()).connect()
        : builder.endpoints(member.endpoint()).connect();
  }

  private static Map<Long, Long> fill(SampoClient client) {
    var numbers = client.keySpace("n/", Codec.LONG, Codec.LONG);
    var written = new HashMap<Long, Long>();
    for (long first = 0; first < KEYS; first += KEYS_OF_TRANSACTION) {
      var transaction = client.transaction();
      for (long key = first; key < first + KEYS_OF_TRANSACTION; key++) {
        transaction = transaction.put(numbers, key, -key);
        written.put(key, -key);
      }
      get(transaction.run());
    }
    return written;
  }

  /// Without `--min-revision`, a second restore would repeat the tokens of the first.
  private void restore(Member member, long lastRevision) {
    member.kill();
    Folders.delete(member.flags().dataDir());
    Backups.restore(directory.resolve("backup"), member, "--min-revision=" + (lastRevision + 1));
    member.start();
    member.awaitServing();
  }

  private static boolean accepts(SampoClient client, Fence fence) {
    return get(client.transaction().ifHeld(fence).put("fenced", "").run()).getSucceeded();
  }

  private static <T> T get(CompletionStage<T> result) {
    assertThat(result.handle((_, _) -> true)).succeedsWithin(Member.TIMEOUT);
    return result.toCompletableFuture().join();
  }
}
