package checkers;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import sampo.raft.Entry;
import sampo.raft.MemberId;
import sampo.raft.proposal.wire.LeaseGrantId;

/// When a renewal is acknowledged, the log has no checkpoint with which the next leader would end
/// the lease before the promised time.
///
/// [LeaseNotEndedEarly] notices such a checkpoint only if the leader changes before the next one,
/// and no client renews the lease after that. This checker does not wait for that coincidence.
public final class RenewalsSurviveTheLeader implements Checker {

  private static final long NANOS = 1_000_000_000;

  private final LeaseHistory leases;
  private final double fastest;

  /// The seconds that the last checkpoint of each lease has left it; 0 after a reset.
  private final Map<LeaseGrantId, Long> checkpoints = new HashMap<>();

  private long lastIndex;

  /// @param fastest the true time in which the fastest clock of a member advances by a second, in
  ///   seconds
  public RenewalsSurviveTheLeader(LeaseHistory leases, double fastest) {
    this.leases = leases;
    this.fastest = fastest;
  }

  @Override
  public void applies(MemberId member, List<Entry> entries) {
    for (var entry : entries) {
      if (entry.index() == lastIndex + 1) {
        lastIndex++;
        if (entry.kind() == Entry.Kind.PROPOSAL) {
          LeaseHistory.proposal(entry)
              .getLeaseCheckpoints()
              .getCheckpointsList()
              .forEach(one -> checkpoints.put(one.getLease(), one.getRemainingTtl()));
        }
      }
    }
  }

  /// Checks the response to a renewal at the moment of its arrival.
  ///
  /// @param seconds the promised time to live
  /// @param sent when the request was sent, in nanoseconds
  /// @param received when the response arrived
  public void renewed(long id, long seconds, long sent, long received) {
    for (var lease : leases.of(id)) {
      var grant = LeaseGrantId.newBuilder().setId(id).setGrant(lease.grant()).build();
      long left = checkpoints.getOrDefault(grant, 0L);
      if (lease.began() <= sent
          && leases.end(lease) == null
          && left > 0
          && received - sent < (seconds - left) * NANOS * fastest) {
        throw Property.RENEWALS_SURVIVE_THE_LEADER.violation(
            "%s is renewed for %d s, but its checkpoint leaves it %d s"
                .formatted(lease, seconds, left));
      }
    }
  }
}
