package sampo.backup.archive;

import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import sampo.raft.Lineage;

/// Chooses the files that a member deletes: only those of its store's own past, and none that a
/// fork shares. A backup stays if any rule keeps it:
///
/// 1. It is among the newest by count, or needed to restore a time within the retention period.
///    Segments stay from the oldest of these on.
/// 2. It is the last one of one of the newest days or weeks (UTC) that have backups.
/// 3. It is the last one that has keys, or its successor, with the segments between the two.
/// 4. It has a [SavedBackup#LAST] file.
///
/// The newest backup is the one with the highest revision, whatever the clock has shown.
public final class BackupRetention {

  private final MemberFiles all;
  private final MemberFiles own;

  /// The index up to which a fork has the same log; -1 without one.
  private final long shared;

  /// The backups that are not truncated, the newest first.
  private final List<SavedBackup> backups = new ArrayList<>();

  /// The time of each backup, lowered to that of its successor if the clock was ahead.
  private final Map<SavedBackup, Long> millis = new HashMap<>();

  private final Set<SavedBackup> kept = new HashSet<>();

  /// The backups whose segments stay, up to the next backup.
  private final Set<SavedBackup> replayable = new HashSet<>();

  /// @param all a listing
  /// @param lineage that of the member's store, read after the listing
  public BackupRetention(MemberFiles all, Lineage lineage) {
    this.all = all;
    Lineage whole = all.extend(lineage);
    this.own = all.within(whole);
    this.shared = shared(whole);
  }

  /// A fork shows where it has left this log: by a file beyond the end of one of its epochs, or by
  /// one that names a file of this log as its predecessor.
  private long shared(Lineage lineage) {
    var indexOf = new HashMap<Long, Long>();
    own.labels().forEach(label -> indexOf.put(label.hash(), label.position().index()));
    own.segments().forEach(segment -> indexOf.put(segment.hash(), segment.to().index()));
    long last = -1;
    // The label of a failed backup can be of an epoch that nothing else names any more.
    MemberFiles listed = lineage.hasDroppedEpochs() ? all.saved() : all;
    for (var foreign : listed.without(own).stamped()) {
      int epoch = lineage.indexOf(foreign.stamp().epoch());
      last = Math.max(last, epoch < 0 ? -1 : lineage.epochs().get(epoch).lastIndex());
      last = Math.max(last, indexOf.getOrDefault(foreign.stamp().previous(), -1L));
    }
    return last;
  }

  /// Whether a fork has the same backup, which its member may delete.
  public boolean isShared(SavedBackup backup) {
    return backup.index() <= shared;
  }

  /// A file to delete.
  ///
  /// @param labels those of a backup, which must stay unless it is deleted
  public record Deletion(String name, List<String> labels) {}

  private Deletion deletion(Segment segment) {
    return new Deletion(own.owner().directory() + segment.name(), List.of());
  }

  /// The segments that are parts of a merged one.
  public List<Deletion> merged() {
    List<Segment> linked = own.chains().stream().flatMap(c -> c.segments().stream()).toList();
    List<Segment> merged =
        linked.stream().filter(each -> each.isMerged() && own.bytes(each.name()) > 0).toList();
    var needed = new HashSet<>(linked);
    return own.segments().stream()
        .filter(each -> !needed.contains(each) && each.to().index() > shared)
        .filter(each -> merged.stream().anyMatch(whole -> whole.hasPart(each)))
        .map(this::deletion)
        .toList();
  }

  /// The expired files, in an order that leaves what is restorable consistent.
  public List<Deletion> expired(Keep keep, Instant now) {
    own.backups().stream().filter(b -> b.isWhole() || b.isAdopted()).forEach(backups::addFirst);
    long later = Long.MAX_VALUE;
    for (SavedBackup backup : backups) {
      later = Math.min(later, backup.millis());
      millis.put(backup, later);
    }
    keepNewest(keep, now);
    keepLastOf(keep.daily(), day -> day);
    keepLastOf(keep.weekly(), day -> day.with(DayOfWeek.MONDAY));
    keepLastWithKeys();
    return backups.isEmpty() ? List.of() : expired();
  }

  private void keepNewest(Keep keep, Instant now) {
    backups.stream().limit(keep.newest()).forEach(replayable::add);
    for (SavedBackup backup : keep.period().isPositive() ? backups : List.<SavedBackup>of()) {
      replayable.add(backup);
      if (millis.getOrDefault(backup, 0L) <= now.toEpochMilli() - keep.period().toMillis()) {
        break;
      }
    }
  }

  private void keepLastOf(int periods, UnaryOperator<LocalDate> period) {
    var seen = new HashSet<LocalDate>();
    for (SavedBackup backup : backups) {
      var time = Instant.ofEpochMilli(millis.getOrDefault(backup, 0L));
      LocalDate day = LocalDate.ofInstant(time, ZoneOffset.UTC);
      if (seen.size() < periods && seen.add(period.apply(day))) {
        kept.add(backup);
      }
    }
  }

  private void keepLastWithKeys() {
    for (int i = 0; i < backups.size(); i++) {
      if (backups.get(i).stamp().keys() > 0) {
        replayable.add(backups.get(i));
        if (i > 0 && !own.segments().isEmpty()) {
          kept.add(backups.get(i - 1));
        }
        return;
      }
    }
  }

  private List<Deletion> expired() {
    var files = new ArrayList<Deletion>();
    List<Span> needed = needed();
    long end = own.segments().stream().mapToLong(each -> each.to().index()).max().orElse(0);
    // The member continues from the last segment.
    own.segments().stream()
        .filter(each -> shared < each.to().index() && each.to().index() < end)
        .filter(each -> needed.stream().noneMatch(span -> span.overlaps(each)))
        .sorted(Comparator.comparingLong(each -> each.to().index()))
        .forEach(each -> files.add(deletion(each)));
    for (SavedBackup backup : own.backups()) {
      boolean stays = backup.isLast() || kept.contains(backup) || replayable.contains(backup);
      if (!stays && backup.index() > shared) {
        var labels = all.labels().stream().filter(label -> label.backup().equals(backup.at()));
        files.add(new Deletion(backup.name(), labels.map(all::path).toList()));
      }
    }
    return files;
  }

  /// The entries of the log from one index to another.
  private record Span(long first, long last) {
    boolean overlaps(Segment segment) {
      return segment.to().index() >= first && segment.from().index() <= last;
    }
  }

  /// The spans whose segments stay.
  private List<Span> needed() {
    var spans = new ArrayList<Span>();
    for (int i = 0; i < backups.size(); i++) {
      if (replayable.contains(backups.get(i))) {
        long last = i == 0 ? Long.MAX_VALUE : backups.get(i - 1).index();
        spans.add(new Span(i == backups.size() - 1 ? 0 : backups.get(i).index(), last));
      }
    }
    return spans;
  }
}
