package sampo.service.request;

import actors.RaftStatus;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import sampo.memory.ClientMemory;
import sampo.monitoring.insight.Insight;
import sampo.raft.impairment.Impairment;
import sampo.raft.impairment.WithdrawalStatus;
import sampo.state.mvcc.View;
import sampo.util.time.Time;

/// The member as its services see it.
///
/// @param clusterId etcd's id of the cluster
/// @param memberId etcd's id of this member
/// @param status the latest status of the Raft actor
/// @param views the latest committed state of the store
/// @param bulkReads runs reads that take too long for the event loop of a connection
/// @param limits the limits for client requests
/// @param permissions determines what clients are allowed to do
/// @param memory the memory of clients
/// @param insight observes the requests of clients
/// @param withdrawal whether the member sends its clients to other members
/// @param servesAsLearner whether it serves all requests while it is a learner
/// @param time the clocks and the scheduler of the member
public record MemberContext(
    long clusterId,
    long memberId,
    Supplier<RaftStatus> status,
    Supplier<View> views,
    BulkReads bulkReads,
    RequestLimits limits,
    Permissions permissions,
    ClientMemory memory,
    Insight insight,
    WithdrawalStatus withdrawal,
    boolean servesAsLearner,
    Time time) {

  /// Whether this member knows a leader.
  public boolean hasLeader() {
    return status.get().leader() != null;
  }

  /// Whether this member knows a leader, and has not withdrawn because only heartbeats arrive.
  public boolean reachesLeader() {
    Impairment cause = withdrawal.cause();
    boolean isStuck = cause == Impairment.NO_READ_INDEX || cause == Impairment.NO_ENTRIES;
    return hasLeader() && (!isStuck || withdrawal.appliesEntries());
  }

  /// Whether this member is the leader.
  public boolean isLeader() {
    var now = status.get();
    return now.self().equals(now.leader());
  }

  /// Whether this member was removed from the cluster, or does not know yet that it was added.
  public boolean isOutside() {
    var now = status.get();
    return !now.voters().isEmpty() && !now.isMember();
  }

  /// Whether this member is a learner. False as long as it does not know the voters.
  public boolean isLearner() {
    var now = status.get();
    return !now.voters().isEmpty() && !now.voters().contains(now.self());
  }

  /// Whether this member rejects most requests, because it is a learner or no member.
  public boolean rejectsAsLearner() {
    return isLearner() && (!servesAsLearner || isOutside());
  }

  /// The executor for a caller's requests of one task, which wait in the caller's share of the
  /// threads for bulk reads.
  public Executor bulkReadsOf(Caller caller) {
    return bulkReads.requests(caller.flow(permissions));
  }
}
