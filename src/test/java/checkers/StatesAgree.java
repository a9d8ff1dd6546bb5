package checkers;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import sampo.raft.MemberId;
import sampo.state.mvcc.KeyHash;

/// Members that have applied the same entries have the same state (guarantee C1). etcd compares the
/// results of HashKV for the same purpose.
public final class StatesAgree {

  /// The compared parts of a state.
  ///
  /// @param digest a checksum of all key-value pairs
  public record State(long revision, long compactRevision, int digest) {}

  private final Map<Long, State> states = new HashMap<>();
  private final Map<Long, KeyHash> compactions = new HashMap<>();
  private final Map<MemberId, Long> compacted = new HashMap<>();

  /// A member has applied everything up to an index.
  public void applied(MemberId member, long index, State state) {
    var other = states.putIfAbsent(index, state);
    if (other != null && !other.equals(state)) {
      throw Property.STATES_AGREE.violation(
          member + " has " + state + " at " + index + ", others " + other);
    }
  }

  /// A member has compacted its store to a revision.
  ///
  /// @param hash computes the hash of the remaining pairs up to the revision, as the leader does
  ///   for its comparison with followers
  public void compacted(MemberId member, long revision, Supplier<KeyHash> hash) {
    Long before = compacted.put(member, revision);
    if (revision < 1 || (before != null && before == revision)) {
      return;
    }
    KeyHash left = hash.get();
    KeyHash other = compactions.putIfAbsent(left.compactRevision(), left);
    if (other != null && !other.equals(left)) {
      throw Property.STATES_AGREE.violation(
          member + " has " + left + " after a compaction, others " + other);
    }
  }
}
