package sampo.raft.proposal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.HashMap;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.DeleteRangeResponse;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.PutResponse;
import sampo.etcd.etcdserverpb.ResponseHeader;
import sampo.raft.proposal.wire.Proposal;

final class PendingRepliesTest {

  private static final PutResponse RESPONSE =
      PutResponse.newBuilder().setHeader(ResponseHeader.newBuilder().setRevision(5)).build();

  private final AtomicLong nanos = new AtomicLong(Long.MAX_VALUE - 1000);
  private final PendingReplies replies = create(1, 1);

  private PendingReplies create(long member, long life) {
    return create(new RequestIds(member, life, 1_000), TimeoutCause.UNKNOWN);
  }

  private PendingReplies create(RequestIds ids, TimeoutCause cause) {
    return new PendingReplies(ids, 8, Duration.ofSeconds(7), cause, nanos::get);
  }

  private static Proposal.Builder put() {
    return Proposal.newBuilder().setPut(PutRequest.getDefaultInstance());
  }

  private static PendingReply<PutResponse> register(PendingReplies with) {
    return with.register(put(), PutResponse.class::cast);
  }

  @Test
  void anAppliedProposalAnswersItsWaiterAndNoOther() {
    var first = register(replies);
    var put = put();
    var second = replies.register(put, PutResponse.class::cast);
    replies.complete(put, RESPONSE);
    assertThat(second).isCompletedWithValue(RESPONSE);
    assertThat(first).isNotDone();
    assertThat(replies.size()).isEqualTo(1);
  }

  @Test
  void theAnswerIsFinishedForTheClient() {
    var put = put();
    var reply =
        replies.register(put, response -> ((PutResponse) response).getHeader().getRevision());
    replies.complete(put, RESPONSE);
    assertThat(reply).isCompletedWithValue(5L);
  }

  @Test
  void anAnswerThatCannotBeFinishedFailsItsWaiterOnly() {
    var put = put();
    var reply = replies.register(put, DeleteRangeResponse.class::cast);
    replies.complete(put, RESPONSE);
    assertThat(reply).isCompletedExceptionally();
    assertThat(replies.size()).isZero();
  }

  @Test
  void aPartialResponseIsCompletedForTheClient() {
    var put = put();
    var reply = replies.register(put, PutResponse.class::cast);
    replies.complete(put, () -> RESPONSE);
    assertThat(reply).isCompletedWithValue(RESPONSE);
  }

  /// The write has taken effect, so the client must get no error after which it retries.
  @Test
  void aPartialResponseThatCannotBeCompletedIsLost() {
    var put = put();
    var reply = replies.register(put, PutResponse.class::cast);
    reply.completeWith(
        _ -> CompletableFuture.failedFuture(EtcdError.TOO_MANY_REQUESTS.exception()));
    replies.complete(put, () -> RESPONSE);
    assertThat(reply).isCompletedExceptionally();
    assertThat(reply.exceptionNow()).hasMessage(EtcdError.RESPONSE_LOST.text());
  }

  @Test
  void theProposalOfAnotherMemberWithTheSameNumberAnswersNobody() {
    var others = create(2, 1);
    var foreign = put();
    var theirs = others.register(foreign, PutResponse.class::cast);
    var put = put();
    var reply = replies.register(put, PutResponse.class::cast);
    assertThat(foreign.getId()).isEqualTo(put.getId());
    assertThat(replies.isAwaited(foreign)).isFalse();
    replies.complete(foreign, RESPONSE);
    replies.fail(foreign, EtcdError.COMPACTED.exception());
    assertThat(reply).isNotDone();
    assertThat(theirs).isNotDone();
  }

  /// Later requests take its place in the ring, and would be told of a write that is not theirs.
  @Test
  void theLateProposalOfARequestThatHasEndedAnswersNoLaterOne() {
    var late = put();
    replies.withdraw(
        replies.register(late, PutResponse.class::cast), EtcdError.TIMEOUT.exception());
    for (int i = 0; i < 100; i++) {
      var put = put();
      var reply = replies.register(put, PutResponse.class::cast);
      replies.complete(late, RESPONSE);
      assertThat(reply).isNotDone();
      replies.complete(put, RESPONSE);
    }
  }

  /// A client may retry a rejected write, so its first attempt must have no effect.
  @Test
  void theLeadersRejectionFailsOnlyARequestOfThisProcess() {
    var put = put();
    var reply = replies.register(put, PutResponse.class::cast);
    replies.fail(new RequestId(2, put.getId()), EtcdError.TOO_MANY_REQUESTS.exception());
    assertThat(reply).isNotDone();
    replies.fail(RequestId.of(put), EtcdError.TOO_MANY_REQUESTS.exception());
    assertThat(reply).isCompletedExceptionally();
  }

  @Test
  void aProposalOfAnotherKindAnswersNobody() {
    var put = put();
    var reply = replies.register(put, PutResponse.class::cast);
    var forged = put.clone().setDeleteRange(DeleteRangeRequest.getDefaultInstance());
    replies.complete(forged, DeleteRangeResponse.getDefaultInstance());
    assertThat(reply).isNotDone();
  }

