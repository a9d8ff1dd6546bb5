package sampo.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import sampo.client.KeySpace.Change;
import sampo.etcd.etcdserverpb.RangeRequest;

/// Transactions, compare-and-set, counters, read-write locks and semaphores, with several clients.
@Timeout(60)
final class RecipesTest {

  private static final Duration LONG = Duration.ofMinutes(10);

  private final TinyCluster cluster = new TinyCluster();
  private final TinyMember member = cluster.start();
  private final ActorSystem<Void> application = Application.withLongTimeouts();
  private final SampoClient client = SampoClient.create(application, member.address());
  private final SampoClient other = SampoClient.create(application, member.address());
  private final KeySpace<String, Long> stock = client.keySpace("stock/", Codec.UTF8, Codec.LONG);

  @AfterEach
  void stop() {
    application.terminate();
    cluster.close();
  }

  private static <T> T get(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(40, TimeUnit.SECONDS).join();
  }

  @Test
  void aTransactionRunsOnePartOrTheOther() {
    var order =
        client
            .transaction()
            .ifAbsent("orders/7")
            .put("orders/7", "bread")
            .otherwise()
            .get("orders/7")
            .toRequest();
    assertThat(get(client.txn(order)).getSucceeded()).isTrue();
    var second = get(client.txn(order));
    assertThat(second.getSucceeded()).isFalse();
    assertThat(second.getResponses(0).getResponseRange().getKvs(0).getValue().toStringUtf8())
        .isEqualTo("bread");
    var sold = client.transaction().ifValue("orders/7", "bread").ifPresent("orders/7");
    assertThat(get(sold.delete("orders/7").run()).getSucceeded()).isTrue();
    assertThat(get(client.get("orders/7")).getCount()).isZero();
  }

  @Test
  void aKeyIsReplacedOnlyIfNobodyHasChangedIt() {
    assertThat(get(stock.create("bread", 5L))).isTrue();
    assertThat(get(stock.create("bread", 6L))).isFalse();
    long read = get(stock.entry("bread")).orElseThrow().revision();
    assertThat(get(stock.replace("bread", 4L, read))).isTrue();
    assertThat(get(stock.replace("bread", 3L, read))).isFalse();
    assertThat(get(stock.delete("bread", read))).isFalse();
    assertThat(get(stock.get("bread"))).contains(4L);
    assertThat(get(stock.delete("bread", get(stock.entry("bread")).orElseThrow().revision())))
        .isTrue();
    assertThat(get(stock.entry("bread"))).isEqualTo(Optional.empty());
  }

  @Test
  void aKeyEndsWithItsSessionAlsoAfterItWasReplaced() {
    var owner = get(client.openSession(LONG));
    assertThat(get(stock.create("bread", 5L, owner))).isTrue();
    var entry = get(stock.entry("bread")).orElseThrow();
    assertThat(entry.lease()).isEqualTo(owner.lease());
    assertThat(get(stock.replace("bread", 4L, entry.revision()))).isTrue();
    get(owner.close());
    assertThat(get(stock.get("bread"))).isEmpty();
  }

  @Test
  void aCounterCountsEachChangeOfAllClientsOnce() {
    var numbers =
        Stream.of(client, other)
            .map(one -> one.counter("orders"))
            .flatMap(counter -> Stream.generate(counter::increment).limit(10))
            .map(CompletionStage::toCompletableFuture)
            .toList();
    assertThat(numbers.stream().map(CompletableFuture::join))
        .containsExactlyInAnyOrderElementsOf(LongStream.rangeClosed(1, 20).boxed().toList());
    assertThat(get(client.get("orders")).getKvs(0).getValue().toStringUtf8()).isEqualTo("20");
  }

  @Test
  void aMalformedValueIsNamedAndTheWatchGoesOn() {
    get(client.put("stock/bread", "many"));
    var changes =
        stock
            .listAndWatch()
            .map(change -> {
              if (change instanceof Change.Interrupted) {
                get(stock.put("milk", 1L));
              }
              return change;
            })
            .filter(change -> !(change instanceof Change.Complete))
            .take(2)
            .runWith(Sink.seq(), application);
    var seen = get(changes);
    assertThat(((Change.Interrupted<String, Long>) seen.get(0)).cause())
        .isInstanceOf(MalformedPair.class)
        .hasMessageContaining("stock/bread")
        .hasCauseInstanceOf(NumberFormatException.class);
    assertThat(seen.get(1)).isEqualTo(new Change.Put<>("milk", 1L, 3));
  }

  private Session session() {
    return get(other.openSession(LONG));
  }

  @Test
  void readersShareALockThatAWriterHasAlone() {
    var reader = get(session().readLock("prices", LONG));
    var second = get(session().readLock("prices", LONG));
    var writer = session().writeLock("prices", LONG).toCompletableFuture();
    Awaitility.await().until(() -> get(client.get(allOf("prices/write/"))).getCount() == 1);
    var late = session().readLock("prices", LONG).toCompletableFuture();
    get(reader.release());
    assertThat(writer).isNotDone();
    get(second.release());
    var held = get(writer);
    assertThat(held.fencingToken()).isGreaterThan(second.fencingToken());
    assertThat(late).isNotDone();
    get(held.release());
    assertThat(get(late).fencingToken()).isGreaterThan(held.fencingToken());
  }

  private RangeRequest allOf(String prefix) {
    return client.transaction().getAll(prefix).toRequest().getSuccess(0).getRequestRange();
  }

  @Test
  void aSessionCannotTurnItsReadLockIntoAWriteLock() {
    var session = session();
    get(session.readLock("prices", LONG));
    assertThatThrownBy(() -> get(session.writeLock("prices", LONG)))
        .hasCauseInstanceOf(ClientException.AlreadyInQueue.class);
  }

  @Test
  void aSemaphoreHasAsManyOwnersAsPlaces() {
    var lost = session();
    var first = get(lost.semaphore("printers", 2, LONG));
    var second = get(session().semaphore("printers", 2, LONG));
    var third = session().semaphore("printers", 2, LONG).toCompletableFuture();
    assertThatThrownBy(() -> get(session().semaphore("printers", 2, Duration.ofMillis(300))))
        .hasCauseInstanceOf(ClientException.NotFree.class);
    assertThat(third).isNotDone();
    get(client.revokeLease(lost.lease()));
    assertThat(get(third).isHeld()).isTrue();
    var late = client.transaction().ifHeld(first).put("page", "1");
    assertThat(get(late.run()).getSucceeded()).isFalse();
    assertThat(get(client.transaction().ifHeld(second).put("page", "2").run()).getSucceeded())
        .isTrue();
    assertThat(List.of(second, get(third))).allMatch(HeldLock::isHeld);
  }
}
