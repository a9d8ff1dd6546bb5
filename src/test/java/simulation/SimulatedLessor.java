package simulation;

import actors.Lessor;
import actors.LessorState;
import actors.Raft;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import sampo.raft.MemberId;
import sampo.raft.proposal.PendingReplies;
import sampo.service.Leases;
import sampo.service.request.MemberContext;
import sampo.service.request.RaftRequests;
import sampo.state.lease.LeaseListener;
import sampo.state.lease.LeaseTable;

/// The [Lessor] actor of one process of a member, on the member's own clock, with the lease service
/// in front of it.
final class SimulatedLessor {

  /// The parts of the process that the lessor needs.
  ///
  /// @param table must not change before [#start]
  /// @param raft sends messages to the Raft actor
  /// @param clock the member's own clock, in nanoseconds
  record Context(
      MemberContext member,
      RaftRequests raftRequests,
      LeaseTable table,
      PendingReplies replies,
      Consumer<Raft.Local> raft,
      LongSupplier clock) {}

  private final SimulatedCluster cluster;
  private final SimulatedActor<Lessor.Message> actor;
  private final Context context;
  private final MemberId id;
  private final Leases service;
  private boolean started;

  SimulatedLessor(SimulatedCluster cluster, SimulatedActor<Lessor.Message> actor, Context context) {
    this.cluster = cluster;
    this.actor = actor;
    this.context = context;
    this.id = new MemberId(context.member().memberId());
    this.service =
        new Leases(
            context.member(),
            context.raftRequests(),
            new Leases.Context(
                context.table(), actor::deliver, context.replies()::newPositiveId, 1));
  }

  SimulatedActor<Lessor.Message> actor() {
    return actor;
  }

  Leases service() {
    return service;
  }

  void start() {
    actor.onHandle(message -> cluster.handles(id, "lessor", message));
    actor.start(_ -> Lessor.create(this::state));
    context.table().onChange(ids -> actor.deliver(new Lessor.Changed(ids)));
  }

  /// Lessor restarts after a failure, without harm to its clients. The simulation reports the
  /// failure nevertheless.
  private LessorState state(Consumer<Lessor.Message> self) {
    if (started) {
      cluster.fail(new IllegalStateException("a lessor failed"));
    }
    started = true;
    return new LessorState(lessorContext(), Objects.requireNonNull(cluster.leases()), self);
  }

  private LessorState.Context lessorContext() {
    return new LessorState.Context(
        context.member().status(),
        context.table(),
        LeaseListener.NONE,
        cluster::send,
        context.raftRequests()::confirm,
        this::propose,
        context.clock(),
        context.replies()::newPositiveId);
  }

  private void propose(Raft.Local message) {
    cluster.proposesAsLeader(id, message);
    context.raft().accept(message);
  }
}
