package sampo.startup;

/// The end of a history in a data directory or in a backup location. Each number is 0 if unknown.
///
/// @param timeline the id by which a restore chooses it
/// @param root the id that all members of the history share ([sampo.raft.Lineage#timeline]).
///   Unknown for a cluster that was bootstrapped before 0.4.0, whose members know different ones
/// @param term of the last entry
/// @param index of the last entry
/// @param fromMillis the time from which the history is known to have run, since the epoch
/// @param toMillis the time of its last backup file
public record DataState(
    long clusterId,
    long timeline,
    long root,
    long term,
    long index,
    long revision,
    long fromMillis,
    long toMillis) {

  /// Whether the indexes of the two states can be compared.
  boolean sharesHistory(DataState other) {
    return clusterId == other.clusterId && (root == other.root || root == 0 || other.root == 0);
  }

  /// Whether this committed state has an entry that a log of the same history lacks.
  boolean isAheadOf(DataState log) {
    return index > log.index || term > log.term || (index == 0 && revision > log.revision);
  }

  /// Whether this committed state may have writes that another one has neither kept nor replaced on
  /// purpose: it has run after that one began, or has forked from it.
  boolean conflictsWith(DataState chosen) {
    return sharesHistory(chosen)
        ? chosen.term != 0 && term > chosen.term && revision < chosen.revision
        : revision != 1 && toMillis > chosen.fromMillis;
  }
}
