package sampo.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static sampo.client.SampoClientTest.bytes;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.api.ask.AskProtocol;
import sampo.api.ask.AskProtocol.Ask;
import sampo.api.ask.AskProtocol.Kind;
import sampo.etcd.EtcdError;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.mvccpb.KeyValue;
import sampo.fairness.Flow;
import sampo.memory.ClientMemory;
import sampo.memory.MemoryBudget;
import sampo.memory.RequestMemory;

/// Clients over remoting that send many requests, or get large responses.
///
/// This class finds a heavy client that starves a modest one, or leaks the memory of the member,
/// over remoting.
@Tag("slow")
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class BusyClientTest {

  private static final Duration LONG = Duration.ofSeconds(150);
  private static final Duration SHORT = Duration.ofMillis(300);

  /// A list has three frames of the member. A client's share of the memory holds one list.
  private static final int VALUES = 10;

  private static final int VALUE_BYTES = 300_000;
  private static final RangeRequest LIST = prefix("large/");

  private final TinyCluster cluster =
      new TinyCluster(new ClientMemory(() -> 1L << 30, 12 << 20, RequestMemory.defaults()));
  private final MemoryBudget memory = cluster.memory.calls();
  private final TinyMember member = cluster.start();
  private final SampoClient heavy = builder().connect();
  private final SampoClient modest = builder().connect();
  private final List<ByteString> values =
      IntStream.range(0, VALUES).mapToObj(BusyClientTest::value).toList();

  /// The requests that the member has not seen yet.
  private final Queue<Ask> held = new ConcurrentLinkedQueue<>();

  private SampoClientBuilder builder() {
    return SampoClient.builder()
        .contactPoints(member.address())
        .setting("pekko.remote.artery.canonical.hostname", "127.0.0.1")
        .timeout(LONG)
        .attemptTimeout(LONG);
  }

  private static ByteString value(int seed) {
    var value = new byte[VALUE_BYTES];
    new Random(seed).nextBytes(value);
    return ByteString.copyFrom(value);
  }

  private static RangeRequest prefix(String prefix) {
    var key = bytes(prefix);
    return RangeRequest.newBuilder().setKey(key).setRangeEnd(KeyRange.endOfPrefix(key)).build();
  }

  private static <T> T get(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private static <T> List<CompletableFuture<T>> many(
      int count, IntFunction<CompletionStage<T>> call) {
    return IntStream.range(0, count).mapToObj(i -> call.apply(i).toCompletableFuture()).toList();
  }

  private static void until(Callable<Boolean> condition) {
    await().pollInterval(Duration.ofMillis(10)).atMost(LONG).until(condition);
  }

  private void putValues(String prefix) {
    many(VALUES, i -> heavy.put(bytes(prefix + i), values.get(i))).forEach(BusyClientTest::get);
  }

  private void assertAreValues(List<KeyValue> found) {
    assertThat(found.stream().map(KeyValue::getValue).toList().equals(values)).isTrue();
  }

  @BeforeAll
  void fill() {
    putValues("large/");
    get(modest.put("modest", "0"));
  }

  @AfterEach
  void noMemoryIsLeft() {
    release();
    until(() -> memory.held() == 0 && memory.waiting() == 0);
  }

  @AfterAll
  void stop() {
    heavy.close();
    modest.close();
    cluster.close();
  }

  /// Keeps the requests of one kind from the member, if they are those of the first client that
  /// sends one.
  private void hold(Kind kind) {
    member.guard =
        ask -> {
          synchronized (held) {
            var first = held.isEmpty() ? ask : held.element();
            boolean isSame = first.replyTo().path().root().equals(ask.replyTo().path().root());
            return !(ask.kind() == kind && isSame && held.add(ask));
          }
        };
  }

  private void release() {
    member.guard = _ -> true;
    synchronized (held) {
      held.forEach(member::serve);
      held.clear();
    }
  }

  @Test
  void tenThousandPutsInALoopSucceed() {
    var puts = many(10_000, i -> heavy.put("loop/" + i, "1"));
    assertThat(puts.stream().map(put -> get(put).getHeader().getRevision()).distinct())
        .hasSize(10_000);
    var count = prefix("loop/").toBuilder().setCountOnly(true).build();
    assertThat(get(heavy.get(count)).getCount()).isEqualTo(10_000);
  }

  @Test
  void waitingRequestsKeepTheirOrderTheirTimeoutAndTheirMemoryLimit() {
    var builder = builder().maxInFlight(1).setting("sampo.client.max-waiting-bytes", "200 KiB");
    var client = builder.connect();
    try {
      get(client.put("turn", "first"));
      hold(Kind.PUT);
      var puts = many(100, i -> client.put("turn", "" + i));
      until(() -> held.size() == 1);
      assertThatThrownBy(() -> get(client.withTimeout(SHORT).put("turn", "late")))
          .cause()
          .isInstanceOf(ClientException.TimedOut.class)
          .hasMessageContainingAll("was not sent", "sampo.client.max-in-flight");
      assertThatThrownBy(() -> get(client.put("turn", "x".repeat(110 << 10))))
          .cause()
          .isInstanceOf(ClientException.TooManyInFlight.class)
          .hasMessageContainingAll("99 more wait", "sampo.client.max-waiting-bytes");
      assertThat(held).hasSize(1);
      release();
      assertThat(puts.stream().map(put -> get(put).getHeader().getRevision())).isSorted();
      assertThat(get(client.get("turn")).getKvs(0).getValue()).isEqualTo(bytes("99"));

      hold(Kind.PUT);
      var ended = many(100, _ -> client.put("turn", "closed"));
      until(() -> held.size() == 1);
      client.close();
      assertThat(ended.subList(1, 100))
          .allSatisfy(put ->
              assertThatThrownBy(put::join).hasCauseInstanceOf(ClientException.Closed.class));
    } finally {
      client.close();
    }
  }

  @Test
  void responsesOfAllKindsAreLargerThanAFrame() {
    assertAreValues(get(heavy.get(LIST)).getKvsList());
    var read = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestRange(LIST));
    assertAreValues(get(heavy.txn(read.build())).getResponses(0).getResponseRange().getKvsList());
    var put = PutRequest.newBuilder().setKey(bytes("written"));
    var write = read.addSuccess(RequestOp.newBuilder().setRequestPut(put)).build();
    assertAreValues(get(heavy.txn(write)).getResponses(0).getResponseRange().getKvsList());
    putValues("deleted/");
    var all = prefix("deleted/");
    var delete =
        DeleteRangeRequest.newBuilder().setKey(all.getKey()).setRangeEnd(all.getRangeEnd());
    assertAreValues(get(heavy.delete(delete.setPrevKv(true).build())).getPrevKvsList());
  }

  /// The client asks again after a lost chunk, and the member forgets the first response.
  @Test
  void aReadSurvivesALostChunk() {
    var isLost = new AtomicBoolean();
    member.guard = ask -> ask.kind() != Kind.CHUNK || isLost.getAndSet(true);
    try (var client = builder().attemptTimeout(SHORT).connect()) {
      var read = client.get(LIST).toCompletableFuture();
      // The retry waits for the memory of the first response.
      until(() -> {
        if (memory.waiting() > 0) {
          cluster.advance(SHORT.dividedBy(3));
        }
        return read.isDone();
      });
      assertAreValues(get(read).getKvsList());
      assertThat(isLost).isTrue();
      until(() -> {
        cluster.advance(SHORT);
        return memory.held() == 0;
      });
    }
  }

  /// Clients of 0.1.0 and 0.2.0 have receivers with plain names.
  @Test
  void aClientThatTakesNoChunksGetsNone() {
    AskProtocol.Answer answer =
        get(
            AskPattern.ask(
                member.server(),
                replyTo -> new Ask(Kind.RANGE, LIST.toByteString(), replyTo),
                LONG,
                member.system.scheduler()));
    assertThat(answer).asString().contains("ask for less, by limit or keys_only");
  }

  @Test
  void aModestReaderIsServedWhileAHeavyOneWaits() {
    hold(Kind.CHUNK);
    var lists = many(12, _ -> heavy.get(LIST));
    until(() -> !held.isEmpty() && memory.waiting() > 0);
    get(modest.put("modest", "1"));
    assertThat(get(modest.get("modest")).getCount()).isEqualTo(1);
    assertAreValues(get(modest.get(LIST)).getKvsList());
    assertThat(lists).noneMatch(CompletableFuture::isDone);
    release();
    lists.forEach(list -> assertAreValues(get(list).getKvsList()));
  }

  /// The revisions are the order of the log. A new member keeps 512 KiB in flight.
  @Test
  void aModestWriterPassesTheQueueOfAHeavyOne() {
    var value = values.getFirst().substring(0, 30_000);
    try (var fresh = new TinyCluster()) {
      var leader = fresh.start();
      var unbounded = builder().setting("sampo.client.max-in-flight-bytes", "1 GiB");
      try (var flooding = unbounded.contactPoints(leader.address()).connect();
          var single = builder().contactPoints(leader.address()).connect()) {
        get(flooding.put("registered", "1"));
        get(single.put("registered", "2"));
        var resume = fresh.pause();
        var puts = many(300, _ -> flooding.put(bytes("heavy"), value));
        until(() -> leader.count(Kind.PUT) == 302);
        var put = single.put("modest", "1");
        until(() -> leader.count(Kind.PUT) == 303);
        awaitEarlierRequests(single);
        resume.run();
        long revision = get(put).getHeader().getRevision();
        assertThat(puts.stream().filter(p -> get(p).getHeader().getRevision() < revision).count())
            .isLessThan(30);
      }
    }
  }

  @Test
  void largeWritesWaitAtTheirClientAndItsSmallRequestsPassThem() {
    hold(Kind.PUT);
    var puts = many(60, i -> heavy.put(bytes("waiting"), values.get(i % VALUES)));
    until(() -> held.size() >= (4 << 20) / VALUE_BYTES);
    // It follows all that were sent, on the same connection.
    awaitEarlierRequests(heavy);
    assertThat(held).hasSize((4 << 20) / VALUE_BYTES);
    release();
    assertThat(puts.stream().map(put -> get(put).getHeader().getRevision()).distinct()).hasSize(60);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRequestThatAMemberHasNoRoomForIsSentAgain(boolean isNumbered) {
    var key = "rejected " + isNumbered;
    var rejections = new AtomicInteger(3);
    member.guard =
        ask -> {
          if (ask.kind() != Kind.PUT || rejections.getAndDecrement() <= 0) {
            return true;
          }
          ask.replyTo().tell(new AskProtocol.Refused(EtcdError.TOO_MANY_REQUESTS));
          return false;
        };
    try (var client = builder().setting("sampo.client.repeat-writes", "" + isNumbered).connect()) {
      get(client.put(key, "1"));
      assertThat(rejections).hasValue(-1);

      // Pauses of at least 50, 100, 200 and 400 ms leave time for five attempts.
      rejections.set(1000);
      assertThatThrownBy(() -> get(client.withTimeout(Duration.ofSeconds(1)).put(key, "2")))
          .rootCause()
          .hasMessageContaining("etcdserver: too many requests");
      assertThat(rejections).hasValueBetween(995, 999);
      assertThat(get(client.get(key)).getKvs(0).getVersion()).isEqualTo(1);
    }
  }

  /// A serializable read is served in the order of the member's mailbox.
  private static void awaitEarlierRequests(SampoClient client) {
    get(client.get(RangeRequest.newBuilder().setKey(bytes("any")).setSerializable(true).build()));
  }

  /// Sends a request with a short timeout, until one has reached the member.
  private void giveUp(Kind kind, Function<SampoClient, CompletionStage<?>> call) {
    for (long before = member.count(kind); member.count(kind) == before; ) {
      get(heavy.status());
      assertThatThrownBy(() -> get(call.apply(heavy.withTimeout(SHORT))))
          .hasCauseInstanceOf(ClientException.class);
    }
    awaitEarlierRequests(modest);
  }

  @Test
  void aMemberDropsWorkWhoseDeadlineHasPassed() {
    var all = memory.claim(memory.claimLimit(), Flow.LOCAL, () -> {});
    var resume = cluster.pause();
    giveUp(Kind.PUT, client -> client.put("dropped", "1"));
    giveUp(Kind.RANGE, client -> client.get(LIST.toBuilder().setSerializable(true).build()));
    until(() -> memory.waiting() > 0);
    cluster.advance(SHORT.multipliedBy(2));
    until(() -> memory.waiting() == 0);
    all.release();
    resume.run();
    assertThat(get(modest.get("dropped")).getCount()).isZero();
  }
}
