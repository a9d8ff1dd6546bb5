package sampo.raft;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// The linearizable reads that wait until the leader has confirmed its leadership (thesis §6.4).
///
/// 1. Reads arrive and wait for the next round.
/// 2. A round begins, unless one is in progress. The read index of all waiting reads is the commit
///    index at this moment. The leader sends heartbeats with the number of the round.
/// 3. Once a quorum has answered with this number, the reads may be served. An answer to a
///    heartbeat of an earlier round does not count, because another leader may have been elected
///    since.
///
/// @param <T> a read
public final class ReadRounds<T> {

  /// The reads that may be served.
  ///
  /// @param index the read index: the reads are served once the log is applied up to here
  public record Confirmed<T>(long index, List<T> reads) {}

  private List<T> waiting = new ArrayList<>();

  /// The reads of the round in progress; empty if there is none.
  private List<T> inRound = List.of();

  private final Set<MemberId> confirmedBy = new HashSet<>();
  private long readIndex;
  private long round;

  public void add(T read) {
    waiting.add(read);
  }

  /// The number of the latest round, which heartbeats carry.
  public long round() {
    return round;
  }

  /// Whether reads wait and no round is in progress.
  public boolean canBegin() {
    return inRound.isEmpty() && !waiting.isEmpty();
  }

  /// Whether no read waits, also not for a round in progress.
  public boolean isEmpty() {
    return inRound.isEmpty() && waiting.isEmpty();
  }

  /// Begins a round for all waiting reads. The caller must then send heartbeats with the new
  /// [#round].
  ///
  /// @param commitIndex the leader's commit index; an entry of its own term must be committed
  public void begin(long commitIndex) {
    round++;
    inRound = waiting;
    waiting = new ArrayList<>();
    readIndex = commitIndex;
    confirmedBy.clear();
  }

  /// Records that `by` still followed this leader when it received a heartbeat of `confirmedRound`.
  /// The leader confirms its own rounds too.
  ///
  /// @param membership the current members, of which a quorum is needed
  /// @return the reads of the round if a quorum has now confirmed it; otherwise no reads
  public Confirmed<T> confirm(MemberId by, long confirmedRound, Membership membership) {
    if (inRound.isEmpty() || confirmedRound != round) {
      return new Confirmed<>(readIndex, List.of());
    }
    confirmedBy.add(by);
    if (!membership.hasQuorumIn(confirmedBy)) {
      return new Confirmed<>(readIndex, List.of());
    }
    var confirmed = new Confirmed<>(readIndex, inRound);
    inRound = List.of();
    return confirmed;
  }

  /// Whether a member has answered the latest round.
  public boolean isConfirmedBy(MemberId member) {
    return confirmedBy.contains(member);
  }

  /// Removes and returns all reads that are not confirmed, because this member stops being the
  /// leader.
  public List<T> abandon() {
    var all = new ArrayList<>(inRound);
    all.addAll(waiting);
    inRound = List.of();
    waiting = new ArrayList<>();
    return all;
  }
}
