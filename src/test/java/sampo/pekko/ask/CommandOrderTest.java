package sampo.pekko.ask;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import sampo.api.ask.AskProtocol;
import sampo.client.ClientTime;
import sampo.client.HeldRequest;
import sampo.client.SampoClient;
import sampo.client.Transaction;
import sampo.client.WatchUpdate;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.etcdserverpb.RangeRequest;

/// Commands for one key keep their order, although the member holds the request of an earlier one
/// and then has it retried.
@Timeout(120)
final class CommandOrderTest {

  @AutoClose private final TinyStore store = new TinyStore();
  private final ClientTime time = store.time;
  private final List<CompletableFuture<Store.WriteReply>> puts = new ArrayList<>();

  private CompletableFuture<Store.GetReply> get(String key) {
    return store.ask(to -> new Store.Get(key, to));
  }

  private CompletableFuture<Store.WriteReply> put(String key, String value) {
    puts.add(store.ask(to -> new Store.Put(key, value, to)));
    return puts.getLast();
  }

  private CompletableFuture<Store.TxnReply> txn(UnaryOperator<Transaction> steps) {
    return store.ask(to -> new Store.Txn(steps, to));
  }

  private HeldRequest holdPut(String key, String value) {
    return store.hold(AskProtocol.Kind.PUT, () -> put(key, value));
  }

  /// Returns when the store has taken all earlier commands, and served one for another key.
  private void useAnotherKey() {
    assertThat(time.get(get("other"))).isEqualTo(new Store.NotFound());
  }

  private void retry(HeldRequest held) {
    useAnotherKey();
    held.respond(EtcdError.TIMEOUT);
  }

  private String text(CompletableFuture<Store.GetReply> reply) {
    return ((Store.Found) time.get(reply)).text();
  }

  private List<Long> revisionsOfPuts() {
    return puts.stream().map(put -> ((Store.Written) time.get(put)).revision()).toList();
  }

