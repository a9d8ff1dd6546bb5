package sampo.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.ActorAttributes;
import org.apache.pekko.stream.javadsl.Sink;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import sampo.api.grpc.ClientPort;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.WatchCreateRequest;

/// An application whose threads are all blocked: those of the common pool, those of its default
/// dispatcher, and some callbacks. Its clients go on, over remoting and over gRPC.
@Timeout(60)
final class BlockedApplicationTest {

  private static final int MORE_THAN_THERE_ARE = 64;
  private static final Duration LONG = Duration.ofDays(1);

  private final CountDownLatch end = new CountDownLatch(1);
  private final TinyCluster cluster = new TinyCluster();
  private final TinyMember member = cluster.start();
  private final ClientPort port = new ClientPort();
  private ActorSystem<Void> application;
  private SampoClient remoting;
  private SampoClient grpc;

  private void connect(ActorSystem<Void> started) {
    application = started;
    remoting = SampoClient.create(application, member.address());
    var endpoints =
        new ClientSettings.Endpoints(List.of("http://127.0.0.1:" + port.port()), null, null, null);
    grpc =
        SampoClient.create(
            application,
            ClientSettings.of(application.settings().config()).withEndpoints(endpoints));
    clients().forEach(client -> get(client.status()));
  }

  private void blockAll() {
    block(ForkJoinPool.commonPool());
    block(application.executionContext());
  }

  private void block(Executor threads) {
    for (int i = 0; i < MORE_THAN_THERE_ARE; i++) {
      threads.execute(this::awaitEnd);
    }
  }

  private void awaitEnd() {
    try {
      end.await();
    } catch (InterruptedException over) {
      Thread.currentThread().interrupt();
    }
  }

  @AfterEach
  void stop() {
    end.countDown();
    application.terminate();
    port.close();
    cluster.close();
  }

  private static <T> T get(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(50, TimeUnit.SECONDS).join();
  }

  private List<SampoClient> clients() {
    return List.of(remoting, grpc);
  }

  @Test
  void requestsAreAnswered() {
    connect(Application.withLongTimeouts());
    blockAll();
    for (var client : clients()) {
      get(client.put("a", "1"));
      int found = get(client.get("a").thenApply(RangeResponse::getKvsCount));
      assertThat(found).isOne();
    }
  }

  @Test
  void locksAreKeptAndHandedOver() {
    var time = new ClientTime();
    connect(time.start("remote"));
    blockAll();
    var ttl = Duration.ofMinutes(10);
    for (var client : clients()) {
      var session = get(client.openSession(ttl));
      var granted = session.remaining();
      var held = get(session.lock("job", LONG));
      time.jump(ttl.dividedBy(3));
      time.until(() -> session.remaining().compareTo(granted.minus(ttl.dividedBy(3))) > 0);
      var next = get(client.openSession(LONG)).lock("job", LONG);
      time.until(() -> RecipeRules.keysOf(client, "job").size() == 2);
      assertThat(held.isHeld()).isTrue();
      get(held.release());
      assertThat(get(next).isHeld()).isTrue();
    }
  }

  /// Pekko needs the default dispatcher to start a stream, but not to run it.
  @Test
  void aWatchGoesOnWhereItsStreamRuns() {
    connect(Application.withLongTimeouts());
    var events = clients().stream().map(this::watch).toList();
    blockAll();
    clients().forEach(client -> get(client.put("a", "2")));
    Awaitility.await().until(() -> events.stream().allMatch(received -> received.size() == 2));
  }

  private Queue<WatchUpdate> watch(SampoClient client) {
    long first = get(client.put("a", "1")).getHeader().getRevision();
    var request =
        WatchCreateRequest.newBuilder()
            .setKey(SampoClientTest.bytes("a"))
            .setStartRevision(first)
            .build();
    var events = new LinkedBlockingQueue<WatchUpdate>();
    client
        .watch(request)
        .filter(update -> update instanceof WatchUpdate.Events)
        .to(Sink.foreach(events::add))
        .withAttributes(ActorAttributes.dispatcher("pekko.actor.default-blocking-io-dispatcher"))
        .run(application);
    Awaitility.await().until(() -> !events.isEmpty());
    return events;
  }

  @Test
  void callbacksThatBlockDoNotHoldUpOthers() {
    connect(Application.withLongTimeouts());
    blockAll();
    var test = Thread.currentThread();
    for (var client : clients()) {
      for (int i = 0; i < 20; i++) {
        client
            .get("a")
            .thenRun(() -> {
              // A stage that is already complete runs its callback on the caller's thread.
              if (Thread.currentThread() != test) {
                awaitEnd();
              }
            });
      }
      var inside = new CompletableFuture<Void>();
      client
          .put("a", "1")
          .thenRun(() -> {
            get(client.get("a"));
            inside.complete(null);
          });
      get(inside);
    }
  }
}
