package sampo.backup.archive;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sampo.backup.archive.MemberFiles.Stamped;
import sampo.raft.Lineage;
import sampo.raft.Lineage.Epoch;

/// Decides whether old backup files belong to the Raft log of a store, by their names alone.
///
/// The name of a file has its epoch, and the hash of the file before it. A file belongs to the log
/// if the [Lineage] of the store has that epoch. But a lineage keeps only the newest epochs, so two
/// rules decide for older files:
///
/// 1. If a file belongs to the log, so does its predecessor.
/// 2. A file of the same timeline is presumed to belong to it, if its index, revision and time are
///    before the oldest kept epoch, and no [ForkMark] covers it. This rule is dropped for all files
///    if they contradict each other, or lead to a marked fork.
///
/// For example, the lineage has the epochs 7 to 9, and the directory has these files:
///
/// ```
/// A (epoch 2)      B (epoch 5) <- C (epoch 6) <- D (epoch 8)
/// ```
///
/// D belongs to the log by its epoch, and C and B by rule 1. The file between A and B was deleted,
/// so only rule 2 can add A.
final class AgedFiles {

  /// The difference between clocks that is no contradiction.
  private static final long SKEW_MILLIS = 2000;

  private AgedFiles() {}

  /// The lineage, with an epoch of term 0 for each that these files name. It is not for storing.
  ///
  /// @param timelines the ids by which members know the timeline; none to apply only rule 1
  static Lineage extend(Lineage lineage, List<MemberFiles> members, Set<Long> timelines) {
    if (!lineage.hasDroppedEpochs()) {
      return lineage;
    }
    var known =
        lineage.epochs().stream().collect(Collectors.toMap(Epoch::id, Epoch::lastIndex, Math::max));
    var files = members.stream().flatMap(each -> each.saved().stamped().stream()).toList();
    var marks = members.stream().flatMap(each -> each.forkMarks().stream()).toList();
    Predicate<Stamped> isKnown =
        file -> file.index() <= known.getOrDefault(file.stamp().epoch(), -1L);
    Predicate<Stamped> isMarked = file -> marks.stream().anyMatch(mark -> mark.covers(file));
    Predicate<Stamped> isAged =
        file ->
            timelines.contains(file.stamp().timeline())
                && isBefore(file, lineage.epochs().getFirst());
    List<Stamped> linked = withPredecessors(files, isKnown);
    List<Stamped> presumed = withPredecessors(files, isKnown.or(isAged.and(isMarked.negate())));
    // A fork can have gone on since it was marked.
    boolean leadsToFork =
        presumed.stream().filter(isMarked).count() > linked.stream().filter(isMarked).count();
    return withEpochsOf(
        leadsToFork || !areOfOneLog(presumed) ? linked : presumed, lineage, known.keySet());
  }

  private static Lineage withEpochsOf(List<Stamped> files, Lineage lineage, Set<Long> known) {
    var epochs = new LinkedHashMap<Long, Epoch>();
    for (Stamped file : files) {
      long id = file.stamp().epoch();
      if (!known.contains(id)) {
        epochs.merge(
            id,
            new Epoch(id, 0, file.index(), file.revision(), file.millis()),
            (first, _) -> new Epoch(id, 0, file.index(), first.revision(), first.millis()));
      }
    }
    var all = Stream.concat(epochs.values().stream(), lineage.epochs().stream()).toList();
    return new Lineage(
        lineage.timeline(), lineage.bornMillis(), lineage.origins(), all, lineage.recorded());
  }

  private static boolean isBefore(Stamped file, Epoch epoch) {
    return file.index() < epoch.lastIndex()
        && file.revision() <= epoch.revision()
        && (epoch.millis() == 0 || file.millis() <= epoch.millis() + SKEW_MILLIS);
  }

  /// In the order of their indexes.
  private static List<Stamped> withPredecessors(List<Stamped> files, Predicate<Stamped> wanted) {
    var byHash = files.stream().collect(Collectors.groupingBy(Stamped::hash));
    var found = new LinkedHashSet<Stamped>();
    for (var next = new ArrayDeque<>(files.stream().filter(wanted).toList()); !next.isEmpty(); ) {
      Stamped file = next.remove();
      if (found.add(file)) {
        next.addAll(byHash.getOrDefault(file.stamp().previous(), List.of()));
      }
    }
    return found.stream()
        .sorted(Comparator.comparingLong(Stamped::index).thenComparingLong(Stamped::revision))
        .toList();
  }

  /// In one log, a backup has one successor, an index has one revision, and revisions rise.
  private static boolean areOfOneLog(List<Stamped> files) {
    var succeeded = new HashSet<Long>();
    Stamped before = null;
    for (Stamped file : files) {
      long previous = file.stamp().previous();
      if (file.isLabel() && previous != 0 && !succeeded.add(previous)) {
        return false;
      }
      // An adopted backup can have the index 0.
      if (before != null
          && before.index() > 0
          && (file.index() == before.index()
              ? file.revision() != before.revision()
              : file.revision() < before.revision())) {
        return false;
      }
      before = file;
    }
    return true;
  }
}
