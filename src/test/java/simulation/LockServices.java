package simulation;

import java.time.Duration;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import sampo.memory.ClientMemory;
import sampo.service.Kv;
import sampo.service.Leases;
import sampo.service.Watches;
import sampo.service.locks.Elections;
import sampo.service.locks.LockQueue;
import sampo.service.locks.Locks;
import sampo.service.request.Caller;
import sampo.state.lease.LeaseListener;
import sampo.state.lease.LeaseTable;
import sampo.state.mvcc.EventHistory;
import sampo.state.mvcc.Store;
import sampo.state.watch.Hub;
import sampo.state.watch.WatchLimits;

/// The services for locks and elections of one process of a member. Leases never expire.
///
/// @param caller has a thread in virtual time, whose tasks end with the process
record LockServices(
    SimulatedMember member,
    Store store,
    Kv kv,
    Leases leases,
    Locks locks,
    Elections elections,
    Caller caller) {

  private static final long TASK_DELAY_NANOS = 100_000;

  /// Creates the services; null while the member is down.
  static @Nullable LockServices of(SimulatedCluster cluster, SimulatedMember member) {
    var context = member.context();
    var requests = member.requests();
    var store = member.store();
    var kv = member.kv();
    if (context == null || requests == null || store == null || kv == null) {
      return null;
    }
    Executor thread =
        task ->
            cluster
                .eventQueue()
                .after(
                    TASK_DELAY_NANOS,
                    () ->
                        member.whenAwake(() -> {
                          if (member.store() == store) {
                            task.run();
                          }
                        }));
    var limits = new WatchLimits(new EventHistory.Bounds(100, 1 << 16), 1 << 20, 2, 100);
    var watches =
        new Watches(
            context,
            requests,
            new Hub(store, limits, thread, ClientMemory.unlimited()),
            Duration.ofDays(1));
    // This ends only the timer for progress notifications, which would need a real thread.
    watches.close();
    var grantsOnly = new Leases.Context(new LeaseTable(LeaseListener.NONE), _ -> {}, () -> 0, 1);
    var leases = new Leases(context, requests, grantsOnly);
    var queue = new LockQueue.Context(context, kv, watches, leases);
    return new LockServices(
        member, store, kv, leases, new Locks(queue), new Elections(queue), Caller.inside(thread));
  }
}
