package actors;

import java.util.List;
import org.jspecify.annotations.Nullable;
import sampo.raft.MemberId;

/// A copy of the Raft actor's state, which other threads of the member may read at any time.
///
/// @param leader the leader of the current term, which may be this member; null while none is known
/// @param leaderChanges the number of new leaders that this member has seen since it started
/// @param voters the members that vote
/// @param isMember whether the log names this member; false after its removal, and before a new
///   member has the entry that adds it
/// @param lacksSnapshot whether the store lacks entries that the log no longer has, so that the
///   member can serve no clients before it has a snapshot of another member's store
/// @param diskStalls whether a write takes longer than `sampo.journal.stall-after`. The Raft actor
///   reports that of the journal, and [#withStall] adds that of the store
public record RaftStatus(
    MemberId self,
    RoleName role,
    long term,
    @Nullable MemberId leader,
    long commitIndex,
    long lastApplied,
    long lastIndex,
    long leaderChanges,
    List<MemberId> voters,
    boolean isMember,
    boolean lacksSnapshot,
    boolean diskStalls) {

  /// This status with the applied index of the store, which the Raft actor learns later
  /// ([RaftOutbox]). It stays at or below the commit index.
  public RaftStatus withApplied(long index) {
    long applied = Math.min(index, commitIndex);
    return applied <= lastApplied ? this : with(applied, diskStalls);
  }

  /// This status with a disk that stalls.
  public RaftStatus withStall() {
    return with(lastApplied, true);
  }

  private RaftStatus with(long applied, boolean stalls) {
    return new RaftStatus(
        self,
        role,
        term,
        leader,
        commitIndex,
        applied,
        lastIndex,
        leaderChanges,
        voters,
        isMember,
        lacksSnapshot,
        stalls);
  }
}
