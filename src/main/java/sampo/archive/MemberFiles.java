package sampo.archive;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import sampo.destination.Destination;

/// The files of one member of one cluster at one moment, as their names describe them.
public final class MemberFiles {

  private static final Comparator<Segment> ORDER =
      Comparator.comparingInt(Segment::history)
          .thenComparingLong(segment -> segment.to().index())
          .thenComparingLong(segment -> segment.from().index())
          .thenComparingLong(Segment::until);

  private final Owner owner;
  private final List<SavedBackup> backups = new ArrayList<>();
  private final List<Label> labels = new ArrayList<>();
  private final List<Segment> segments = new ArrayList<>();
  private long bytes;

  private MemberFiles(Owner owner) {
    this.owner = owner;
  }

  /// Lists the files. Those with other names are ignored.
  public static MemberFiles list(Destination destination, Owner owner) throws IOException {
    var files = new MemberFiles(owner);
    List<Destination.Entry> top = destination.list(owner.backups());
    for (var file : destination.list(owner.directory())) {
      String name = file.name().substring(owner.directory().length());
      Label.parse(name).ifPresent(files.labels::add);
      Segment.parse(name).ifPresent(files.segments::add);
      files.bytes += file.bytes();
    }
    files.segments.sort(ORDER);
    files.addBackups(top);
    return files;
  }

  private void addBackups(List<Destination.Entry> top) {
    var names = new HashSet<>(top.stream().map(Destination.Entry::name).toList());
    var labelOf = new HashMap<Instant, Label>();
    labels.stream()
        .sorted(Comparator.comparingLong(Label::millis))
        .forEach(label -> labelOf.put(label.backup(), label));
    for (var file : top) {
      var found = SavedBackup.parse(file).orElse(null);
      if (found != null && found.owner().equals(owner)) {
        boolean isLast = names.contains(file.name() + SavedBackup.LAST);
        backups.add(
            new SavedBackup(owner, found.at(), file.bytes(), labelOf.get(found.at()), isLast));
        bytes += file.bytes();
      }
    }
    backups.sort(Comparator.comparing(SavedBackup::at).reversed());
  }

  Owner owner() {
    return owner;
  }

  /// The backups, the newest first by the time in their names.
  public List<SavedBackup> backups() {
    return List.copyOf(backups);
  }

  void remove(SavedBackup backup) {
    backups.remove(backup);
  }

  /// All labels, also those whose backup is gone.
  List<Label> labels() {
    return labels;
  }

  /// The segments, by history and position.
  List<Segment> segments() {
    return segments;
  }

  /// The size of all files.
  long bytes() {
    return bytes;
  }

  /// The highest history that any file has; 0 if none has one.
  int lastHistory() {
    int labeled = labels.stream().mapToInt(Label::history).max().orElse(0);
    return Math.max(labeled, segments.isEmpty() ? 0 : segments.getLast().history());
  }

  /// The backups of a history, in the order of their positions.
  List<SavedBackup> backupsOf(int history) {
    return backups.stream()
        .filter(backup -> backup.history() == history)
        .sorted(Comparator.comparingLong(SavedBackup::index).thenComparing(SavedBackup::at))
        .toList();
  }

  /// The chains, by history and position.
  List<Chain> chains() {
    var chains = new ArrayList<Chain>();
    int first = 0;
    for (int i = 1; i <= segments.size(); i++) {
      Segment before = segments.get(i - 1);
      if (i == segments.size() || !continues(before, segments.get(i))) {
        long start = segments.get(first).from().index();
        var within =
            backupsOf(before.history()).stream()
                .filter(backup -> start <= backup.index() && backup.index() <= before.to().index());
        chains.add(new Chain(owner, List.copyOf(segments.subList(first, i)), within.toList()));
        first = i;
      }
    }
    return chains;
  }

  private static boolean continues(Segment before, Segment next) {
    return next.history() == before.history()
        && next.from().index() <= before.to().index()
        && next.from().revision() <= before.to().revision()
        && next.to().revision() >= before.to().revision();
  }

  /// Whether a backup was saved at or after the start of a chain.
  boolean hasBackupFor(Chain chain) {
    return backupsOf(chain.history()).stream()
        .anyMatch(backup -> backup.index() >= chain.start().index());
  }

  /// The earliest time from which a chain can be restored, in milliseconds since the epoch; 0 if
  /// none can.
  public long oldestMillis() {
    return chains().stream()
        .flatMap(chain -> chain.backups().stream())
        .mapToLong(SavedBackup::millis)
        .min()
        .orElse(0);
  }
}
