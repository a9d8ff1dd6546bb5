package sampo.components;

import sampo.config.InitialCluster;
import sampo.config.InvalidSettings;
import sampo.datadir.StoreFiles;
import sampo.memory.IndexTooLarge;
import sampo.raft.Membership;
import sampo.state.apply.AlarmMachine;
import sampo.state.apply.AuthMachine;
import sampo.state.apply.MemberTable;
import sampo.state.apply.StateMachine;
import sampo.state.apply.WriterTable;
import sampo.state.auth.AuthStore;
import sampo.state.lease.LeaseListener;
import sampo.state.lease.LeaseTable;
import sampo.state.mvcc.IndexCheckpoint;
import sampo.state.mvcc.Store;
import sampo.storage.Backend;

/// The replicated state of a member: the store, and what its tables hold. Only the applier changes
/// it.
///
/// @param checkpoint the last saved index of the store
public record MemberState(
    StoreFiles files,
    IndexCheckpoint checkpoint,
    Store store,
    LeaseTable leases,
    AlarmMachine alarms,
    MemberTable members) {

  /// Opens the store and restores the rest from it.
  ///
  /// @throws InvalidSettings with the cause [IndexTooLarge], if the heap cannot hold the store
  static MemberState open(NodeConfig config, LeaseListener leaseListener) {
    var files = new StoreFiles(config.storeDir());
    var backend = files.open(config.file());
    try {
      return restore(config, leaseListener, files, backend);
    } catch (IndexTooLarge tooLarge) {
      backend.close();
      var rejected = new InvalidSettings(String.valueOf(tooLarge.getMessage()));
      rejected.initCause(tooLarge);
      throw rejected;
    } catch (RuntimeException | Error unreadable) {
      backend.close();
      throw unreadable;
    }
  }

  private static MemberState restore(
      NodeConfig config, LeaseListener leaseListener, StoreFiles files, Backend backend) {
    var checkpoint = config.indexCheckpoint();
    var leases = new LeaseTable(leaseListener);
    var store = Store.open(backend, config.store(), leases, checkpoint);
    leases.restore(store);
    return new MemberState(
        files,
        checkpoint,
        store,
        leases,
        AlarmMachine.of(store.rows(AlarmMachine.TABLE)),
        MemberTable.of(store.rows(MemberTable.TABLE)));
  }

  /// The members of the cluster according to the store, or else those of a new cluster.
  Membership membership(InitialCluster initial) {
    var named = members.membership();
    return named == null ? initial.membership() : Membership.of(named);
  }

  /// @param users the users and roles, which this restores from the store
  StateMachine machine(AuthStore users) {
    return new StateMachine(
        leases, alarms, members, AuthMachine.restore(store, users), WriterTable.of(store));
  }
}
