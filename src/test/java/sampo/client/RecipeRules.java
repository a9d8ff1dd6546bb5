package sampo.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static sampo.client.SampoClientTest.bytes;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.util.threads.Failures;

/// The rules of locks, sessions, updates and key spaces, for any real cluster.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class RecipeRules {

  static final Duration TTL = Duration.ofMinutes(10);

  /// The timeout of requests, which no stalled machine reaches.
  static final Duration TIMEOUT = Duration.ofMinutes(2);

  private static final int CALLERS = Integer.getInteger("recipes.callers", 200);

  private final ActorSystem<Void> application = Application.start("local");

  /// A client over gRPC, for one test.
  SampoClient client;

  /// A name for one test.
  String name = "";

  /// The client URL of the cluster under test.
  abstract String endpoint();

  /// A client that shares nothing with [#client].
  abstract SampoClient other();

  SampoClient connect() {
    var endpoints = new ClientSettings.Endpoints(List.of(endpoint()), null, null, null);
    var settings = ClientSettings.of(application.settings().config());
    return SampoClient.create(application, settings.withEndpoints(endpoints).withTimeout(TIMEOUT));
  }

  @BeforeEach
  void begin(TestInfo test) {
    name = test.getTestMethod().orElseThrow().getName();
    client = connect();
  }

  @AfterEach
  void disconnect() {
    client.close();
  }

  @AfterAll
  void terminate() {
    application.terminate();
  }

  static <T> T get(CompletionStage<T> stage) {
    return stage.toCompletableFuture().copy().orTimeout(90, TimeUnit.SECONDS).join();
  }

  static Throwable failureOf(CompletionStage<?> stage) {
    var failure = get(stage.handle((value, thrown) -> thrown));
    return Failures.cause(Objects.requireNonNull(failure, "the stage has succeeded"));
  }

  static void await(Callable<Boolean> condition) {
    Awaitility.await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(3))
        .atMost(Duration.ofSeconds(90))
        .until(condition);
  }

  static List<String> keysOf(SampoClient client, String name) {
    var found = get(client.transaction().getAll(name + "/").run()).getResponses(0);
    return found.getResponseRange().getKvsList().stream()
        .map(stored -> stored.getKey().toStringUtf8())
        .toList();
  }

  private AtomicInteger countRequests() {
    var requests = new AtomicInteger();
    client.observe(operation -> {
      requests.incrementAndGet();
      return _ -> {};
    });
    return requests;
  }

  /// `ops/fuzz --target RECIPES` sets the properties.
  @Test
  void recipesFollowTheirModel() {
    long from = Long.getLong("recipes.from", 0);
    long seeds = Long.getLong("recipes.seeds", 5);
    double seconds = 60 * Double.parseDouble(System.getProperty("recipes.minutes", "Infinity"));
    long begun = System.nanoTime();
    var clients = List.of(client, other());
    for (long run = 0; run < seeds && (System.nanoTime() - begun) / 1e9 < seconds; run++) {
      new RecipeModel(from + run, clients).run();
      if (run % 100 == 99) {
        System.out.printf("recipes: seeds %d to %d pass%n", from, from + run);
      }
    }
  }

  @Test
  void aSessionAndItsLockAreClosedByTry() {
    try (var session = client.session(TTL)) {
      try (var lock = get(session.lock(name))) {
        assertThat(keysOf(client, name)).containsExactly(lock.key().toStringUtf8());
      }
      assertThat(keysOf(client, name)).isEmpty();
      assertThat(get(session.campaign(name, bytes("me"))).isHeld()).isTrue();
    }
    assertThat(keysOf(client, name)).isEmpty();
  }

  @Test
  void anInterruptedThreadStillClosesItsLock() {
    try (var session = client.session(TTL)) {
      var lock = get(session.lock(name));
      Thread.currentThread().interrupt();
      lock.close();
      assertThat(Thread.interrupted()).isTrue();
      assertThat(keysOf(client, name)).isEmpty();
    }
  }

  @Test
  void aRenewingSessionTellsItsListenersOfEachLeaseUntilItIsClosed() {
    var session = client.session(TTL);
    var opened = new CopyOnWriteArrayList<Session>();
    session.onOpen(opened::add);
    var first = get(session.current());
    var lock = get(session.lock(name));
    await(() -> opened.size() == 1);
    get(client.revokeLease(first.lease()));
    var again = get(session.lock(name, Duration.ZERO));
    get(lock.lost());
    assertThat(again.fencingToken()).isGreaterThan(lock.fencingToken());
    await(() -> opened.size() == 2);
    assertThat(opened).containsExactly(first, get(session.current())).doesNotHaveDuplicates();
    get(session.closeAsync());
    assertThat(session.isAlive()).isFalse();
    assertThat(failureOf(session.lock(name))).isInstanceOf(ClientException.SessionEnded.class);
    assertThat(failureOf(session.current())).isInstanceOf(ClientException.SessionEnded.class);
  }

  @Test
  void aRenewingSessionIsReplacedWithoutACall() {
    try (var session = client.session(Duration.ofSeconds(2))) {
      var opened = new CopyOnWriteArrayList<Session>();
      session.onOpen(opened::add);
      await(() -> !opened.isEmpty());
      // On a stalled machine the lease may have expired.
      get(client.revokeLease(opened.getFirst().lease()).exceptionally(_ -> null));
      await(() -> opened.size() > 1);
    }
  }

  @Test
  void aTimeToLiveAboveTheMaximumIsRejected() {
    var forever = ChronoUnit.FOREVER.getDuration();
    var tooLarge = EtcdError.LEASE_TTL_TOO_LARGE.text();
    assertThat(failureOf(client.openSession(forever))).hasMessage(tooLarge);
    try (var session = client.session(forever)) {
      assertThat(failureOf(session.lock(name))).hasMessage(tooLarge);
    }
  }

  @Test
  void closingTheClientEndsItsSessionsAndWaits() {
    var session = client.session(TTL);
    var lock = get(session.lock(name));
    var waiting = session.lock(name);
    client.close();
    assertThat(failureOf(waiting)).isInstanceOf(ClientException.Closed.class);
    get(lock.lost());
    assertThat(failureOf(session.tryLock(name))).isInstanceOf(ClientException.Closed.class);
    assertThat(failureOf(client.counter(name).increment()))
        .isInstanceOf(ClientException.Closed.class);
    lock.close();
    session.close();
  }

  @Test
  void aLockNamesAnyOlderKeyBelowItsName() {
    get(client.put(name + "/7", "bread"));
    try (var session = client.session(TTL)) {
      assertThat(failureOf(session.lock(name, Duration.ZERO)))
          .hasMessage("%s was not free within 0 ms: it waits for the key \"%s/7\"", name, name);
    }
  }

  @Test
  void sharedRecipesIgnoreOtherNamesBelowTheirsButFindALockBehindThem() {
    try (var session = client.session(TTL)) {
      var lock = get(get(session.current()).lock(name));
      // More than a page of the search.
      IntStream.range(0, 510)
          .mapToObj(number -> name + "/" + number + "/row")
          .gather(Gatherers.windowFixed(100))
          .forEach(keys ->
              keys.stream().map(key -> client.put(key, "")).toList().forEach(RecipeRules::get));
      var notFree = (ClientException.NotFree) failureOf(session.readLock(name, Duration.ZERO));
      assertThat(notFree.key()).isEqualTo(lock.key());
      lock.close();
      get(session.readLock(name, Duration.ZERO)).close();
      get(session.semaphore(name, 2, Duration.ZERO)).close();
    }
  }

  @Test
  void twoNamesOfOneSessionNeverShareAKey() {
    var session = get(client.openSession(TTL));
    get(session.readLock(name));
    assertThat(failureOf(session.lock(name + "/read")))
        .isInstanceOf(ClientException.AlreadyInQueue.class);
    get(session.lock(name + "x/write"));
    assertThat(failureOf(session.writeLock(name + "x")))
        .isInstanceOf(ClientException.AlreadyInQueue.class);
  }

  /// Readers of 0.2.0 wait for the keys below `NAME/write/`, and its other recipes for all keys.
  @Test
  void releasedReadersFindTheKeysOfSemaphoresAndOfRenewingSessions() {
    try (var session = client.session(TTL)) {
      try (var _ = get(session.lock(name))) {
        assertThat(keysOf(client, name + "/write")).hasSize(1);
      }
      try (var _ = get(get(session.current()).semaphore(name, 2))) {
        assertThat(keysOf(client, name + "/write")).hasSize(1);
      }
    }
  }

  @Test
  void theCallersOfASemaphoreNeedRequestsInProportionToTheirNumber() {
    int callers = CALLERS / 2;
    try (var session = client.session(TTL)) {
      var gate = get(session.lock(name));
      var requests = countRequests();
      var turns =
          IntStream.range(0, callers)
              .mapToObj(_ -> session.semaphore(name, 2).thenCompose(HeldLock::release))
              .toList();
      gate.close();
      turns.forEach(RecipeRules::get);
      assertThat(requests.get()).isLessThan(15 * callers);
    }
  }

  @Test
  void updatesOfOneClientNeedAtMostTwoRequestsEach() {
    var requests = countRequests();
    var numbers =
        IntStream.range(0, CALLERS)
            .mapToObj(i ->
                i % 2 == 0
                    ? client.withTimeout(TTL).counter(name + "/n").increment()
                    : client
                        .keySpace(name + "/", Codec.UTF8, Codec.UTF8)
                        .update("n", text -> "" + (Long.parseLong(text.orElse("0")) + 1))
                        .thenApply(Long::valueOf))
            .toList();
    assertThat(numbers.stream().map(RecipeRules::get))
        .containsExactlyElementsOf(LongStream.rangeClosed(1, CALLERS).boxed().toList());
    assertThat(requests.get()).isLessThanOrEqualTo(2 * CALLERS);
  }

  @Test
  void eachIncrementOfCompetingClientsGetsItsOwnNumber() {
    var counters = List.of(client.counter(name), other().counter(name));
    List<CompletableFuture<Long>> numbers;
    try (var threads = Executors.newFixedThreadPool(16)) {
      numbers =
          IntStream.range(0, CALLERS)
              .mapToObj(i -> counters.get(i % 2))
              .map(one -> CompletableFuture.supplyAsync(() -> get(one.increment()), threads))
              .toList();
    }
    assertThat(numbers.stream().map(RecipeRules::get))
        .containsExactlyInAnyOrderElementsOf(LongStream.rangeClosed(1, CALLERS).boxed().toList());
    assertThat(get(client.counter(name).get())).isEqualTo(CALLERS);
  }

  @Test
  void anUpdateThatThrowsIsCancelledOrIsTooLargeHarmsNoOther() {
    var texts = client.keySpace(name, Codec.UTF8, Codec.UTF8);
    var gate = new CompletableFuture<String>();
    var first = texts.update("", _ -> gate.join());
    var before = texts.update("", text -> text.orElseThrow() + "b");
    var thrown = texts.update("", text -> "" + Integer.parseInt(text.orElseThrow()));
    texts.update("", text -> text.orElseThrow() + "cancelled").toCompletableFuture().cancel(false);
    var after = texts.update("", text -> text.orElseThrow() + "c");
    var large = texts.update("", _ -> "x".repeat(1_700_000));
    gate.complete("a");
    assertThat(List.of(get(first), get(before), get(after))).containsExactly("a", "ab", "abc");
    assertThat(failureOf(thrown)).isInstanceOf(NumberFormatException.class);
    assertThat(failureOf(large)).hasMessageContaining("too large");
    assertThat(get(texts.get(""))).contains("abc");
  }

  @Test
  void theTimeoutOfAnUpdateCoversItsWaitForOthers() {
    var numbers = client.keySpace(name, Codec.UTF8, Codec.LONG);
    var gate = new CompletableFuture<Long>();
    var slow = numbers.update("", _ -> gate.join());
    var hasty = client.withTimeout(Duration.ofMillis(20)).counter(name).add(100);
    assertThat(failureOf(hasty))
        .isInstanceOf(ClientException.TimedOut.class)
        .hasMessageContaining(name);
    gate.complete(1L);
    get(slow);
    assertThat(get(client.counter(name).increment())).isEqualTo(2);
  }

  @Test
  void theTimeoutOfAnUpdateCoversItsRetries() {
    var numbers = client.withTimeout(Duration.ofMillis(300)).keySpace(name, Codec.UTF8, Codec.LONG);
    var overtaken = numbers.update("", _ -> get(client.put(name, "0")).getHeader().getRevision());
    assertThat(failureOf(overtaken)).isInstanceOfAny(ClientException.class, EtcdException.class);
    assertThat(get(client.counter(name).get())).isZero();
  }

  @Test
  void allPagesOfAListHaveOneRevision() {
    var stock = client.keySpace(name + "/", Codec.UTF8, Codec.LONG);
    assertThat(get(stock.list(2)).items()).isEmpty();
    get(client.put(name + "0", "outside"));
    List.of("", "a", "a\0", "b", "c", "d").forEach(key -> get(stock.put(key, 1L)));
    var page = get(stock.list(2));
    long revision = page.revision();
    get(stock.delete("c"));
    get(stock.put("d", 2L));
    get(stock.put("e", 2L));
    var items = new ArrayList<>(page.items());
    while (page.hasNext()) {
      page = get(page.next());
      assertThat(page.revision()).isEqualTo(revision);
      items.addAll(page.items());
    }
    assertThat(items).extracting(KeySpace.Item::key).containsExactly("", "a", "a\0", "b", "c", "d");
    assertThat(items).extracting(KeySpace.Item::value).containsOnly(1L);
    assertThatThrownBy(page::next).isInstanceOf(NoSuchElementException.class);
    assertThat(get(stock.listAfter("b", 9, revision)).items()).isEqualTo(items.subList(4, 6));
    assertThat(get(client.keySpace("", Codec.BYTES, Codec.BYTES).list(1)).hasNext()).isTrue();
    assertThatThrownBy(() -> stock.list(0)).isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void aListFailsAtACompactionAndNamesAMalformedValue() {
    var stock = client.keySpace(name + "/", Codec.UTF8, Codec.LONG);
    get(stock.put("a", 1L));
    get(client.put(name + "/b", "many"));
    var page = get(stock.list(1));
    assertThat(failureOf(page.next()))
        .isInstanceOf(MalformedPair.class)
        .hasMessageContaining(name + "/b");
    get(client.compact(get(stock.put("b", 2L))));
    assertThat(failureOf(page.next())).hasMessage(EtcdError.COMPACTED.text());
  }

  @Test
  void keySpacesTakePartInATransaction() {
    var stock = client.keySpace(name + "/stock/", Codec.UTF8, Codec.LONG);
    var orders = client.keySpace(name + "/orders/", Codec.LONG, Codec.UTF8);
    var session = get(client.openSession(TTL));
    long revision = get(stock.put("bread", 1L));
    var order =
        client
            .transaction()
            .ifPresent(stock, "bread")
            .ifValue(stock, "bread", 1L)
            .ifRevision(stock, "bread", revision)
            .ifAbsent(orders, 7L)
            .get(stock, "bread")
            .delete(stock, "bread")
            .put(orders, 7L, "bread")
            .put(orders, 8L, "reserved", session)
            .get(orders, 8L)
            .otherwise()
            .get(orders, 7L)
            .get(stock, "bread");
    var sold = get(order.commit());
    assertThat(sold.succeeded()).isTrue();
    assertThat(sold.get(stock, "bread")).contains(1L);
    assertThat(sold.entry(orders, 8L))
        .contains(
            new KeySpace.Entry<>("reserved", sold.revision(), sold.revision(), session.lease()));
    assertThatThrownBy(() -> sold.get(orders, 7L)).hasMessageContaining("before otherwise()");
    var again = get(order.commit());
    assertThat(again.succeeded()).isFalse();
    assertThat(again.get(orders, 7L)).contains("bread");
    assertThat(again.get(stock, "bread")).isEmpty();
  }
}
