package sampo.raft;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The leader's view of the logs of all members: the [Progress] of each peer, and the highest index
/// that a quorum has stored.
public final class Replication {

  private final MemberId self;
  private Membership membership;
  private final Map<MemberId, Progress> progress = new TreeMap<>();

  /// @param lastIndex the last index of the leader's log when it was elected
  public Replication(MemberId self, Membership membership, long lastIndex) {
    this.self = self;
    this.membership = membership;
    for (MemberId peer : membership.peersOf(self)) {
      progress.put(peer, Progress.initial(lastIndex));
    }
  }

  /// Replicates to other members from now on. A peer that is no longer a member stays until
  /// [#release], so that it learns of its removal, but it does not count.
  ///
  /// @param lastIndex the last index of the leader's log before the entry that names these members,
  ///   so that this entry is the first one that a new peer is sent
  public void follow(Membership next, long lastIndex) {
    membership = next;
    for (MemberId peer : next.peersOf(self)) {
      progress.computeIfAbsent(peer, _ -> Progress.initial(lastIndex));
    }
  }

  /// Ends the replication to a peer that is no longer a member.
  public void release(MemberId removed) {
    if (!membership.contains(removed)) {
      progress.remove(removed);
    }
  }

  /// The peers to which the log is replicated: all other members, and removed ones.
  public List<MemberId> peers() {
    return List.copyOf(progress.keySet());
  }

  /// @throws IllegalArgumentException if `peer` is not a peer of this member
  public Progress of(MemberId peer) {
    Progress found = progress.get(peer);
    if (found == null) {
      throw new IllegalArgumentException(peer + " is no member of this cluster");
    }
    return found;
  }

  public boolean hasPeer(MemberId peer) {
    return progress.containsKey(peer);
  }

  public void update(MemberId peer, UnaryOperator<Progress> change) {
    progress.put(peer, change.apply(of(peer)));
  }

  /// The highest index up to which a quorum has the log on disk (paper §5.3).
  ///
  /// @param ownIndex the last durable index of the leader itself
  public long quorumIndex(long ownIndex) {
    long[] indexes = new long[membership.voters().size()];
    int count = 0;
    for (MemberId voter : membership.voters()) {
      indexes[count++] = voter.equals(self) ? ownIndex : of(voter).matchIndex();
    }
    return membership.quorum().reachedIndex(indexes);
  }

  /// The other voter with the highest match index, which is the best target of a leadership
  /// transfer; null if there is no such voter.
  ///
  /// @param responds whether a voter may be chosen
  public @Nullable MemberId furthest(Predicate<MemberId> responds) {
    return membership.voters().stream()
        .filter(voter -> !voter.equals(self) && responds.test(voter))
        .max(Comparator.comparingLong(voter -> of(voter).matchIndex()))
        .orElse(null);
  }
}
