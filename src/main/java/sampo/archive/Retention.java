package sampo.archive;

import java.io.IOException;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import sampo.config.BackupSettings;

/// Chooses the files of one member that can be deleted. A backup stays if any rule keeps it:
///
/// 1. It is among the newest by count, or needed to restore a time within the retention period.
///    Segments stay from the oldest of these on.
/// 2. It is the last one of one of the newest days or weeks (UTC) that have backups.
/// 3. It is the last one of its history, with the segments after it; so an emptied cluster
///    displaces nothing of the last state before it.
/// 4. It is the last one that has keys, or its successor, with the segments between the two.
/// 5. It has a [SavedBackup#LAST] file.
public final class Retention {

  /// Tells whether a backup may have keys.
  @FunctionalInterface
  public interface Content {
    boolean hasKeys(SavedBackup backup) throws IOException;
  }

  private final MemberFiles files;

  /// The backups, the newest first.
  private final List<SavedBackup> backups;

  private final Set<SavedBackup> kept = new HashSet<>();

  /// The backups whose segments stay, up to the next backup of their history.
  private final Set<SavedBackup> replayable = new HashSet<>();

  private Retention(MemberFiles files, @Nullable Instant saved) {
    this.files = files;
    this.backups = new ArrayList<>(files.backups());
    // A backup with a later time than the one just saved is from when the clock was wrong.
    backups.sort(Comparator.comparing(backup -> !backup.at().equals(saved)));
  }

  /// The names of the files to delete, in an order that leaves what is restorable consistent.
  ///
  /// @param saved the time in the name of the backup that was just saved; null for none
  public static List<String> obsolete(
      MemberFiles files,
      BackupSettings.Keep keep,
      @Nullable Instant saved,
      Instant now,
      Content content)
      throws IOException {
    var retention = new Retention(files, saved);
    retention.keepNewest(keep, now);
    retention.keepLastOf(keep.daily(), Retention::day);
    retention.keepLastOf(keep.weekly(), backup -> day(backup).with(DayOfWeek.MONDAY));
    retention.keepLastOfHistories();
    retention.keepLastWithKeys(content);
    return retention.obsolete();
  }

  private static LocalDate day(SavedBackup backup) {
    return LocalDate.ofInstant(backup.at(), ZoneOffset.UTC);
  }

  private void keepNewest(BackupSettings.Keep keep, Instant now) {
    backups.stream().limit(keep.newest()).forEach(replayable::add);
    if (keep.period().isPositive()) {
      for (SavedBackup backup : files.backups()) {
        replayable.add(backup);
        if (backup.millis() <= now.toEpochMilli() - keep.period().toMillis()) {
          break;
        }
      }
    }
  }

  private void keepLastOf(int periods, Function<SavedBackup, LocalDate> period) {
    var seen = new HashSet<LocalDate>();
    for (SavedBackup backup : backups) {
      if (seen.size() < periods && seen.add(period.apply(backup))) {
        kept.add(backup);
      }
    }
  }

  private void keepLastOfHistories() {
    for (int history : backups.stream().map(SavedBackup::history).distinct().toList()) {
      if (history > 0) {
        replayable.add(files.backupsOf(history).getLast());
      }
    }
  }

  private void keepLastWithKeys(Content content) throws IOException {
    for (int i = 0; i < backups.size(); i++) {
      if (content.hasKeys(backups.get(i))) {
        replayable.add(backups.get(i));
        if (i > 0 && backups.get(i).history() > 0) {
          kept.add(backups.get(i - 1));
        }
        return;
      }
    }
  }

  private List<String> obsolete() {
    var names = new ArrayList<String>();
    String directory = files.owner().directory();
    List<Segment> segments = files.segments();
    for (int history : segments.stream().map(Segment::history).distinct().toList()) {
      List<Span> needed = needed(history);
      for (Segment segment : segments) {
        // The member continues from the last segment.
        if (segment.history() == history
            && !segment.equals(segments.getLast())
            && needed.stream().noneMatch(s -> s.overlaps(segment))) {
          names.add(directory + segment.name());
        }
      }
    }
    var labels = new HashSet<>(files.labels());
    for (SavedBackup backup : backups) {
      if (backup.isLast() || kept.contains(backup) || replayable.contains(backup)) {
        labels.remove(backup.label());
      } else {
        names.add(backup.name());
      }
    }
    labels.forEach(label -> names.add(directory + label.name()));
    return names;
  }

  /// The entries of the log from one index to another.
  private record Span(long first, long last) {
    boolean overlaps(Segment segment) {
      return segment.to().index() >= first && segment.from().index() <= last;
    }
  }

  /// The spans of a history whose segments stay.
  private List<Span> needed(int history) {
    List<SavedBackup> own = files.backupsOf(history);
    if (own.isEmpty()) {
      // The current history awaits its first backup. An older one cannot be restored any more.
      return history == files.lastHistory() ? List.of(new Span(0, Long.MAX_VALUE)) : List.of();
    }
    var spans = new ArrayList<Span>();
    for (int i = 0; i < own.size(); i++) {
      if (replayable.contains(own.get(i))) {
        long first = i == 0 ? 0 : own.get(i).index();
        if (i > 0 && replayable.contains(own.get(i - 1))) {
          first = spans.removeLast().first();
        }
        spans.add(new Span(first, i + 1 < own.size() ? own.get(i + 1).index() : Long.MAX_VALUE));
      }
    }
    return spans;
  }
}
