package sampo.state.apply;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import sampo.etcd.EtcdException;
import sampo.etcd.etcdserverpb.AlarmMember;
import sampo.etcd.etcdserverpb.AlarmRequest;
import sampo.fixture.Defaults;
import sampo.raft.Entry;
import sampo.raft.MemberId;
import sampo.raft.proposal.ProposalGate;
import sampo.raft.proposal.wire.Proposal;
import sampo.state.auth.AuthStore;
import sampo.state.lease.LeaseListener;
import sampo.state.lease.LeaseTable;
import sampo.state.mvcc.Batch;
import sampo.state.mvcc.Store;
import sampo.storage.MemoryBackend;

/// Members that apply the same random proposals have the same state in memory, whatever else
/// happens to one of them.
final class ReplicatedStateTest {

  private static final int SEEDS = 12;
  private static final int PROPOSALS = 150;

  private static final class Member {
    final MemoryBackend disk;
    final LeaseTable leases = new LeaseTable(LeaseListener.NONE);
    final AuthStore auth = AuthStore.fresh();
    final Store store;
    final AlarmMachine alarms;
    final MemberTable members;
    final StateMachine machine;

    Member(MemoryBackend disk) {
      this.disk = disk;
      store = Store.open(disk, Defaults.storeLimits(), leases);
      leases.restore(store);
      alarms = AlarmMachine.of(store.rows(AlarmMachine.TABLE));
      members = MemberTable.of(store.rows(MemberTable.TABLE));
      machine =
          new StateMachine(
              leases, alarms, members, AuthMachine.restore(store, auth), WriterTable.of(store));
    }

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
          alarms.foundByMembers(),
          auth.state().enabled(),
          auth.state().revision(),
          members.list(Defaults.membership(List.of(new MemberId(1), new MemberId(2)))));
    }
  }

  /// @param disturb what happens to one member before each proposal; returns that member
  private static void assertAgree(BiFunction<Member, RandomProposals, Member> disturb) {
    for (long seed = 0; seed < SEEDS; seed++) {
      var proposals = new RandomProposals(new Random(seed));
      var log = new ArrayList<>(seed % 2 == 0 ? RandomProposals.AUTH : List.of());
      Stream.generate(proposals::next).limit(PROPOSALS).forEach(log::add);
      var steady = new Member(new MemoryBackend());
      var other = new Member(new MemoryBackend());
      for (int i = 0; i < log.size(); i++) {
        var alarms = steady.alarms.raised();
        var proposal =
            i % 8 == 7 && !alarms.isEmpty() ? deactivation(alarms.getFirst()) : log.get(i);
        other = disturb.apply(other, proposals);
        assertThat(other.commit(proposal)).as("seed %d", seed).isEqualTo(steady.commit(proposal));
      }
    }
  }

  /// Members group entries into different batches, so they abandon different changes when an entry
  /// fails.
  @Test
  void anAbandonedBatchLeavesNoChangeInMemory() {
    var change = Proposal.newBuilder();
    change.getMemberChangeBuilder().addMembersBuilder().setId(3);
    var entry = Entry.membership(1, 1, change.build().toByteString());
    assertAgree((member, proposals) -> {
      var batch = member.store.begin();
      member.machine.applyMembership(batch, entry);
      Stream.generate(proposals::next).limit(4).forEach(one -> member.apply(batch, one));
      member.alarms.raised().forEach(alarm -> member.apply(batch, deactivation(alarm)));
      batch.abandon();
      return member;
    });
  }

  @Test
  void aRestartRestoresAllThatWasInMemory() {
    assertAgree((member, _) -> new Member(member.disk));
  }

  private static Proposal deactivation(AlarmMember alarm) {
    var request =
        AlarmRequest.newBuilder()
            .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
            .setAlarm(alarm.getAlarm())
            .setMemberID(alarm.getMemberID());
    return Proposal.newBuilder().setAlarm(request).build();
  }
}
