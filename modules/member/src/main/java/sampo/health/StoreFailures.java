package sampo.health;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import sampo.components.MemberComponents;
import sampo.components.MemberStatus;
import sampo.datadir.DataDirectory;
import sampo.etcd.etcdserverpb.AlarmRequest;
import sampo.etcd.etcdserverpb.AlarmRequest.AlarmAction;
import sampo.etcd.etcdserverpb.AlarmType;
import sampo.raft.proposal.wire.Proposal;
import sampo.service.request.RaftRequests;
import sampo.storage.BackendException;
import sampo.storage.IoFailure;

/// Ends a member whose store fails at a read or a write. It must not serve other data than its
/// peers, and they can do without it.
///
/// 1. The first failure is the reason that the member gives for its end.
/// 2. If the store is damaged, the member raises the CORRUPT alarm for itself. It forbids the other
///    members nothing, because they know which data are wrong.
/// 3. The member stops. If it starts again with another store, [sampo.service.CorruptionWatch] ends
///    the alarm.
public final class StoreFailures {

  /// How long the alarm may delay the end of the member.
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private final MemberComponents parts;
  private final DataDirectory folder;
  private final Runnable stop;
  private volatile @Nullable RaftRequests requests;

  private StoreFailures(MemberComponents parts, DataDirectory folder, Runnable stop) {
    this.parts = parts;
    this.folder = folder;
    this.stop = stop;
  }

  /// Waits for the first failure.
  ///
  /// @param stop stops the actors
  public static StoreFailures watch(MemberComponents parts, DataDirectory folder, Runnable stop) {
    var failures = new StoreFailures(parts, folder, stop);
    var _ = parts.state().files().failure().thenAccept(failures::end);
    return failures;
  }

  /// Sets the way to raise alarms, which exists once the member serves clients.
  public void raiseThrough(RaftRequests raftRequests) {
    requests = raftRequests;
  }

  /// Called on a thread that has used the store, so it must not wait.
  private void end(BackendException failure) {
    folder.noteFailedStore(failure);
    var reason = new MemberStatus.PartFailure(folder.explain(failure), failure);
    parts.status().explainBy(reason);
    var _ =
        parts
            .time()
            .orTimeout(raise(failure), TIMEOUT)
            .whenComplete((_, _) -> {
              parts.status().fail(reason);
              stop.run();
            });
  }

  private CompletableFuture<?> raise(BackendException failure) {
    var way = requests;
    if (way == null || failure.trouble() != IoFailure.DAMAGED) {
      return CompletableFuture.completedFuture(null);
    }
    var alarm =
        AlarmRequest.newBuilder()
            .setAction(AlarmAction.ACTIVATE)
            .setMemberID(parts.settings().memberId().value())
            .setAlarm(AlarmType.CORRUPT);
    return way.propose(Proposal.newBuilder().setDamagedMember(alarm), Function.identity());
  }
}
