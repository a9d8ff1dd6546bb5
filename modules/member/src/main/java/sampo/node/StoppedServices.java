package sampo.node;

import actors.Lessor;
import java.util.concurrent.CompletableFuture;
import sampo.etcd.EtcdError;
import sampo.memory.ClientMemory;
import sampo.monitoring.insight.Insight;
import sampo.raft.impairment.WithdrawalStatus;
import sampo.raft.proposal.PendingReplies;
import sampo.raft.proposal.RequestIds;
import sampo.raft.proposal.TimeoutCause;
import sampo.service.Kv;
import sampo.service.Leases;
import sampo.service.request.BulkReads;
import sampo.service.request.MemberContext;
import sampo.service.request.Permissions;
import sampo.service.request.RaftRequests;
import sampo.state.lease.LeaseListener;
import sampo.state.lease.LeaseTable;

/// The services of a member during a restart, whose calls all fail with STOPPED. The services that
/// have ended would keep their index in the heap beside the next one.
public record StoppedServices(Kv kv, Leases leases) {

  /// The result has no reference to `core`.
  public static StoppedServices like(Core core) {
    var status = core.status().status();
    var limits = core.parts().config().limits();
    var time = core.parts().time();
    var member =
        new MemberContext(
            0,
            status.self().value(),
            () -> status,
            () -> {
              throw EtcdError.STOPPED.exception();
            },
            new BulkReads(Runnable::run, 1, time),
            limits,
            Permissions.open(),
            ClientMemory.unlimited(),
            Insight.off(),
            new WithdrawalStatus(),
            false,
            time);
    var replies =
        new PendingReplies(
            new RequestIds(0, 0),
            limits.maxPending(),
            limits.requestTimeout(),
            TimeoutCause.UNKNOWN,
            time::nanoTime);
    var requests = new RaftRequests(member, replies, _ -> {});
    requests.stop();
    var leases =
        new Leases.Context(new LeaseTable(LeaseListener.NONE), StoppedServices::reject, () -> 1, 1);
    return new StoppedServices(
        new Kv(member, requests, () -> CompletableFuture.completedFuture(null)),
        new Leases(member, requests, leases));
  }

  private static void reject(Lessor.Local message) {
    if (message instanceof Lessor.Ask(var _, var answer)) {
      answer.completeExceptionally(EtcdError.STOPPED.exception());
    }
  }
}
