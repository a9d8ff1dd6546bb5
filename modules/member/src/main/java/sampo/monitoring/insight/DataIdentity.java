package sampo.monitoring.insight;

import java.util.Collections;
import java.util.List;
import sampo.raft.Lineage;

/// The excerpt of a member's [Lineage] by which `sampo doctor` tells histories apart. Ids are in
/// hexadecimal.
///
/// @param timeline empty if the member has not seen its beginning: members that were upgraded at
///   different times have different ids for one history
/// @param origins the timelines that it descends from
/// @param epochs the newest ones, oldest first
/// @param diverged the members that this one rejects, because they have another history
public record DataIdentity(
    long revision,
    String timeline,
    List<String> origins,
    List<String> epochs,
    List<String> diverged) {

  private static final int EPOCHS = 64;

  public static DataIdentity of(Lineage lineage, long revision, List<String> diverged) {
    return new DataIdentity(
        revision,
        lineage.bornMillis() > 0 ? hex(lineage.timeline()) : "",
        lineage.origins().stream().map(each -> hex(each.timeline())).toList(),
        lineage.epochs().stream()
            .skip(Math.max(0, lineage.epochs().size() - EPOCHS))
            .map(each -> hex(each.id()))
            .toList(),
        diverged);
  }

  private static String hex(long id) {
    return "%016x".formatted(id);
  }

  /// Whether both know their timelines, and these differ.
  boolean hasOtherTimeline(DataIdentity other) {
    return !timeline.isEmpty() && !other.timeline.isEmpty() && !timeline.equals(other.timeline);
  }

  /// Whether both have gone on after the last epoch that they share.
  boolean hasForkedFrom(DataIdentity other) {
    return !Collections.disjoint(epochs, other.epochs)
        && !epochs.contains(other.epochs.getLast())
        && !other.epochs.contains(epochs.getLast());
  }
}
