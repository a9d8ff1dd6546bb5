package process;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Bytes;
import process.fixture.Cluster;
import process.fixture.FailingCalls;
import process.fixture.Member;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.KVGrpc.KVBlockingStub;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;

/// Invalid requests get etcd's errors and do not harm the member.
@Tag("process")
final class BadRequestTest {

  private static final int MIB = 1 << 20;

  @RegisterExtension static final Cluster cluster = Cluster.shared();

  /// A follower, so that the path through the leader is tested too.
  private final Member member = cluster.awaitFollower();

  private KVBlockingStub kv() {
    return member.kv(Member.TIMEOUT);
  }

  @AfterEach
  void theMemberStillServes() {
    assertThat(member.isRunning()).isTrue();
    FailingCalls.put(member.channel(), "bad/after");
  }

  private static void assertRefused(Status.Code code, String text, ThrowingCallable call) {
    StatusRuntimeException refused = FailingCalls.of(call);
    assertThat(refused).as(text).isNotNull();
    assertThat(refused.getStatus().getDescription()).isEqualTo(text);
    assertThat(refused.getStatus().getCode()).isEqualTo(code);
  }

  private static PutRequest putOf(int bytes) {
    return PutRequest.newBuilder()
        .setKey(Bytes.of("bad/large"))
        .setValue(ByteString.copyFrom(new byte[bytes]))
        .build();
  }

  @Test
  void aValueJustBelowTheLimitIsStored() {
    PutRequest put = putOf(3 * MIB / 2 - 1024);
    kv().put(put);
    RangeRequest range = RangeRequest.newBuilder().setKey(put.getKey()).build();
    for (Member each : cluster.members()) {
      RangeResponse response = each.kv(Member.TIMEOUT).range(range);
      assertThat(response.getKvs(0).getValue()).isEqualTo(put.getValue());
    }
    kv().deleteRange(DeleteRangeRequest.newBuilder().setKey(put.getKey()).build());
  }

  @Test
  void aValueAboveTheLimitIsTooLarge() {
    assertRefused(
        Status.Code.INVALID_ARGUMENT,
        "etcdserver: request is too large",
        () -> kv().put(putOf(3 * MIB / 2 + 1)));
  }

  @Test
  void aMessageAboveTheLimitOfGrpcIsRefused() {
    PutRequest put = putOf(2 * MIB);
    assertRefused(
        Status.Code.RESOURCE_EXHAUSTED,
        "grpc: received message larger than max (%d vs. 2097152)"
            .formatted(put.getSerializedSize()),
        () -> kv().put(put));
  }

  @Test
  void aTransactionHasAtMost128Operations() {
    assertThat(kv().txn(ranges(128)).getResponsesCount()).isEqualTo(128);
    assertRefused(
        Status.Code.INVALID_ARGUMENT,
        "etcdserver: too many operations in txn request",
        () -> kv().txn(ranges(129)));
  }

  private static TxnRequest ranges(int count) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int i = 0; i < count; i++) {
      RangeRequest.Builder range = RangeRequest.newBuilder().setKey(Bytes.of("bad/" + i));
      txn.addSuccess(RequestOp.newBuilder().setRequestRange(range));
    }
    return txn.build();
  }

  /// Transactions nested as deeply as a client can send them get a response or an error and do not
  /// harm the member.
  @Test
  void deeplyNestedTransactionsAreAnswered() {
    TxnRequest txn = ranges(1);
    for (int depth = 1; depth < 40; depth++) {
      txn = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestTxn(txn)).build();
    }
    TxnRequest nested = txn;
    assertThat(kv().txn(nested).getSucceeded()).isTrue();
    byte[] deepest = nested.toByteArray();
    for (int depth = 40; depth < 5_000; depth++) {
      deepest = wrapped(wrapped(deepest, 4), 2);
    }
    byte[] request = deepest;
    assertThat(
            FailingCalls.of(
                () -> FailingCalls.call(member.channel(), "etcdserverpb.KV/Txn", request)))
        .isNotNull();
  }

  /// Encodes bytes as a length-delimited field of protobuf.
  private static byte[] wrapped(byte[] bytes, int field) {
    return UnknownFieldSet.newBuilder()
        .addField(
            field,
            UnknownFieldSet.Field.newBuilder()
                .addLengthDelimited(ByteString.copyFrom(bytes))
                .build())
        .build()
        .toByteArray();
  }

  @Test
  void fieldsOfLaterReleasesAreIgnored() {
    RangeRequest range = RangeRequest.newBuilder().setKey(Bytes.of("bad/none")).build();
    byte[] later =
        ByteString.copyFrom(range.toByteArray())
            .concat(ByteString.copyFrom(wrapped(new byte[] {1, 2, 3}, 9_999)))
            .toByteArray();
    assertThat(FailingCalls.call(member.channel(), "etcdserverpb.KV/Range", later)).isNotEmpty();
  }
}
