package sampo.raft.proposal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.etcdserverpb.LeaseGrantRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.raft.proposal.wire.LeaseCheckpoints;
import sampo.raft.proposal.wire.LeaseExpiries;
import sampo.raft.proposal.wire.MemberChange;
import sampo.raft.proposal.wire.Proposal;

final class ProposalGateTest {

  private static final PutRequest PUT =
      PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();

  /// A field that no release knows, with messages nested as deep as `levels`.
  private static UnknownFieldSet unknown(int levels) {
    var nested = UnknownFieldSet.getDefaultInstance();
    for (int i = 0; i < levels; i++) {
      var group = UnknownFieldSet.Field.newBuilder().addGroup(nested).build();
      nested = UnknownFieldSet.newBuilder().addField(100, group).build();
    }
    return nested;
  }

  private static Proposal of(PutRequest put) {
    return Proposal.newBuilder().setId(7).setPut(put).build();
  }

  private static Proposal nested(int levels, PutRequest put) {
    var txn = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(put));
    for (int i = 0; i < levels; i++) {
      txn = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestTxn(txn));
    }
    return Proposal.newBuilder().setTxn(txn).build();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 100, 500})
  void unknownFieldsDoNotEnterTheLog(int levels) throws InvalidProtocolBufferException {
    var newer = PUT.toBuilder().setUnknownFields(unknown(levels)).build();

    assertThat(ProposalGate.admit(of(newer))).isEqualTo(of(PUT).toByteString());
    assertThat(ProposalGate.admit(nested(3, newer))).isEqualTo(nested(3, PUT).toByteString());
    assertThat(ProposalGate.admitForwarded(of(newer).toByteString()))
        .isEqualTo(of(PUT).toByteString());
  }

  @Test
  void theDeepestTransactionCanBeReadFromTheLog() throws InvalidProtocolBufferException {
    var deepest = nested(40, PUT);
    assertThat(ProposalGate.read(ProposalGate.admit(deepest))).isEqualTo(deepest);
    refuses(EtcdError.TOO_MANY_OPS, nested(41, PUT));
  }

  /// The allocated bytes show the copies of the value.
  @Test
  void aPutThatIsForwardedInPartsIsCopiedOnce() throws InvalidProtocolBufferException {
    var put = of(PUT.toBuilder().setValue(ByteString.copyFrom(new byte[1 << 20])).build());
    var data = put.toByteString();
    var pieces =
        data.substring(0, 1 << 19)
            .concat(ByteString.copyFrom(data.substring(1 << 19).toByteArray()));
    var thread = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    assertThat(ProposalGate.admitForwarded(pieces).equals(data)).isTrue();
    long before = thread.getCurrentThreadAllocatedBytes();
    var _ = ProposalGate.admitForwarded(pieces);
    assertThat(thread.getCurrentThreadAllocatedBytes() - before).isLessThan(3 << 19);
  }

  // An entry of an earlier release may have such fields.
  @Test
  void unknownFieldsInTheLogCanBeRead() throws InvalidProtocolBufferException {
    var newer = of(PUT.toBuilder().setUnknownFields(unknown(100)).build());
    assertThat(ProposalGate.read(newer.toByteString())).isEqualTo(newer);
  }

  @Test
  void requestsThatBreakTheRulesAreRefused() {
    refuses(EtcdError.KEY_NOT_PROVIDED, of(PutRequest.getDefaultInstance()));
    refuses(EtcdError.KEY_NOT_PROVIDED, nested(1, PutRequest.getDefaultInstance()));
    var endless = LeaseGrantRequest.newBuilder().setID(1).setTTL(Long.MAX_VALUE);
    refuses(EtcdError.LEASE_TTL_TOO_LARGE, Proposal.newBuilder().setLeaseGrant(endless).build());
  }

  private static void refuses(EtcdError error, Proposal proposal) {
    assertThatThrownBy(() -> ProposalGate.admit(proposal))
        .isInstanceOfSatisfying(EtcdException.class, e -> assertThat(e.error()).isEqualTo(error));
    assertThatThrownBy(() -> ProposalGate.admitForwarded(proposal.toByteString()))
        .isInstanceOfSatisfying(EtcdException.class, e -> assertThat(e.error()).isEqualTo(error));
  }

  @Test
  void bytesWithoutAKnownRequestAreRefused() {
    assertThatThrownBy(() -> ProposalGate.admitForwarded(ByteString.EMPTY))
        .isInstanceOf(InvalidProtocolBufferException.class);
    assertThatThrownBy(() -> ProposalGate.admitForwarded(ByteString.copyFromUtf8("put")))
        .isInstanceOf(InvalidProtocolBufferException.class);
    assertThatThrownBy(() -> ProposalGate.admitForwarded(unknown(2).toByteString()))
        .isInstanceOf(InvalidProtocolBufferException.class);
  }

  /// Such a change could replace all voters.
  @Test
  void onlyTheLeaderDecidesTheOutcomeOfAChangeOfTheMembers() {
    var add = MemberChange.newBuilder().setKind(MemberChange.Kind.ADD);
    for (var change :
        List.of(
            add.clone().setKind(MemberChange.Kind.FORCE),
            add.clone().setKind(MemberChange.Kind.FIRST),
            add.clone().setKindValue(99),
            add.clone().addMembers(add.getMember()),
            add.clone().setRefusal("no"))) {
      refuses(EtcdError.PERMISSION_DENIED, Proposal.newBuilder().setMemberChange(change).build());
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 7, 234, -1})
  void aChangeOfTheMembersIsRecognizedAfterAnyId(long id) {
    var proposal = Proposal.newBuilder().setId(id);
    proposal.getMemberChangeBuilder().setKind(MemberChange.Kind.ADD);
    assertThat(ProposalGate.changesMembers(ProposalGate.admit(proposal.build()))).isTrue();
    proposal.getAuthEnableBuilder();
    assertThat(ProposalGate.changesMembers(ProposalGate.admit(proposal.build()))).isFalse();
    proposal.getDamagedMemberBuilder();
    assertThat(ProposalGate.changesMembers(ProposalGate.admit(proposal.build()))).isFalse();
  }

  // Only the leader of a term decides in it that a lease has ended.
  @Test
  void decisionsOfLeadersAreNotForwarded() {
    var expiries = Proposal.newBuilder().setLeaseExpiries(LeaseExpiries.getDefaultInstance());
    var checkpoints =
        Proposal.newBuilder().setLeaseCheckpoints(LeaseCheckpoints.getDefaultInstance());
    for (var decision : new Proposal.Builder[] {expiries, checkpoints}) {
      assertThatThrownBy(() -> ProposalGate.admitForwarded(decision.build().toByteString()))
          .isInstanceOf(EtcdException.class);
    }
  }
}
