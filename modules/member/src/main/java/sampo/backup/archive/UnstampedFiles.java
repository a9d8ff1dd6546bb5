package sampo.backup.archive;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sampo.backup.file.BackupFile;
import sampo.history.TimeMark;
import sampo.raft.Lineage;
import sampo.state.mvcc.Store;
import sampo.state.mvcc.StoreTail.Position;

/// The rules for files without a [Stamp], which releases up to 0.3 write. Such a member raises a
/// number, the *history*, or marks its last backup, when its store does not continue its files. A
/// *line* is what it has written between two such events.
///
/// - A member *adopts* the lines of its own store, by adding stamped labels. From then on they are
///   files of its timeline.
/// - A reader joins other lines only while their times and revisions agree.
///
/// With `H` for the history, Sampo 0.3 writes these files:
///
/// - Empty labels `TIME-H-REVISION-INDEX-MILLIS-KEYS.label`.
/// - Segments `H-REV1-REV2-INDEX1-INDEX2-EARLIEST-LATEST-UNTIL-CRC.changes` of format 1.
/// - `NAME.db.last`, for the last backup before a cluster was emptied.
///
/// The label that adopts a backup has its `H`, and 0 for its bytes. In all other stamped labels `H`
/// is 0.
public final class UnstampedFiles {

  /// The difference between clocks that is no contradiction, in milliseconds.
  private static final long SKEW_MILLIS = 2000;

  /// The store was at a revision at some time from `after` on, and no later one existed at
  /// `before`.
  private record Fact(long revision, long after, long before) {}

  private UnstampedFiles() {}

  /// Links each unstamped segment to the one that it continues. They may overlap.
  static List<Segment> linked(List<Segment> segments) {
    var order =
        Comparator.comparingInt(Segment::history)
            .thenComparingLong(segment -> segment.to().index())
            .thenComparingLong(segment -> segment.from().index())
            .thenComparingLong(Segment::until);
    var linked = new ArrayList<Segment>();
    for (Segment next : segments.stream().sorted(order).toList()) {
      boolean continues = !linked.isEmpty() && continues(linked.getLast(), next);
      linked.add(continues ? next.after(linked.getLast()) : next);
    }
    return linked;
  }

  private static boolean continues(Segment before, Segment next) {
    return next.history() > 0
        && next.history() == before.history()
        && next.from().index() <= before.to().index()
        && next.from().revision() <= before.to().revision()
        && next.to().revision() >= before.to().revision();
  }

  /// The lines that nobody has adopted, oldest first. A backup without history belongs to the line
  /// before it, unless that has ended with a mark.
  static List<MemberFiles> lines(MemberFiles files) {
    MemberFiles unstamped = files.without(files.in((_, _) -> true));
    var lines = new ArrayList<List<SavedBackup>>();
    int history = 0;
    boolean hasEnded = true;
    for (SavedBackup backup :
        unstamped.backups().stream().sorted(Comparator.comparing(SavedBackup::at)).toList()) {
      if (hasEnded || (backup.history() != 0 && history != 0 && backup.history() != history)) {
        // Twins write their lines in turns.
        var resumed =
            lines.stream().filter(l -> histories(l).contains(backup.history())).findFirst();
        resumed.ifPresent(lines::remove);
        lines.add(resumed.orElseGet(ArrayList::new));
        history = 0;
      }
      history = backup.history() == 0 ? history : backup.history();
      lines.getLast().add(backup);
      hasEnded = backup.isLast() && backup.history() == 0;
    }
    return lines.stream().map(line -> line(unstamped, line)).toList();
  }

  private static Set<Integer> histories(List<SavedBackup> line) {
    return line.stream().map(SavedBackup::history).filter(h -> h > 0).collect(Collectors.toSet());
  }

  private static MemberFiles line(MemberFiles files, List<SavedBackup> backups) {
    Set<Integer> histories = histories(backups);
    return files.with(
        backups::contains, _ -> false, segment -> histories.contains(segment.history()));
  }

  /// Whether a line can be of the same log as the files of other members: none has its name, but
  /// for a downgrade, and none is at a lower revision after the line was at a higher one, or the
  /// reverse.
  static boolean fits(MemberFiles line, List<MemberFiles> others) {
    return others.stream()
        .allMatch(other ->
            other.owner().clusterId() == line.owner().clusterId()
                && (!other.owner().equals(line.owner()) || followsDowngrade(line, other, others))
                && !isBehind(facts(line), facts(other))
                && !isBehind(facts(other), facts(line)));
  }