  private String valueAt(long revision) {
    var read = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).setRevision(revision);
    return time.get(store.client.get(read.build())).getKvs(0).getValue().toStringUtf8();
  }

  /// Counts the requests of a kind that the store makes from now on.
  private AtomicInteger count(AskProtocol.Kind kind, int at, Runnable action) {
    var count = new AtomicInteger();
    store.client.observe(operation -> {
      if (operation.equals(kind.name()) && count.incrementAndGet() == at) {
        action.run();
      }
      return _ -> {};
    });
    return count;
  }

  /// Puts 0 to 19, and holds the third of them, which is the first one with a condition.
  private HeldRequest holdOneOfManyPuts(List<CompletableFuture<Store.GetReply>> gets) {
    var first = holdPut("a", "0");
    gets.add(get("a"));
    for (int i = 1; i < 20; i++) {
      put("a", "" + i);
      gets.add(get("a"));
    }
    var third = new CompletableFuture<HeldRequest>();
    var sent =
        count(
            AskProtocol.Kind.TXN,
            2,
            () -> third.complete(new HeldRequest(store.member, AskProtocol.Kind.TXN)));
    retry(first);
    var held = time.get(third);
    held.awaitArrival();
    await("the later puts are sent without a response to this one").until(() -> sent.get() == 19);
    useAnotherKey();
    return held;
  }

  private void assertEachPutInOrder(List<CompletableFuture<Store.GetReply>> gets) {
    var revisions = revisionsOfPuts();
    assertThat(revisions).isSorted().doesNotHaveDuplicates();
    for (int i = 0; i < gets.size(); i++) {
      assertThat(valueAt(revisions.get(i))).isEqualTo("" + i);
      assertThat(time.get(gets.get(i))).isEqualTo(new Store.Found("" + i, revisions.get(i)));
    }
  }

  @Test
  void aGetSeesTheWritesBeforeItAndNoLaterOne() {
    var held = holdPut("a", "1");
    var first = get("a");
    var _ = store.<Store.WriteReply>ask(to -> new Store.Delete("a", to));
    var second = get("a");
    put("a", "2");
    var third = get("a");

    retry(held);

    assertThat(text(first)).isEqualTo("1");
    assertThat(time.get(second)).isEqualTo(new Store.NotFound());
    assertThat(text(third)).isEqualTo("2");
  }

  @Test
  void aFailedCommandLetsTheNextOneRun() {
    var held = holdPut("a", "1");
    put("a", "2");
    var read = get("a");
    useAnotherKey();

    held.respond(EtcdError.RESPONSE_LOST);

    assertThat(time.get(puts.getFirst())).isInstanceOf(Store.OutcomeUnknown.class);
    assertThat(text(read)).isEqualTo("2");
  }

  @Test
  void transactionsAndSubscriptionsKeepTheirPlaceAmongTheCommandsForTheirKeys() {
    var held = holdPut("app/a", "1");
    var all = txn(txn -> txn.getAll("app/"));
    var copy = txn(txn -> txn.ifValue("app/a", "1").put("b", "copied"));
    var copied = get("b");
    put("app/later", "1");
    TestProbe<Store.SubscriptionEvent> subscriber = TestProbe.create(store.system);
    store.ref.tell(new Store.Subscribe("app/", subscriber.ref()));

    retry(held);

    var read = ((Store.Committed) time.get(all)).response().getResponses(0).getResponseRange();
    assertThat(read.getKvsList()).map(one -> one.getKey().toStringUtf8()).containsExactly("app/a");
    assertThat(((Store.Committed) time.get(copy)).succeeded()).isTrue();
    assertThat(text(copied)).isEqualTo("copied");
    var list = (WatchUpdate.Listed) subscriber.expectMessageClass(Store.Update.class).change();
    assertThat(list.pairs()).hasSize(2);
  }

  @Test
  void transactionsThatOnlyShareAConditionRunConcurrently() {
    store.hold(AskProtocol.Kind.TXN, () -> txn(txn -> txn.ifAbsent("lock").put("a", "1")));

    var second = txn(txn -> txn.ifAbsent("lock").put("b", "1"));

    assertThat(time.get(second)).isInstanceOf(Store.Committed.class);
  }

  @Test
  void getsAndTransactionsThatOnlyReadAKeyDoNotWaitForEachOther() {
    store.hold(AskProtocol.Kind.TXN, () -> txn(txn -> txn.ifAbsent("a").put("b", "1")));
    assertThat(time.get(get("a"))).isEqualTo(new Store.NotFound());

    store.hold(AskProtocol.Kind.RANGE, () -> get("a"));
    assertThat(time.get(txn(txn -> txn.getAll("a")))).isInstanceOf(Store.Committed.class);
  }

  @Test
  void aGetDoesNotJoinEarlierOnesAcrossAWrite() {
    var gets = new ArrayList<CompletableFuture<Store.GetReply>>();
    var held = store.hold(AskProtocol.Kind.RANGE, () -> gets.add(get("a")));
    gets.add(get("a"));
    var _ = txn(txn -> txn.put("a", "1"));
    var first = get("a");
    var _ = txn(txn -> txn.put("a", "2"));
    var second = get("a");

    retry(held);

    assertThat(gets).allSatisfy(get -> assertThat(time.get(get)).isEqualTo(new Store.NotFound()));
    assertThat(List.of(text(first), text(second))).containsExactly("1", "2");
  }

  @Test
  void aReleaseWaitsForTheWritesUnderItsLock() {
    TestProbe<Store.OwnerEvent> owner = TestProbe.create(store.system);
    store.ref.tell(new Store.Acquire("job", owner.ref()));
    var won = owner.expectMessageClass(Store.Acquired.class);
    var held = holdPut("a", "1");
    var fenced = txn(txn -> txn.ifCreated(won.key(), won.fencingToken()).put("a", "2"));
    store.ref.tell(new Store.Release("job", owner.ref()));
    useAnotherKey();
    owner.expectNoMessage(Duration.ZERO);

    retry(held);

    assertThat(((Store.Committed) time.get(fenced)).succeeded()).isTrue();
    owner.expectMessage(new Store.Lost("job"));
  }

  @Test
  void waitingGetsShareARead() {
    var held = holdPut("a", "1");
    var gets = IntStream.range(0, 50).mapToObj(_ -> get("a")).toList();
    useAnotherKey();
    var reads = count(AskProtocol.Kind.RANGE, 0, () -> {});

    held.respond(EtcdError.TIMEOUT);

    assertThat(gets).allSatisfy(get -> assertThat(text(get)).isEqualTo("1"));
    assertThat(reads).hasValue(1);
  }

  @Test
  void theConditionOfAPutHoldsAfterThePutBeforeIt() {
    var first = holdPut("a", "0");
    List.of("1", "2").forEach(value -> put("a", value));
    var transactions = count(AskProtocol.Kind.TXN, 0, () -> {});
    var plain = count(AskProtocol.Kind.PUT, 0, () -> {});

    retry(first);

    assertThat(revisionsOfPuts()).isSorted().doesNotHaveDuplicates();
    assertThat(transactions).hasValue(2);
    assertThat(plain).hasValue(0);
  }

  @Test
  void putsThatAreSentTogetherDoNotOvertakeOneThatIsRetried() {
    var gets = new ArrayList<CompletableFuture<Store.GetReply>>();

    retry(holdOneOfManyPuts(gets));

    assertEachPutInOrder(gets);
  }

  @Test
  void putsThatAreSentTogetherAreAllWrittenBesideAnotherWriter() {
    var gets = new ArrayList<CompletableFuture<Store.GetReply>>();
    var held = holdOneOfManyPuts(gets);
    time.get(store.client.put("a", "foreign"));

    retry(held);

    assertEachPutInOrder(gets);
  }

  @Test
  void aPutWithAnUnknownOutcomeIsNotSentAgain() {
    var held = holdOneOfManyPuts(new ArrayList<>());

    held.respond(EtcdError.RESPONSE_LOST);

    assertThat(time.get(puts.remove(2))).isInstanceOf(Store.OutcomeUnknown.class);
    assertThat(revisionsOfPuts()).isSorted().doesNotHaveDuplicates();
    assertThat(time.get(store.client.get("a")).getKvs(0).getVersion()).isEqualTo(19);
  }

  /// Puts four values. Just before the third is sent, another client writes the same.
  private void putBesideAnotherWriter(String... values) {
    var first = holdPut("a", values[0]);
    List.of(values).subList(1, 4).forEach(value -> put("a", value));
    var foreign = SampoClient.create(store.system, store.settings);
    time.get(foreign.put("connected", ""));
    count(AskProtocol.Kind.TXN, 2, () -> foreign.put("a", values[2]).toCompletableFuture().join());
    retry(first);
  }

  @Test
  void aPutWhosePlaceAnotherWriterHasTakenIsNeitherAcknowledgedNorWrittenLate() {
    putBesideAnotherWriter("0", "1", "2", "3");

    assertThat(time.get(puts.remove(2))).isInstanceOf(Store.Rejected.class);
    var revisions = revisionsOfPuts();
    assertThat(revisions.stream().map(this::valueAt)).containsExactly("0", "1", "3");
    assertThat(revisions).isSorted();
    assertThat(text(get("a"))).isEqualTo("3");
  }

  @Test
  void writersOfTheSameValueAllWriteIt() {
    putBesideAnotherWriter("on", "on", "on", "on");

    assertThat(revisionsOfPuts()).isSorted().doesNotHaveDuplicates();
    assertThat(time.get(store.client.get("a")).getKvs(0).getVersion()).isEqualTo(5);
  }

  @Test
  void aUserWhoMayOnlyWriteHasPlainPuts() {
    var first = holdPut("a", "0");
    IntStream.range(1, 10).forEach(i -> put("a", "" + i));
    useAnotherKey();
    var transactions = count(AskProtocol.Kind.TXN, 0, () -> {});
    var denied = new HeldRequest(store.member, AskProtocol.Kind.TXN);
    first.respond(EtcdError.TIMEOUT);
    time.get(puts.getFirst());

    denied.respond(EtcdError.PERMISSION_DENIED);

    assertThat(revisionsOfPuts()).isSorted().doesNotHaveDuplicates();
    assertThat(transactions).hasValue(1);
  }

  @Test
  void theWaitForEarlierCommandsCountsTowardsTheTimeout() {
    var timeout = store.settings.timeout();
    holdPut("a", "0");
    var early = List.of(put("a", "1"), get("a"), txn(txn -> txn.put("a", "2")));
    useAnotherKey();
    store.member.close();
    time.jump(timeout.dividedBy(2));
    var later = put("a", "3");
    var requests = count(AskProtocol.Kind.PUT, 0, () -> {});
    // This is rejected at once, and so shows that the store has taken the put.
    store.<Store.WriteReply>ask(to -> new Store.Put("b", "x".repeat(1 << 20), to)).join();

    time.jump(timeout.dividedBy(2));

    assertThat(early).allSatisfy(one -> assertThat(one.join()).isInstanceOf(Store.Rejected.class));
    await().until(() -> requests.get() == 2);
    store.<Store.WriteReply>ask(to -> new Store.Put("b", "x".repeat(1 << 20), to)).join();
    assertThat(later).isNotDone();
    time.jump(timeout.dividedBy(2));
    assertThat(later.join()).isNotInstanceOf(Store.Written.class);
  }

  @Test
  void theWaitingCommandsHaveALimitedMemoryThatRepliesFree() {
    var key = ByteString.copyFromUtf8("a");
    var quarter = ByteString.copyFrom(new byte[(32 << 20) - 4096]);
    for (int round = 0; round < 2; round++) {
      var held = holdPut("a", "0");
      var large =
          IntStream.range(0, 5)
              .mapToObj(_ -> store.<Store.WriteReply>ask(to -> new Store.Put(key, quarter, to)))
              .toList();

      var cause = ((Store.Rejected) large.getLast().join()).cause();

      assertThat(((EtcdException) cause).error()).isEqualTo(EtcdError.TOO_MANY_REQUESTS);
      useAnotherKey();
      assertThat(large.subList(0, 4)).noneMatch(CompletableFuture::isDone);
      retry(held);
      assertThat(text(get("a"))).isEqualTo("0");
    }
  }
}
