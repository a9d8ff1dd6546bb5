package actors;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import sampo.raft.proposal.wire.LeaseCheckpoint;
import sampo.raft.proposal.wire.LeaseCheckpoints;
import sampo.raft.proposal.wire.LeaseExpiries;
import sampo.raft.proposal.wire.LeaseGrantId;
import sampo.raft.proposal.wire.Proposal;
import sampo.state.lease.Deadlines;

/// The proposals about leases that come from the leader itself. They have no id, because no client
/// waits for them.
final class LeaseProposals {

  /// The maximum number of leases in one proposal. An entry is applied in one piece, so that a
  /// large one would delay all others.
  private static final int CHUNK = 1000;

  private LeaseProposals() {}

  /// Proposals that delete expired leases and their keys.
  static List<ByteString> expiries(List<LeaseGrantId> leases) {
    List<ByteString> proposals = new ArrayList<>();
    for (int from = 0; from < leases.size(); from += CHUNK) {
      var chunk = leases.subList(from, Math.min(from + CHUNK, leases.size()));
      proposals.add(
          Proposal.newBuilder()
              .setLeaseExpiries(LeaseExpiries.newBuilder().addAllLeases(chunk))
              .build()
              .toByteString());
    }
    return proposals;
  }

  /// Proposals that record the remaining time of the leases whose checkpoint is due.
  ///
  /// @param max the maximum number of proposals
  static List<ByteString> checkpoints(Deadlines deadlines, int max) {
    List<ByteString> proposals = new ArrayList<>();
    while (proposals.size() < max) {
      List<LeaseCheckpoint> checkpoints = deadlines.checkpoints(CHUNK);
      if (checkpoints.isEmpty()) {
        break;
      }
      proposals.add(
          Proposal.newBuilder()
              .setLeaseCheckpoints(LeaseCheckpoints.newBuilder().addAllCheckpoints(checkpoints))
              .build()
              .toByteString());
    }
    return proposals;
  }
}
