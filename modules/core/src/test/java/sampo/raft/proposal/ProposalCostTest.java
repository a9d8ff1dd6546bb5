package sampo.raft.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.LeaseRevokeRequest;
import sampo.fairness.Priority;
import sampo.raft.proposal.wire.Proposal;
import sampo.raft.proposal.wire.WriteId;

final class ProposalCostTest {

  private final Proposal.Builder deletion =
      Proposal.newBuilder()
          .setDeleteRange(
              DeleteRangeRequest.newBuilder().setRangeEnd(ByteString.copyFromUtf8("z")));
  private final Proposal.Builder revocation =
      Proposal.newBuilder().setLeaseRevoke(LeaseRevokeRequest.getDefaultInstance());

  private static Priority priority(Proposal.Builder proposal, int bytes, long keys) {
    return ProposalCost.of(proposal, bytes, (_, _) -> keys).priority();
  }

  @Test
  void manyBytesOrManyKeysAreBulkWork() {
    assertThat(priority(deletion, 20, 10)).isEqualTo(Priority.SMALL);
    assertThat(priority(deletion, 20, 1000)).isEqualTo(Priority.BULK);
    assertThat(priority(deletion, 100_000, 0)).isEqualTo(Priority.BULK);
    assertThat(priority(revocation, 20, 0)).isEqualTo(Priority.CRITICAL);
  }

  @Test
  void numberedWritesShareOneClassSoThatTheyKeepTheirOrder() {
    var number = WriteId.newBuilder().setSequence(1).build();
    assertThat(priority(deletion.setWrite(number), 20, 1000)).isEqualTo(Priority.SMALL);
    assertThat(priority(revocation.setWrite(number), 20, 0)).isEqualTo(Priority.SMALL);
  }
}
