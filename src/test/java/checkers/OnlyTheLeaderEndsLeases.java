package checkers;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import sampo.raft.Entry;
import sampo.raft.MemberId;

/// The expiries and checkpoints that a leader proposes are applied as entries of the leader's own
/// term, or not at all. A deposed leader thus expires no lease (guarantee L3).
public final class OnlyTheLeaderEndsLeases implements Checker {

  private final Map<ByteString, Set<Long>> terms = new HashMap<>();

  @Override
  public void proposesAsLeader(MemberId member, long term, List<ByteString> proposals) {
    proposals.forEach(p -> terms.computeIfAbsent(p, _ -> new HashSet<>()).add(term));
  }

  @Override
  public void applies(MemberId member, List<Entry> entries) {
    for (var entry : entries) {
      if (isOfLeader(entry)
          && !terms.getOrDefault(asProposed(entry), Set.of()).contains(entry.term())) {
        throw Property.ONLY_THE_LEADER_ENDS_LEASES.violation(
            entry.id()
                + " was proposed in terms "
                + terms.getOrDefault(asProposed(entry), Set.of()));
      }
    }
  }

  /// The data without the tags that a leader adds.
  private static ByteString asProposed(Entry entry) {
    var none = UnknownFieldSet.getDefaultInstance();
    return LeaseHistory.proposal(entry).toBuilder().setUnknownFields(none).build().toByteString();
  }

  private static boolean isOfLeader(Entry entry) {
    if (entry.kind() != Entry.Kind.PROPOSAL) {
      return false;
    }
    var proposal = LeaseHistory.proposal(entry);
    return proposal.hasLeaseExpiries() || proposal.hasLeaseCheckpoints();
  }
}
