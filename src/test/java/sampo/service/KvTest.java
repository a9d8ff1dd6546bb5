package sampo.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import sampo.etcd.EtcdError;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.Compare;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.HashKVRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.fixture.JvmCluster;
import sampo.fixture.JvmMember;
import sampo.service.request.Caller;

/// Tests the KV service of a single member.
final class KvTest {

  private static final Caller CALLER = Caller.inside(Runnable::run);

  private final JvmMember member = JvmMember.start();
  private final Kv kv = member.kv();

  @AfterEach
  void close() {
    member.close();
  }

  @Test
  void responsesContainTheMemberAndItsTerm() {
    var put = kv.put(put("a", "1")).join();
    assertThat(put.getHeader().getClusterId()).isEqualTo(JvmCluster.ID);
    assertThat(put.getHeader().getMemberId()).isEqualTo(JvmCluster.FIRST.value());
    assertThat(put.getHeader().getRaftTerm()).isOne();
    assertThat(put.getHeader().getRevision()).isEqualTo(2);
    assertThat(kv.range(get("a")).join().getHeader()).isEqualTo(put.getHeader());
    assertThat(kv.deleteRange(delete("a")).join().getHeader().getRevision()).isEqualTo(3);
  }

  @Test
  void responsesInsideATxnKeepTheStoresHeader() {
    var txn = kv.txn(TxnRequest.newBuilder().addSuccess(op(put("a", "1"))).build()).join();
    assertThat(txn.getHeader().getMemberId()).isEqualTo(JvmCluster.FIRST.value());
    var inner = txn.getResponses(0).getResponsePut().getHeader();
    assertThat(inner.getRevision()).isEqualTo(2);
    assertThat(inner.getMemberId()).isZero();
  }

  @Test
  void aSerializableReadNeedsNoQuorum() {
    kv.put(put("a", "1")).join();
    member.fallSilent();
    var read = kv.range(get("a").toBuilder().setSerializable(true).build(), CALLER);
    assertThat(read).isCompletedWithValueMatching(response -> response.getCount() == 1);
  }

