package attack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.Status;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Bytes;
import process.fixture.Cluster;
import process.fixture.Member;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;

/// Requests that are hard to read from the log, or cost much when they are applied. An entry that
/// ends one member ends all of them, now and at each start. This class finds an entry that the
/// leader accepts and a follower cannot apply.
@Tag("process")
@Tag("slow")
final class LogEntriesTest {

  @RegisterExtension static final Cluster cluster = Cluster.shared();

  @AfterEach
  void allMembersRunAndAgree() {
    cluster.awaitEverywhere();
    assertThat(cluster.members()).allMatch(Member::isRunning);
    assertThat(cluster.members().stream().map(LogEntriesTest::count).distinct()).hasSize(1);
  }

  private static RangeRequest.Builder all() {
    return RangeRequest.newBuilder().setKey(Bytes.of("entries/")).setRangeEnd(Bytes.of("entries0"));
  }

  private static long count(Member member) {
    return member.kv(Member.TIMEOUT).range(all().setCountOnly(true).build()).getCount();
  }

  /// Messages of a type that the server does not know, nested in each other.
  private static UnknownFieldSet nested(int levels) {
    var inner = UnknownFieldSet.getDefaultInstance();
    for (int i = 0; i < levels; i++) {
      var group = UnknownFieldSet.Field.newBuilder().addGroup(inner).build();
      inner = UnknownFieldSet.newBuilder().addField(100, group).build();
    }
    return inner;
  }

  @Test
  void fieldsOfANewerClientDoNotMatter() {
    var key = Bytes.of("entries/newer");
    var put = PutRequest.newBuilder().setKey(key).setUnknownFields(nested(100)).build();
    for (Member member : cluster.members()) {
      var _ = member.kv(Member.TIMEOUT).put(put);
    }
    var found = cluster.member(0).kv(Member.TIMEOUT).range(all().setKey(key).build());
    assertThat(found.getKvs(0).getVersion()).isEqualTo(3);
    assertThat(found.getKvs(0).getUnknownFields().asMap()).isEmpty();
  }

  @Test
  void aWriteThatReadsTooMuchIsRefusedAndHasNoEffect() {
    var kv = cluster.member(0).kv(Member.TIMEOUT);
    var value = ByteString.copyFrom(new byte[1 << 20]);
    for (int i = 0; i < 40; i++) {
      var _ =
          kv.put(
              PutRequest.newBuilder()
                  .setKey(Bytes.of("entries/large" + i))
                  .setValue(value)
                  .build());
    }
    long before = count(cluster.member(0));
    var put = PutRequest.newBuilder().setKey(Bytes.of("entries/beside"));
    var txn =
        TxnRequest.newBuilder()
            .addSuccess(RequestOp.newBuilder().setRequestPut(put))
            .addSuccess(RequestOp.newBuilder().setRequestRange(all()))
            .build();
    var deletion =
        DeleteRangeRequest.newBuilder()
            .setKey(all().getKey())
            .setRangeEnd(all().getRangeEnd())
            .setPrevKv(true)
            .build();
    assertThatThrownBy(() -> kv.txn(txn)).satisfies(LogEntriesTest::readsTooMuch);
    assertThatThrownBy(() -> kv.deleteRange(deletion)).satisfies(LogEntriesTest::readsTooMuch);
    assertThat(count(cluster.member(0))).isEqualTo(before);
    assertThat(kv.deleteRange(deletion.toBuilder().clearPrevKv().build()).getDeleted())
        .isEqualTo(before);
  }

  private static void readsTooMuch(Throwable refusal) {
    assertThat(Status.fromThrowable(refusal).getDescription())
        .isEqualTo(EtcdError.READS_TOO_MUCH.text());
  }
}
