package sampo.state.apply;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.EnumSet;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import sampo.etcd.EtcdException;
import sampo.fixture.Defaults;
import sampo.raft.proposal.ProposalGate;
import sampo.raft.proposal.wire.Proposal;
import sampo.state.auth.AuthStore;
import sampo.state.lease.LeaseListener;
import sampo.state.lease.LeaseTable;
import sampo.state.mvcc.Store;
import sampo.storage.MemoryBackend;

/// Every proposal that passes the gate can be applied: it takes effect, or is refused with an error
/// of etcd.
///
/// This class finds a combination of fields that the gate admits and the applier does not expect.
@Tag("slow")
final class ArbitraryProposalsTest {

  private static final int STATES = 600;
  private static final int PROPOSALS = 300;

  private final Set<Proposal.RequestCase> applied =
      EnumSet.of(Proposal.RequestCase.REQUEST_NOT_SET);

  /// The replicated state of a new cluster.
  private static final class State {
    private final LeaseTable leases = new LeaseTable(LeaseListener.NONE);
    private final Store store = Store.open(new MemoryBackend(), Defaults.storeLimits(), leases);
    private final StateMachine machine =
        new StateMachine(
            leases,
            new AlarmMachine(),
            new MemberTable(),
            AuthMachine.restore(store, AuthStore.fresh()),
            WriterTable.of(store));

    void apply(Proposal proposal) {
      var batch = store.begin();
      batch.respond(proposal.getId() % 2 == 0);
      try {
        var _ = machine.apply(batch, proposal);
      } finally {
        batch.commit(store.appliedIndex() + 1, 1);
        machine.committed();
      }
    }
  }

  @Test
  void everyProposalThatPassesTheGateCanBeApplied() throws InvalidProtocolBufferException {
    for (long seed = 0; seed < STATES; seed++) {
      var state = new State();
      if (seed % 2 == 0) {
        RandomProposals.AUTH.forEach(state::apply);
      }
      var proposals = new RandomProposals(new Random(seed));
      for (int i = 0; i < PROPOSALS; i++) {
        tryToApply(proposals.next(), state);
      }
    }
    assertThat(applied).containsExactlyInAnyOrder(Proposal.RequestCase.values());
  }

  private void tryToApply(Proposal proposal, State state) throws InvalidProtocolBufferException {
    try {
      state.apply(ProposalGate.read(ProposalGate.admit(proposal)));
      applied.add(proposal.getRequestCase());
    } catch (EtcdException refused) {
      // It has no effect.
    } catch (RuntimeException | Error bug) {
      throw new AssertionError("could not be applied: " + proposal, bug);
    }
  }
}