  @Test
  void aLargeSerializableReadRunsOnAnotherThread() {
    kv.put(put("a", "1".repeat(300_000))).join();
    var all = RangeRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO).setSerializable(true);
    assertThat(kv.range(all.build(), CALLER).join().getKvsCount()).isEqualTo(1);
  }

  @Test
  void largeReadsAreRefusedIfTooManyWait() {
    kv.put(put("large", "x".repeat(300_000))).join();
    var free = new CompletableFuture<Void>();
    member.occupyBulkReads(free);
    var all = RangeRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO);
    var local = all.clone().setSerializable(true).build();
    var waiting = new ArrayList<CompletableFuture<?>>();
    for (int i = 0; i < JvmMember.MAX_WAITING_READS; i++) {
      waiting.add(kv.range(local, CALLER));
    }
    assertFails(kv.range(local, CALLER), EtcdError.TOO_MANY_REQUESTS);
    assertFails(kv.range(all.build(), CALLER), EtcdError.TOO_MANY_REQUESTS);
    assertFails(
        member.maintenance().hashKv(HashKVRequest.getDefaultInstance(), CALLER),
        EtcdError.TOO_MANY_REQUESTS);
    assertThat(kv.range(get("a"), CALLER).join().getCount()).isZero();
    free.complete(null);
    waiting.forEach(CompletableFuture::join);
    assertThat(kv.range(local, CALLER).join().getCount()).isEqualTo(1);
  }

  @Test
  void aLinearizableReadSeesWhatWasAppliedWhileItWaited() {
    kv.put(put("a", "1")).join();
    member.fallSilent();
    var read = kv.range(get("a"), CALLER);
    var write = kv.put(put("a", "2"));
    assertThat(read).isNotDone();
    member.goOn();
    write.join();
    assertThat(read.join().getCount()).isEqualTo(1);
    assertThat(kv.range(get("a")).join().getKvs(0).getValue()).isEqualTo(utf8("2"));
  }

  @Test
  void errorsOfTheStoreReachTheCaller() {
    assertFails(
        kv.put(put("a", "").toBuilder().setIgnoreValue(true).build()), EtcdError.KEY_NOT_FOUND);
    assertFails(kv.put(put("a", "1").toBuilder().setLease(7).build()), EtcdError.LEASE_NOT_FOUND);
    assertFails(kv.range(get("a").toBuilder().setRevision(9).build()), EtcdError.FUTURE_REVISION);
  }

  @Test
  void rangesAreTimed() {
    var times = new ArrayList<Double>();
    var timed =
        new Kv(
            member.context(),
            member.raftRequests(),
            () -> CompletableFuture.completedFuture(null),
            times::add);
    timed.range(get("a").toBuilder().setSerializable(true).build()).join();
    assertThat(times).hasSize(1).allSatisfy(seconds -> assertThat(seconds).isBetween(0.0, 60.0));
  }

  @Test
  void rangesAndReadOnlyTransactionsAreTimedFromTheirArrival() {
    var answered = new ArrayList<Long>();
    var times =
        new Kv.RangeTimes() {
          @Override
          public void range(double seconds) {}

          @Override
          public void answered(long nanos) {
            answered.add(nanos);
          }
        };
    var timed = new Kv(member.context(), member.raftRequests(), CompletableFuture::new, times);
    member.fallSilent();
    var calls =
        List.of(
            timed.range(get("a")),
            timed.txn(TxnRequest.newBuilder().addSuccess(op(get("a"))).build()),
            timed.put(put("a", "1")));
    member.time().advance(Duration.ofNanos(7));
    member.goOn();
    calls.forEach(CompletableFuture::join);
    assertThat(answered).containsExactly(7L, 7L);
  }

  @Test
  void anInvalidRequestIsNotProposed() {
    member.fallSilent();
    assertFails(kv.put(put("", "1")), EtcdError.KEY_NOT_PROVIDED);
    assertFails(kv.range(get("")), EtcdError.KEY_NOT_PROVIDED);
    assertFails(kv.deleteRange(delete("")), EtcdError.KEY_NOT_PROVIDED);
    assertThat(member.heldProposals()).isZero();
  }

  @Test
  void aTxnWithoutOperationsIsLinearizable() {
    member.fallSilent();
    var guarded =
        TxnRequest.newBuilder()
            .addCompare(
                Compare.newBuilder().setKey(utf8("a")).setTarget(Compare.CompareTarget.MOD));
    var compared = kv.txn(guarded.build(), CALLER);
    assertThat(compared).isNotDone();
    member.goOn();
    assertThat(compared.join().getSucceeded()).isTrue();
  }

  @Test
  void aTxnOfRangesIsLocalOnlyIfAllAreSerializable() {
    member.fallSilent();
    var local = op(get("a").toBuilder().setSerializable(true).build());
    var txn = TxnRequest.newBuilder().addSuccess(local).addFailure(local);
    assertThat(kv.txn(txn.build(), CALLER)).isCompleted();
    var mixed = kv.txn(txn.addFailure(op(get("b"))).build(), CALLER);
    assertThat(mixed).isNotDone();
    member.goOn();
    assertThat(mixed.join().getResponsesCount()).isEqualTo(1);
  }

  @Test
  void aReadOnlyTxnDoesNotChangeTheRevision() {
    kv.put(put("a", "1")).join();
    var txn = kv.txn(TxnRequest.newBuilder().addSuccess(op(get("a"))).build()).join();
    assertThat(txn.getHeader().getRevision()).isEqualTo(2);
    assertThat(txn.getResponses(0).getResponseRange().getCount()).isEqualTo(1);
  }

  @Test
  void aRequestOverTheLimitIsTooLarge() {
    var limit = member.context().limits().maxRequestBytes();
    assertFails(kv.put(put("a", "x".repeat(limit))), EtcdError.REQUEST_TOO_LARGE);
    assertThat(kv.put(put("a", "x".repeat(limit - 64))).join().getHeader().getRevision())
        .isEqualTo(2);
    assertThat(member.pending().size()).isZero();
  }

  @Test
  void aPhysicalCompactionWaitsForTheSweepEvenIfItFails() {
    kv.put(put("a", "1")).join();
    var scrub = new CompletableFuture<Void>();
    var sweeping = new Kv(member.context(), member.raftRequests(), () -> scrub);
    var compact = CompactionRequest.newBuilder().setRevision(2);
    assertThat(sweeping.compact(compact.build()).join().getHeader().getRevision()).isEqualTo(2);
    var again = sweeping.compact(compact.setPhysical(true).build());
    kv.put(put("b", "1")).join();
    assertThat(again).isNotDone();
    scrub.complete(null);
    await().until(again::isDone);
    assertFails(again, EtcdError.COMPACTED);
  }

  @Test
  void requestsTimeOut() {
    member.fallSilent();
    List<CompletableFuture<?>> calls = List.of(kv.put(put("a", "2")), kv.range(get("a")));
    member.time().jump(member.context().limits().requestTimeout().minusMillis(1));
    assertThat(calls).noneMatch(CompletableFuture::isDone);
    member.time().advance(Duration.ofMillis(100));
    assertThat(calls).allMatch(CompletableFuture::isDone);
    calls.forEach(call -> assertFails(call, EtcdError.TIMEOUT));
  }

  @Test
  void allRequestsFailAtShutdown() {
    member.fallSilent();
    var write = kv.put(put("a", "1"));
    var read = kv.range(get("a"));
    member.raftRequests().stop();
    assertFails(write, EtcdError.STOPPED);
    assertFails(read, EtcdError.STOPPED);
    assertFails(kv.put(put("a", "1")), EtcdError.STOPPED);
  }

  private static final ByteString ZERO = KeyRange.ZERO_BYTE;

  private static void assertFails(CompletableFuture<?> future, EtcdError error) {
    assertThatThrownBy(future::join)
        .isInstanceOf(CompletionException.class)
        .rootCause()
        .hasMessage(error.text());
  }

  private static PutRequest put(String key, String value) {
    return PutRequest.newBuilder().setKey(utf8(key)).setValue(utf8(value)).build();
  }

  private static RangeRequest get(String key) {
    return RangeRequest.newBuilder().setKey(utf8(key)).build();
  }

  private static DeleteRangeRequest delete(String key) {
    return DeleteRangeRequest.newBuilder().setKey(utf8(key)).build();
  }

  private static RequestOp op(PutRequest put) {
    return RequestOp.newBuilder().setRequestPut(put).build();
  }

  private static RequestOp op(RangeRequest range) {
    return RequestOp.newBuilder().setRequestRange(range).build();
  }

  private static ByteString utf8(String text) {
    return ByteString.copyFromUtf8(text);
  }
}
