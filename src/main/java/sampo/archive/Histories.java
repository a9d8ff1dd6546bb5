package sampo.archive;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import sampo.destination.Destination;

/// Groups the files of all members by the forks of their cluster's history. Each member numbers its
/// histories alone, and may have missed a fork, so the groups are made by time.
final class Histories {

  /// The files of one member between two of its forks.
  ///
  /// @param backups the newest first
  private record Line(List<Chain> chains, List<SavedBackup> backups) {

    long firstMillis() {
      return backups.stream().mapToLong(SavedBackup::millis).min().orElse(lastMillis());
    }

    long lastMillis() {
      long ofChains = chains.stream().mapToLong(Chain::lastMillis).max().orElse(0);
      return backups.stream().mapToLong(SavedBackup::millis).reduce(ofChains, Math::max);
    }
  }

  private Histories() {}

  /// The groups that have backups, the newest first.
  static List<Search> of(Destination destination, Path scratch, List<MemberFiles> members) {
    var lines = new ArrayList<Line>();
    var forks = new TreeSet<Long>();
    for (MemberFiles member : members) {
      List<Line> own = lines(member);
      lines.addAll(own);
      for (int i = 1; i < own.size(); i++) {
        // Other members see the same fork at about the same time.
        long after = own.get(i - 1).lastMillis();
        if (forks.subSet(after, false, Math.max(after, own.get(i).lastMillis()), true).isEmpty()) {
          forks.add(Math.max(after + 1, own.get(i).firstMillis()));
        }
      }
    }
    var groups = new ArrayList<Search>();
    for (int group = forks.size(); group >= 0; group--) {
      int wanted = group;
      var own = lines.stream().filter(l -> forks.headSet(l.lastMillis(), true).size() == wanted);
      List<Line> found = own.toList();
      var backups =
          found.stream()
              .flatMap(line -> line.backups.stream())
              .sorted(Comparator.comparing(SavedBackup::at).reversed())
              .toList();
      var chains = found.stream().flatMap(line -> line.chains.stream()).toList();
      if (!backups.isEmpty()) {
        groups.add(new Search(destination, scratch, chains, backups));
      }
    }
    return groups;
  }

  /// The lines of a member, oldest first. A backup without history belongs to the line before it,
  /// unless the member has noted a fork there.
  private static List<Line> lines(MemberFiles member) {
    List<Chain> chains = member.chains();
    var lines = new ArrayList<Line>();
    int history = 0;
    boolean hasEnded = true;
    for (SavedBackup backup : member.backups().reversed()) {
      boolean isOther = backup.history() != 0 && history != 0 && backup.history() != history;
      if (hasEnded || isOther) {
        lines.add(new Line(new ArrayList<>(), new ArrayList<>()));
        history = 0;
      }
      if (backup.history() != 0 && history == 0) {
        history = backup.history();
        chains.stream()
            .filter(chain -> chain.history() == backup.history())
            .forEach(lines.getLast().chains::add);
      }
      lines.getLast().backups.addFirst(backup);
      hasEnded = backup.isLast() && backup.history() == 0;
    }
    return lines;
  }
}
