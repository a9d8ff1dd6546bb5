package sampo.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Cluster;
import process.fixture.Member;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.mvccpb.Event;
import sampo.etcd.mvccpb.KeyValue;

/// A client of three members, each a process, while the leader is killed. This class finds a write
/// or event that the client duplicates or loses when a real leader fails.
@Tag("process")
@Timeout(180)
@Tag("slow")
final class FailoverTest {

  @RegisterExtension static final Cluster cluster = Cluster.sharedWithElections();

  private final ActorSystem<Void> application = Application.start("remote");

  @AfterEach
  void stop() {
    application.terminate();
    cluster.heal();
  }

  private SampoClient client(Member contact, Duration knock, Duration timeout) {
    var shipped = ClientSettings.of(application.settings().config());
    var address = URI.create(contact.flags().peerUrl()).getAuthority();
    return SampoClient.create(
        application,
        new ClientSettings(
            List.of(address),
            timeout,
            shipped.attemptTimeout(),
            knock,
            shipped.retryPause(),
            shipped.maxInFlight()));
  }

  /// Waits for a result. The wait has an end, because JUnit's timeout cannot interrupt `join`.
  private static <T> T get(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
  }

  @Test
  void requestsGoToTheLeader() {
    try (var client =
        client(cluster.awaitFollower(), Duration.ofSeconds(1), Duration.ofSeconds(10))) {
      get(client.members());

      Awaitility.await("a put reaches the leader")
          .until(() ->
              get(client.put("a", "1")).getHeader().getMemberId()
                  == cluster.awaitLeader().status().getHeader().getMemberId());
    }
  }

  private static WatchCreateRequest changesOf(String prefix, long start) {
    var key = ByteString.copyFromUtf8(prefix);
    return WatchCreateRequest.newBuilder()
        .setKey(key)
        .setRangeEnd(KeyRange.endOfPrefix(key))
        .setStartRevision(start)
        .build();
  }

  /// All changes from a revision on, up to that of the key `last`.
  private CompletableFuture<List<Event>> changes(SampoClient client, long start, String last) {
    return client
        .watch(changesOf("w", start))
        .mapConcat(update -> update instanceof WatchUpdate.Events(_, var some) ? some : List.of())
        .takeWhile(event -> !event.getKv().getKey().toStringUtf8().equals(last), true)
        .runWith(Sink.seq(), application)
        .toCompletableFuture();
  }

  /// The client sends the writes that were in flight again, and resumes its watch.
  @Test
  void everyWriteTakesEffectAndIsWatchedOnceWhenTheLeaderIsKilled() {
    var leader = cluster.awaitLeader();
    try (var client = client(leader, Duration.ofSeconds(1), Duration.ofSeconds(30))) {
      long start = get(client.put("w", "first")).getHeader().getRevision();
      var watched = changes(client, start, "w-last");
      IntStream.range(0, 100).forEach(_ -> get(client.put("w", "before")));
      var writes = IntStream.range(0, 300).mapToObj(i -> client.put("w" + i, "v" + i)).toList();
      get(writes.getFirst());
      leader.kill();
      for (int i = 0; i < writes.size(); i++) {
        get(writes.get(i));
        assertThat(get(client.get("w" + i)).getKvs(0))
            .returns(1L, KeyValue::getVersion)
            .returns("v" + i, pair -> pair.getValue().toStringUtf8());
      }
      get(client.put("w-last", "1"));

      var events = watched.join();
      assertThat(events).hasSize(402);
      assertThat(events).isEqualTo(changes(client, start, "w-last").join());
    }
  }

  @Test
  @Tag("long")
  void aCompactionDuringAnInterruptionIsToldAndAFreshListFollows() {
    var leader = cluster.awaitLeader();
    try (var client = client(leader, Duration.ofSeconds(1), Duration.ofSeconds(30))) {
      long start = get(client.put("gap/0", "1")).getHeader().getRevision();
      var updates = client.watch(changesOf("gap/", start)).runWith(Sink.queue(1), application);
      assertThat(get(updates.pull())).containsInstanceOf(WatchUpdate.Events.class);
      leader.kill();
      cluster.awaitLeader();
      get(client.get("gap/0"));
      WatchUpdate update;
      do {
        // The watch may have caught up before the compaction. Then it misses the next one, because
        // it asks for more only when the queue has room.
        for (int i = 1; i < 10; i++) {
          get(client.put("gap/" + i, "1"));
        }
        get(client.compact(get(client.delete("gap/0")).getHeader().getRevision()));
        update = get(updates.pull()).orElseThrow();
      } while (!(update instanceof WatchUpdate.Compacted));
      var list = (WatchUpdate.Listed) get(updates.pull()).orElseThrow();
      assertThat(list.revision())
          .isGreaterThanOrEqualTo(((WatchUpdate.Compacted) update).revision());
      assertThat(list.pairs()).hasSize(9);
    }
  }
}
