package sampo.raft.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.PutResponse;
import sampo.fairness.Backlog;
import sampo.fairness.Flow;
import sampo.fairness.Priority;
import sampo.raft.proposal.wire.Proposal;

final class ProposalQueueTest {

  private static final Flow HEAVY = new Flow("", "heavy");
  private static final Flow MODEST = new Flow("", "modest");
  private static final ProposalCost SMALL = new ProposalCost(Priority.SMALL, 1);
  private static final ProposalCost BULK = new ProposalCost(Priority.BULK, 100);
  private static final int WINDOW = 8;
  private static final long SECOND = 1_000_000_000;

  private final AtomicLong nanos = new AtomicLong();
  private final Semaphore wakes = new Semaphore(0);
  private final PendingReplies replies =
      new PendingReplies(
          new RequestIds(1, 1), 1 << 16, Duration.ofSeconds(7), TimeoutCause.UNKNOWN, nanos::get);
  private ProposalQueue queue = queue(100, 1 << 20, WINDOW);

  private ProposalQueue queue(int maxCount, long maxBytes, long window) {
    var limits = new ProposalQueue.Limits(maxCount, maxBytes, window, Duration.ofSeconds(1));
    return new ProposalQueue(limits, replies, wakes::release);
  }

  private CompletableFuture<?> submit(String key, Flow flow, ProposalCost cost) {
    var proposal =
        Proposal.newBuilder().setPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)));
    var reply = replies.register(proposal, Function.identity());
    queue.submit(proposal.build().toByteString(), reply, flow, cost);
    return reply;
  }

  private CompletableFuture<?> submit(String key) {
    return submit(key, HEAVY, SMALL);
  }

  private List<? extends CompletableFuture<?>> flood(int count) {
    return IntStream.range(0, count).mapToObj(i -> submit("h" + i)).toList();
  }

  private static Proposal parse(ByteString encoded) {
    try {
      return Proposal.parseFrom(encoded);
    } catch (IOException impossible) {
      throw new AssertionError(impossible);
    }
  }

  private List<Proposal> take() {
    return queue.take().awaited().stream().map(ProposalQueueTest::parse).toList();
  }

  private static List<String> keys(List<Proposal> proposals) {
    return proposals.stream().map(one -> one.getPut().getKey().toStringUtf8()).toList();
  }

  private void apply(Proposal proposal) {
    replies.applying(proposal, 1, nanos.get());
    replies.complete(proposal, PutResponse.getDefaultInstance());
  }

  @Test
  void whatNobodyWaitsForIsNotProposedAndFreesItsPlace() {
    submit("a", HEAVY, BULK).cancel(false);
    submit("b", HEAVY, BULK).cancel(false);
    submit("c", HEAVY, BULK);
    var taken = new ArrayList<Proposal>();
    while (wakes.tryAcquire()) {
      taken.addAll(take());
    }
    assertThat(keys(taken)).containsExactly("c");
    assertThat(replies.size()).isEqualTo(1);
  }

  @Test
  void anAbandonedProposalDoesNotReleaseThoseInFlightBeforeIt() {
    flood(3);
    assertThat(take()).hasSize(3);
    submit("abandoned").cancel(false);
    assertThat(take()).isEmpty();
    IntStream.range(0, WINDOW).forEach(_ -> submit("k", HEAVY, new ProposalCost(Priority.BULK, 1)));
    assertThat(take()).hasSize(WINDOW - 3);
  }

  @Test
  void aBatchIsOverOnceNobodyWaitsForAnyOfIt() {
    var a = submit("a");
    var b = submit("b");
    var batch = queue.take();
    b.cancel(false);
    assertThat(batch.isOver()).isFalse();
    assertThat(batch.awaited()).hasSize(1);
    a.cancel(false);
    assertThat(batch.isOver()).isTrue();
    assertThat(batch.awaited()).isEmpty();
  }

  @Test
  void onlyTheFirstProposalSinceTheLastTakeWakes() {
    flood(2);
    assertThat(wakes.drainPermits()).isEqualTo(1);
    assertThat(keys(take())).containsExactly("h0", "h1");
    submit("c");
    assertThat(wakes.drainPermits()).isEqualTo(1);
    assertThat(keys(take())).containsExactly("c");
    assertThat(take()).isEmpty();
  }

  @Test
  void aModestClientWaitsOnlyForWhatIsInFlight() {
    IntStream.range(0, 50).forEach(i -> submit("big" + i, HEAVY, BULK));
    var inFlight = take();
    assertThat(keys(inFlight)).containsExactly("big0");
    submit("modest", MODEST, SMALL);
    submit("small, on the same connection", HEAVY, SMALL);
    assertThat(keys(take())).containsExactly("modest", "small, on the same connection");
    nanos.addAndGet(5);
    assertThat(queue.backlog().delays())
        .containsExactly(new Backlog.Delay(HEAVY, Priority.BULK, 49, 4900, 5));
    wakes.drainPermits();
    apply(inFlight.getFirst());
    assertThat(wakes.drainPermits()).isEqualTo(1);
    assertThat(keys(take())).containsExactly("big1");
  }

  @Test
  void manyConnectionsCannotBypassTheWindowWithoutBound() {
    IntStream.range(0, 90).forEach(i -> submit("k", new Flow("", i), SMALL));
    assertThat(take()).hasSize(WINDOW + WINDOW / 4);
  }

  @Test
  void manyWritersGetLargeBatchesUntilSomebodyReads() {
    IntStream.range(0, 90).forEach(i -> submit("k", new Flow("", i % 30), SMALL));
    take().forEach(this::apply);
    var batch = take();
    assertThat(batch).hasSize(30);
    queue.noteRead();
    batch.forEach(this::apply);
    assertThat(take().size()).isLessThan(2 * WINDOW);
  }

  @ParameterizedTest
  @CsvSource({"false, 0, 30", "true, 0, 8", "true, 2999, 8", "true, 3000, 30"})
  void batchesStaySmallForThreeSecondsAfterARead(boolean reads, long millisLater, int batch) {
    nanos.set(SECOND);
    IntStream.range(0, 90).forEach(i -> submit("k", new Flow("", i % 30), SMALL));
    take().forEach(this::apply);
    if (reads) {
      queue.noteRead();
    }
    queue.sweep();
    nanos.addAndGet(Duration.ofMillis(millisLater).toNanos());
    queue.sweep();
    assertThat(take()).hasSize(batch);
  }

  @Test
  void theHeaviestClientIsRejectedWhenTooManyWait() {
    var heavy = flood(101);
    assertThat(heavy.get(100).exceptionNow()).hasMessage(EtcdError.TOO_MANY_REQUESTS.text());
    assertThat(submit("modest", MODEST, SMALL)).isNotDone();
    assertThat(heavy.get(99)).isCompletedExceptionally();
    assertThat(heavy.get(98)).isNotDone();
  }

  @Test
  void theBytesAreBoundedUntilTheClientsHaveResponses() {
    queue = queue(100, 1000, WINDOW);
    submit("x".repeat(600));
    var inFlight = take();
    assertThat(submit("x".repeat(600))).isCompletedExceptionally();
    inFlight.forEach(this::apply);
    assertThat(queue.bytes()).isZero();
    assertThat(submit("x".repeat(600))).isNotDone();
  }

  @Test
  void requestsThatTimeOutLeaveNothingBehind() {
    flood(100);
    nanos.addAndGet(8 * SECOND);
    replies.sweep();
    assertThat(queue.bytes()).isZero();
    assertThat(queue.backlog().delays()).isEmpty();
    submit("next", HEAVY, BULK);
    assertThat(keys(take())).containsExactly("next");
  }

  /// A request may time out before it is in the queue.
  @Test
  void aRequestThatIsNoLongerPendingDoesNotCount() {
    var late = replies.register(Proposal.newBuilder(), Function.identity());
    replies.withdraw(late, EtcdError.TIMEOUT.exception());
    queue.submit(ByteString.copyFromUtf8("x"), late, HEAVY, SMALL);
    assertThat(queue.bytes()).isZero();
  }

  @Test
  void lostProposalsDoNotBlockTheWindowUntilTheirTimeout() {
    IntStream.range(0, 3).forEach(i -> submit("big" + i, HEAVY, BULK));
    assertThat(keys(take())).containsExactly("big0");
    queue.sweep();
    assertThat(take()).isEmpty();
    nanos.addAndGet(SECOND);
    queue.sweep();
    assertThat(keys(take())).containsExactly("big1");
    submit("later", MODEST, SMALL);
    take().forEach(this::apply);
    assertThat(keys(take())).containsExactly("big2");
  }

  /// A cluster in virtual time, which serves one proposal after the other and adds a round trip.
  /// One client keeps 5,000 requests in flight.
  @ParameterizedTest
  @CsvSource({"60, 1", "60, 20", "60, 100", "10, 5", "60, 1000"})
  void theWindowKeepsTheThroughputAndBoundsTheLatency(long serviceMicros, long roundTripMillis) {
    record Sent(Proposal proposal, long at, long appliedAt) {}
    long service = serviceMicros * 1000;
    long roundTrip = roundTripMillis * 1_000_000;
    queue = queue(10_000, 1 << 20, 128);
    flood(5_000);
    var inFlight = new ArrayDeque<Sent>();
    long busyUntil = 0;
    long halfTime = 0;
    long worst = 0;
    for (int done = 0; done < 60_000; done++) {
      for (var one : wakes.drainPermits() > 0 ? take() : List.<Proposal>of()) {
        busyUntil = Math.max(busyUntil, nanos.get()) + service;
        inFlight.add(new Sent(one, nanos.get(), busyUntil + roundTrip));
      }
      var next = inFlight.remove();
      nanos.set(next.appliedAt());
      apply(next.proposal());
      submit("k");
      halfTime = done == 30_000 ? nanos.get() : halfTime;
      worst = done > 30_000 ? Math.max(worst, next.appliedAt() - next.at()) : 0;
    }
    long withoutWindow = 30_000 * Math.max(service, roundTrip / 5_000);
    assertThat(nanos.get() - halfTime).isLessThan(withoutWindow * 12 / 10);
    assertThat(worst).isLessThan(4 * Math.max(roundTrip, 128 * service));
  }

  @Test
  void nothingIsLostReorderedOrSleptOverAmongThreads() throws InterruptedException {
    int each = 10_000;
    queue = queue(1 << 16, 1 << 30, WINDOW);
    var threads = new ArrayList<Thread>();
    for (int client = 0; client < 3; client++) {
      var flow = new Flow("", client);
      var prefix = client + " ";
      threads.add(
          Thread.ofVirtual()
              .start(() -> IntStream.range(0, each).forEach(i -> submit(prefix + i, flow, SMALL))));
    }
    int[] seen = new int[3];
    for (int all = 0; all < 3 * each; ) {
      wakes.acquire();
      for (var proposal : take()) {
        var key = proposal.getPut().getKey().toStringUtf8();
        int client = key.charAt(0) - '0';
        assertThat(key).isEqualTo(client + " " + seen[client]++);
        apply(proposal);
        all++;
      }
    }
    for (var thread : threads) {
      thread.join();
    }
    assertThat(queue.bytes()).isZero();
  }
}
