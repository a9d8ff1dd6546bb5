package sampo.raft.impairment;

import java.util.Set;
import org.jspecify.annotations.Nullable;
import sampo.raft.MemberId;

/// The facts by which members compare their health.
///
/// @param leader null if the member knows none
/// @param diskStalls whether a write has waited longer than `sampo.journal.stall-after`
/// @param isWithdrawn also true if its [ReadProbe] is stuck, so that no peer relies on it
/// @param writeMicros the time that most of its latest writes to the log have at least taken; 0 if
///   it is unknown
/// @param priority its `--leader-priority`
/// @param offersToLead see [Candidacy]; false if its release does not report that
/// @param heard the other members whose messages arrive, less [LostForwards]; null if its release
///   does not report them
public record Vitals(
    @Nullable MemberId leader,
    long commitIndex,
    long appliedIndex,
    boolean diskStalls,
    boolean isWithdrawn,
    long writeMicros,
    int priority,
    boolean offersToLead,
    @Nullable Set<MemberId> heard) {

  /// The priority of a member without the flag, and of releases that do not have it.
  public static final int DEFAULT_PRIORITY = 1;

  /// The vitals of a peer.
  ///
  /// @param askedNanos when they were requested; they are at least that new
  public record Report(Vitals vitals, long askedNanos) {}

  /// Whether the member serves its clients.
  boolean serves() {
    return leader != null && !diskStalls && !isWithdrawn;
  }

  /// Whether the member reports its link with another one as cut.
  boolean misses(MemberId other) {
    return heard != null && !heard.contains(other);
  }

  /// Whether the member can report neither [#heard] nor [#offersToLead].
  boolean isOfOlderRelease() {
    return heard == null;
  }
}
