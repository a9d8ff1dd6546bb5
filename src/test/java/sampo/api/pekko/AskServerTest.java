package sampo.api.pekko;

import static org.assertj.core.api.Assertions.assertThat;
import static sampo.client.SampoClientTest.bytes;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.typesafe.config.ConfigFactory;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import process.fixture.Member;
import sampo.api.MemberServices;
import sampo.api.ask.AskProtocol;
import sampo.client.TinyCluster;
import sampo.config.ApplicationConf;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.DeleteRangeResponse;
import sampo.etcd.etcdserverpb.MemberListRequest;
import sampo.etcd.etcdserverpb.MemberListResponse;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.PutResponse;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.StatusRequest;
import sampo.etcd.etcdserverpb.StatusResponse;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.TxnResponse;
import sampo.fixture.ManualTime;
import sampo.memory.MemoryBudget;

/// The actor with real services, on a store in memory.
final class AskServerTest {

  private static final int MAX_ANSWER = 1000;

  private final TinyCluster cluster = new TinyCluster();
  private final MemberServices services = cluster.start().services();
  private final ActorTestKit kit =
      ActorTestKit.create(
          ConfigFactory.parseString("pekko.actor.provider = local")
              .withFallback(ApplicationConf.load()));
  private final ActorRef<AskProtocol.Ask> keeper =
      kit.spawn(
          AskServer.create(
              services,
              new MemoryBudget(() -> Long.MAX_VALUE),
              MAX_ANSWER,
              new ManualTime(),
              _ -> {}));
  private final TestProbe<AskProtocol.Answer> asker = kit.createTestProbe();

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
    cluster.close();
  }

  private AskProtocol.Answer ask(AskProtocol.Kind kind, ByteString request) {
    keeper.tell(new AskProtocol.Ask(kind, request, asker.getRef()));
    return asker.receiveMessage(Member.TIMEOUT);
  }

  private ByteString done(AskProtocol.Kind kind, MessageLite request) {
    var answer = ask(kind, request.toByteString());
    assertThat(answer).isInstanceOf(AskProtocol.Done.class);
    return ((AskProtocol.Done) answer).response();
  }

  private static PutRequest put(String key, int bytes) {
    return PutRequest.newBuilder()
        .setKey(bytes(key))
        .setValue(ByteString.copyFrom(new byte[bytes]))
        .build();
  }

  @Test
  void everyRequestIsServed() throws Exception {
    var put = PutResponse.parseFrom(done(AskProtocol.Kind.PUT, put("a", 1)));
    assertThat(put.getHeader().getRevision()).isEqualTo(2);
    assertThat(put.getHeader().getMemberId()).isEqualTo(1);
    var key = RangeRequest.newBuilder().setKey(bytes("a")).build();
    assertThat(RangeResponse.parseFrom(done(AskProtocol.Kind.RANGE, key)).getCount()).isEqualTo(1);
    var txn = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestRange(key));
    assertThat(TxnResponse.parseFrom(done(AskProtocol.Kind.TXN, txn.build())).getSucceeded())
        .isTrue();
    var delete = DeleteRangeRequest.newBuilder().setKey(bytes("a")).build();
    assertThat(
            DeleteRangeResponse.parseFrom(done(AskProtocol.Kind.DELETE_RANGE, delete)).getDeleted())
        .isEqualTo(1);
    done(AskProtocol.Kind.COMPACTION, CompactionRequest.newBuilder().setRevision(3).build());
    assertThat(cluster.store.view().compactRevision()).isEqualTo(3);
    var status = done(AskProtocol.Kind.STATUS, StatusRequest.getDefaultInstance());
    assertThat(StatusResponse.parseFrom(status).getLeader()).isEqualTo(1);
    var list = done(AskProtocol.Kind.MEMBER_LIST, MemberListRequest.getDefaultInstance());
    assertThat(MemberListResponse.parseFrom(list).getMembersList()).hasSize(1);
  }

  @Test
  void anErrorOfEtcdReachesTheClient() {
    assertThat(ask(AskProtocol.Kind.PUT, PutRequest.getDefaultInstance().toByteString()))
        .isEqualTo(new AskProtocol.Refused(EtcdError.KEY_NOT_PROVIDED));
    assertThat(
            ask(
                AskProtocol.Kind.COMPACTION,
                CompactionRequest.newBuilder().setRevision(9).build().toByteString()))
        .isEqualTo(new AskProtocol.Refused(EtcdError.FUTURE_REVISION));
  }

  /// The requests without fields are empty, whatever their bytes are.
  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"MEMBERSHIP", "REGISTER_WRITER"})
  void aMalformedRequestFailsAndTheActorKeepsRunning(AskProtocol.Kind kind) {
    var garbage = ByteString.copyFrom(new byte[] {(byte) 0xff, (byte) 0xff});
    assertThat(ask(kind, garbage))
        .isInstanceOfSatisfying(
            AskProtocol.Failed.class,
            failed -> assertThat(failed.reason()).startsWith("not a request " + kind));
    done(AskProtocol.Kind.STATUS, StatusRequest.getDefaultInstance());
  }

  @Test
  void aResponseLargerThanAFrameBecomesAFailure() {
    done(AskProtocol.Kind.PUT, put("a", 2 * MAX_ANSWER));
    assertThat(
            ask(
                AskProtocol.Kind.RANGE,
                RangeRequest.newBuilder().setKey(bytes("a")).build().toByteString()))
        .isInstanceOfSatisfying(
            AskProtocol.Failed.class,
            failed ->
                assertThat(failed.reason())
                    .contains("was carried out")
                    .contains("larger than the 1000 "));
  }
}
