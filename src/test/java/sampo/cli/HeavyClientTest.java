package sampo.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Futures;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Member;
import process.fixture.TroubledMember;
import sampo.etcd.etcdserverpb.AuthGrpc;
import sampo.etcd.etcdserverpb.AuthUserAddRequest;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;

/// A running member delays a heavy client instead of rejecting it, and reports that.
final class HeavyClientTest {

  private static final ByteString FIRST = ByteString.copyFromUtf8("pods/0");
  private static final ByteString END = ByteString.copyFromUtf8("pods0");

  @RegisterExtension static final TroubledMember member = new TroubledMember();

  @Test
  void transactionsThatWriteAndListSeeTheirOwnRevision() {
    member.put("pods/", 0, 400, 4000);
    var kv = KVGrpc.newFutureStub(member.channel());
    var all = RangeRequest.newBuilder().setKey(FIRST).setRangeEnd(END);
    var txn =
        TxnRequest.newBuilder()
            .addSuccess(RequestOp.newBuilder().setRequestRange(all.clone().clearRangeEnd()))
            .addSuccess(RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(FIRST)))
            .addSuccess(RequestOp.newBuilder().setRequestRange(all))
            .build();
    for (var call : IntStream.range(0, 20).mapToObj(_ -> kv.txn(txn)).toList()) {
      var response = Futures.getUnchecked(call);
      long revision = response.getHeader().getRevision();
      var list = response.getResponses(2).getResponseRange().getKvsList();
      assertThat(response.getHeader().getMemberId()).isNotZero();
      assertThat(response.getResponses(0).getResponseRange().getKvs(0).getModRevision())
          .isLessThan(revision);
      assertThat(list).hasSize(400);
      assertThat(list.getFirst().getModRevision()).isEqualTo(revision);
    }
    var before = Futures.getUnchecked(kv.range(all.build())).getKvsList();
    var delete = DeleteRangeRequest.newBuilder().setKey(FIRST).setRangeEnd(END).setPrevKv(true);
    var deleted = Futures.getUnchecked(kv.deleteRange(delete.build()));
    assertThat(deleted.getPrevKvsList().equals(before)).isTrue();
    assertThat(deleted.getDeleted()).isEqualTo(400);
  }

  @Test
  void topSaysWhoIsDelayedAndWhy() {
    var auth = AuthGrpc.newFutureStub(member.channel());
    await()
        .atMost(Member.TIMEOUT)
        .untilAsserted(
            () -> {
              IntStream.range(0, 10)
                  .mapToObj(_ -> AuthUserAddRequest.newBuilder().setName("u" + UUID.randomUUID()))
                  .map(user -> auth.userAdd(user.setPassword("secret").build()))
                  .toList()
                  .forEach(Futures::getUnchecked);
              var top = RunInJvm.run(member.endpoint(), 0, List.of("top"));
              if (top.exit() != 0) {
                throw new IllegalStateException(top.err());
              }
              assertThat(top.out())
                  .contains("DELAYED CLIENTS")
                  .containsPattern("127\\.0\\.0\\.1:\\d+ .* a thread for password checks");
            });
  }
}