  /// Whether a line follows the stamped files of its member. If it has no revisions to compare,
  /// another member must show that the timeline has gone on.
  private static boolean followsDowngrade(
      MemberFiles line, MemberFiles before, List<MemberFiles> all) {
    long begin = line.backups().stream().mapToLong(SavedBackup::millis).min().orElse(0);
    return before.backups().stream().allMatch(each -> each.stamp().exists())
        && before.stamped().stream().allMatch(file -> file.millis() <= begin + SKEW_MILLIS)
        && (!facts(line).isEmpty()
            || all.stream()
                .flatMap(each -> each.stamped().stream())
                .anyMatch(file -> file.millis() > begin + SKEW_MILLIS));
  }

  private static List<Fact> facts(MemberFiles files) {
    return Stream.concat(
            files.backups().stream()
                .filter(backup -> backup.label() != null)
                .map(b -> new Fact(b.revision(), b.millis(), b.at().toEpochMilli())),
            files.segments().stream()
                .map(s ->
                    new Fact(
                        s.to().revision(), s.hasTimes() ? s.latest() : Long.MAX_VALUE, s.until())))
        .sorted(Comparator.comparingLong(Fact::revision))
        .toList();
  }

  /// Whether one log has lacked a revision well after the other had it. Both are sorted.
  private static boolean isBehind(List<Fact> one, List<Fact> other) {
    long lacked = 0;
    int next = 0;
    for (Fact reached : other) {
      for (; next < one.size() && one.get(next).revision < reached.revision; next++) {
        lacked = Math.max(lacked, one.get(next).before);
      }
      if (lacked - SKEW_MILLIS > reached.after) {
        return true;
      }
    }
    return false;
  }

  /// The unstamped segments whose times prove them to be the past of a store.
  static List<Segment> segmentsOf(Store store, MemberFiles files) {
    var histories =
        files.segments().stream()
            .filter(segment -> segment.history() > 0)
            .collect(Collectors.groupingBy(Segment::history));
    return histories.values().stream()
        .filter(history -> agrees(store, history).orElse(false))
        .flatMap(List::stream)
        .toList();
  }

  /// Whether the last write of segments is one of a store; empty if either has no time for it.
  private static Optional<Boolean> agrees(Store store, List<Segment> segments) {
    var last = segments.stream().filter(Segment::hasTimes).reduce((_, next) -> next);
    if (segments.stream().anyMatch(each -> each.to().revision() > store.view().revision())) {
      return Optional.of(false);
    }
    return last.flatMap(segment ->
        Optional.ofNullable(store.times().markOf(segment.to().revision()))
            .map(m -> m.firstMillis() <= segment.latest() && segment.latest() <= m.lastMillis()));
  }

  /// The labels with which a member adopts the unstamped backups of its store.
  ///
  /// @param store has all commits, and an epoch
  /// @param contents reads a backup that has no label; empty if the member cannot
  public static List<Label> adopt(
      MemberFiles files,
      Store store,
      Function<SavedBackup, Optional<BackupFile.Content>> contents) {
    var labels = new ArrayList<Label>();
    List<MemberFiles> lines = lines(files);
    for (MemberFiles line : lines) {
      Optional<Boolean> proof = agrees(store, line.segments());
      boolean isOpen = line.equals(lines.getLast());
      for (SavedBackup backup : proof.orElse(isOpen) ? line.backups() : List.<SavedBackup>of()) {
        stamped(backup, store.lineage(), contents)
            .filter(label -> proof.isPresent() || (!backup.isLast() && agrees(store, label)))
            .ifPresent(labels::add);
      }
    }
    return labels;
  }

  private static Optional<Label> stamped(
      SavedBackup backup,
      Lineage lineage,
      Function<SavedBackup, Optional<BackupFile.Content>> contents) {
    Label old = backup.label();
    if (old != null) {
      Stamp stamp = Stamp.of(lineage, old.stamp().keys(), 0, 0);
      return Optional.of(
          new Label(backup.at(), old.history(), old.position(), old.millis(), 0, stamp));
    }
    return contents
        .apply(backup)
        .map(content -> {
          Stamp stamp = Stamp.of(lineage, content.status().keys(), 0, 0);
          var position = new Position(0, content.revision());
          return new Label(backup.at(), 0, position, backup.millis(), 0, stamp);
        });
  }

  /// Whether a store can have been at the revision of a backup at its time.
  private static boolean agrees(Store store, Label label) {
    long revision = label.position().revision();
    TimeMark own = store.times().markOf(revision);
    TimeMark next = store.times().markOf(revision + 1);
    return revision <= store.view().revision()
        && label.millis() + SKEW_MILLIS >= store.lineage().bornMillis()
        && (own == null || own.firstMillis() <= label.millis() + SKEW_MILLIS)
        && (next == null || next.lastMillis() >= label.backup().toEpochMilli() - SKEW_MILLIS);
  }
}
