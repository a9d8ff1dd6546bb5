package sampo.state.apply;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import sampo.etcd.EtcdException;
import sampo.raft.Entry;
import sampo.raft.MemberId;
import sampo.raft.Membership;
import sampo.raft.proposal.ProposalGate;
import sampo.raft.proposal.wire.ClusterMember;
import sampo.raft.proposal.wire.MemberChange;
import sampo.raft.proposal.wire.Proposal;
import sampo.state.auth.AuthStore;
import sampo.state.lease.LeaseListener;
import sampo.state.lease.LeaseTable;
import sampo.state.mvcc.Batch;
import sampo.state.mvcc.Store;
import sampo.state.mvcc.StoreLimits;
import sampo.storage.MemoryBackend;

/// Members group the same entries into different batches, so they abandon different changes when an
/// entry fails. They diverge if an abandoned change leaves anything in memory.
final class AbandonedBatchTest {

  private static final class Member {
    final LeaseTable leases = new LeaseTable(LeaseListener.NONE);
    final Store store = Store.open(new MemoryBackend(), StoreLimits.defaults(), leases);
    final AlarmMachine alarms = new AlarmMachine();
    final MemberTable members = new MemberTable();
    final AuthStore auth = AuthStore.fresh();
    final StateMachine machine =
        new StateMachine(
            leases, alarms, members, AuthMachine.restore(store, auth), WriterTable.of(store));

    /// The response, or the error.
    Object apply(Batch batch, Proposal proposal) {
      try {
        return machine.apply(batch, ProposalGate.read(ProposalGate.admit(proposal)));
      } catch (EtcdException refused) {
        return refused.error();
      } catch (InvalidProtocolBufferException unreadable) {
        throw new AssertionError(unreadable);
      }
    }

    /// The outcome, and the state in memory after it.
    List<Object> commit(Proposal proposal) {
      var batch = store.begin();
      var outcome = apply(batch, proposal);
      batch.commit(store.appliedIndex() + 1, 1);
      machine.committed();
      return List.of(
          outcome,
          List.copyOf(leases.all()),
          leases.memory(),
          alarms.raised(),
          auth.state().revision(),
          members.list(Membership.of(List.of(new MemberId(1), new MemberId(2)))));
    }
  }

  @Test
  void anAbandonedBatchLeavesNoChangeInMemory() {
    var alone = MemberChange.newBuilder().addMembers(ClusterMember.newBuilder().setId(3));
    var change = Proposal.newBuilder().setMemberChange(alone).build().toByteString();
    for (long seed = 0; seed < 10; seed++) {
      var proposals = new RandomProposals(new Random(seed));
      var steady = new Member();
      var abandoning = new Member();
      for (int i = 0; i < 200; i++) {
        var batch = abandoning.store.begin();
        abandoning.machine.applyMembership(batch, Entry.membership(1, 1, change));
        for (int j = 0; j < 4; j++) {
          abandoning.apply(batch, proposals.next());
        }
        batch.abandon();
        var next = proposals.next();
        assertThat(abandoning.commit(next)).as("seed %d", seed).isEqualTo(steady.commit(next));
      }
    }
  }
}