  @Test
  void answersToStrangersAreDropped() {
    var unknown = put().setId(42);
    replies.complete(unknown, RESPONSE);
    replies.fail(unknown, EtcdError.COMPACTED.exception());
    assertThat(replies.isAwaited(unknown)).isFalse();
  }

  @Test
  void aRefusalReachesItsWaiter() {
    var put = put();
    var reply = replies.register(put, PutResponse.class::cast);
    assertThat(replies.isAwaited(put)).isTrue();
    replies.fail(put, EtcdError.COMPACTED.exception());
    assertFailed(reply, EtcdError.COMPACTED);
    assertThat(replies.isAwaited(put)).isFalse();
  }

  @Test
  void whoWaitsTooLongIsToldWhy() {
    var byStart =
        create(
            new RequestIds(1, 1),
            since -> since < 0 ? EtcdError.TIMEOUT_DUE_TO_LEADER_FAIL : EtcdError.TIMEOUT);
    var early = register(byStart);
    nanos.addAndGet(Duration.ofSeconds(3).toNanos());
    var late = register(byStart);
    nanos.addAndGet(Duration.ofSeconds(4).toNanos() - 1);
    byStart.sweep();
    assertThat(early).isNotDone();
    nanos.incrementAndGet();
    byStart.sweep();
    assertFailed(early, EtcdError.TIMEOUT);
    assertThat(late).isNotDone();
    nanos.addAndGet(Duration.ofSeconds(3).toNanos());
    byStart.sweep();
    assertFailed(late, EtcdError.TIMEOUT_DUE_TO_LEADER_FAIL);
    assertThat(byStart.failed()).isEqualTo(2);
    assertThat(byStart.size()).isZero();
  }

  /// Requests end in any order, so the old ones may be in any slot, and behind any newer one.
  @Test
  void aCheckFindsExactlyTheRequestsThatHaveTimedOut() {
    var random = new Random(1);
    var began = new HashMap<PendingReply<PutResponse>, Long>();
    long timeout = Duration.ofSeconds(7).toNanos();
    for (int step = 0; step < 5000; step++) {
      if (replies.size() < 8) {
        var proposal = put();
        var reply = replies.register(proposal, PutResponse.class::cast);
        if (random.nextInt(3) > 0) {
          replies.complete(proposal.build(), RESPONSE);
        } else {
          began.put(reply, nanos.get());
        }
      }
      long now = nanos.addAndGet(random.nextLong(timeout / 10));
      replies.sweep();
      began.forEach((reply, since) -> assertThat(reply.isDone()).isEqualTo(now - since >= timeout));
      began.keySet().removeIf(PendingReply::isDone);
    }
    assertThat(replies.failed()).isGreaterThan(1000);
  }

  /// An idle member checks for timeouts ten times a second. 100,000 searches through all slots
  /// would take some seconds.
  @Test
  void aCheckForTimeoutsCostsLittleWhileNoRequestIsOld() {
    var idle =
        new PendingReplies(
            new RequestIds(1, 1), 50_000, Duration.ofSeconds(7), TimeoutCause.UNKNOWN, nanos::get);
    var threads = ManagementFactory.getThreadMXBean();
    long began = threads.getCurrentThreadCpuTime();
    for (int i = 0; i < 100_000; i++) {
      idle.sweep();
    }
    var late = register(idle);
    for (int i = 0; i < 100_000; i++) {
      idle.sweep();
    }
    assertThat(Duration.ofNanos(threads.getCurrentThreadCpuTime() - began))
        .isLessThan(Duration.ofMillis(500));
    nanos.addAndGet(Duration.ofSeconds(7).toNanos());
    idle.sweep();
    assertFailed(late, EtcdError.TIMEOUT);
  }

  @Test
  void noMoreWaitThanFit() {
    for (int i = 0; i < 8; i++) {
      register(replies);
    }
    assertThatThrownBy(() -> register(replies)).hasMessage(EtcdError.TOO_MANY_REQUESTS.text());
  }

  @Test
  void oneWhoNeverGetsAnAnswerBlocksNoOther() {
    var stuck = register(replies);
    for (int i = 0; i < 1_000; i++) {
      var put = put();
      var next = replies.register(put, PutResponse.class::cast);
      replies.complete(put, RESPONSE);
      assertThat(next).isCompleted();
    }
    assertThat(stuck).isNotDone();
  }

  @Test
  void stoppingFailsThoseWhoWaitAndThoseWhoCome() {
    var waiting = register(replies);
    replies.stop();
    assertFailed(waiting, EtcdError.STOPPED);
    assertFailed(register(replies), EtcdError.STOPPED);
  }

  private static void assertFailed(CompletableFuture<?> future, EtcdError error) {
    assertThat(future).isDone();
    assertThatThrownBy(future::join)
        .isInstanceOf(CompletionException.class)
        .cause()
        .hasMessage(error.text());
  }
}
