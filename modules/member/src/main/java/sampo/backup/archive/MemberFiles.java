package sampo.backup.archive;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sampo.backup.destination.Destination;
import sampo.raft.Lineage;

/// The files under the name of one member and cluster at one moment, or some of them, as their
/// names describe them. A listing can have files of several timelines; [#in] selects those of one.
public final class MemberFiles {

  /// The order of the log, whatever the clocks have shown.
  private static final Comparator<SavedBackup> ORDER =
      Comparator.comparingLong(SavedBackup::revision)
          .thenComparingLong(SavedBackup::index)
          .thenComparing(SavedBackup::at);

  /// The files in one response of a bucket.
  private static final int PAGE = 1000;

  private final Owner owner;
  private final boolean isPartial;

  /// All files of the listing, by their names without the directory.
  private final Map<String, Destination.Entry> listing;

  private final List<SavedBackup> backups;
  private final List<Label> labels;
  private final List<Segment> segments;

  /// A label or a segment with a stamp.
  ///
  /// @param index the last entry of the log that it has
  /// @param millis a time at which the log had no later entry, since the epoch
  record Stamped(String path, Stamp stamp, long index, long revision, long millis, long hash) {
    boolean isLabel() {
      return path.endsWith(".label");
    }
  }

  private MemberFiles(
      Owner owner,
      boolean isPartial,
      Map<String, Destination.Entry> listing,
      List<SavedBackup> backups,
      List<Label> labels,
      List<Segment> segments) {
    this.owner = owner;
    this.isPartial = isPartial;
    this.listing = listing;
    this.backups = backups.stream().sorted(ORDER).toList();
    this.labels = labels;
    this.segments = segments;
  }

  /// Lists the files. Those with other names are ignored.
  ///
  /// @param withHidden whether to list [Owner#hiddenDirectory] too, which is a second request
  public static MemberFiles list(Destination destination, Owner owner, boolean withHidden)
      throws IOException {
    return complete(destination, owner, withHidden, destination.listAll(owner.prefix()));
  }

  /// As [#list], but among many files it omits segments from before the last backup, so that its
  /// cost does not grow with the age of an archive in which nothing is deleted.
  ///
  /// @param own selects the files whose last backup counts
  public static MemberFiles listRecent(
      Destination destination, Owner owner, boolean withHidden, UnaryOperator<MemberFiles> own)
      throws IOException {
    var first = destination.listAfter(owner.prefix(), "", PAGE);
    if (first.size() < PAGE) {
      return complete(destination, owner, withHidden, first);
    }
    var outside = new ArrayList<>(destination.list(owner.backups()));
    outside.addAll(withHidden ? destination.list(owner.hiddenDirectory()) : List.of());
    // Only the names of stamped segments begin with 0.
    var saved = own.apply(after("1", destination, owner, outside)).backups.stream();
    SavedBackup base =
        saved.filter(SavedBackup::isWhole).max(Comparator.comparing(SavedBackup::at)).orElse(null);
    // The segment around the backup begins an unknown number of revisions before it.
    for (long back = 256;
        base != null && back < Math.min(base.revision(), Timelines.BUMP);
        back *= 32) {
      String start = Segment.before(base.revision() - back);
      MemberFiles recent = after(start, destination, owner, outside);
      if (start.length() == Segment.before(base.revision() + Timelines.BUMP).length()
          && own.apply(recent).segments.stream()
              .anyMatch(each -> each.from().index() <= base.index())) {
        return recent;
      }
    }
    return list(destination, owner, withHidden);
  }

  private static MemberFiles after(
      String start, Destination destination, Owner owner, List<Destination.Entry> outside)
      throws IOException {
    var entries = new ArrayList<>(outside);
    entries.addAll(
        destination.listAfter(owner.directory(), owner.directory() + start, Integer.MAX_VALUE));
    return of(owner, entries, true);
  }

  private static MemberFiles complete(
      Destination destination, Owner owner, boolean withHidden, List<Destination.Entry> all)
      throws IOException {
    var entries = new ArrayList<>(all);
    // Empty would mean that everything is lost, or that the store lists only one level at a time.
    if (entries.stream().noneMatch(file -> file.name().startsWith(owner.directory()))) {
      entries.addAll(destination.list(owner.directory()));
    }
    if (withHidden) {
      entries.addAll(destination.list(owner.hiddenDirectory()));
    }
    return of(owner, entries, false);
  }

  private static MemberFiles of(Owner owner, List<Destination.Entry> entries, boolean isPartial) {
    var listing = new HashMap<String, Destination.Entry>();
    var labels = new ArrayList<Label>();
    var segments = new ArrayList<Segment>();
    for (var file : entries) {
      String directory = file.name().substring(0, file.name().lastIndexOf('/') + 1);
      String name = file.name().substring(directory.length());
      if (List.of("", owner.directory(), owner.hiddenDirectory()).contains(directory)) {
        listing.put(name, file);
        Label.parse(name).ifPresent(labels::add);
        Segment.parse(name)
            .filter(_ -> directory.equals(owner.directory()))
            .ifPresent(segments::add);
      }
    }
    return new MemberFiles(
        owner,
        isPartial,
        listing,
        labeled(owner, listing, labels),
        labels,
        UnstampedFiles.linked(segments));
  }

  /// The backups with their labels. One that two writers claim is nobody's.
  private static List<SavedBackup> labeled(
      Owner owner, Map<String, Destination.Entry> listing, List<Label> labels) {
    var byTime = labels.stream().collect(Collectors.groupingBy(Label::backup));
    var best =
        Comparator.comparing((Label l) -> l.stamp().exists()).thenComparingLong(Label::millis);
    var backups = new ArrayList<SavedBackup>();
    for (var file : listing.values()) {
      var found = SavedBackup.parse(file).orElse(null);
      if (found != null && found.owner().equals(owner)) {
        List<Label> own = byTime.getOrDefault(found.at(), List.of());
        if (own.stream().filter(label -> label.stamp().exists()).count() <= 1) {
          boolean isLast = listing.containsKey(file.name() + SavedBackup.LAST);
          Label label = own.stream().max(best).orElse(null);
          backups.add(new SavedBackup(owner, found.at(), file.bytes(), label, isLast));
        }
      }
    }
    return backups;
  }

  /// The files of the log of a store.
  public MemberFiles in(Lineage lineage) {
    return within(extend(lineage));
  }

  /// See [AgedFiles#extend].
  Lineage extend(Lineage lineage) {
    return AgedFiles.extend(lineage, List.of(this), Set.of(lineage.timeline()));
  }

  /// Whether [#listRecent] may have omitted segments.
  public boolean isPartial() {
    return isPartial;
  }

  /// These files without the labels that have no backup, which promise nothing.
  MemberFiles saved() {
    return with(_ -> true, label -> hasBackupAt(label.backup()), _ -> true);
  }

  List<ForkMark> forkMarks() {
    return listing.keySet().stream().flatMap(name -> ForkMark.parse(name).stream()).toList();
  }

  /// The marks that the forks of a log still need.
  ///
  /// @param lineage that of a store with all commits, read after the listing
  public List<ForkMark> missingMarks(Lineage lineage) {
    Lineage whole = extend(lineage);
    List<ForkMark> marks = forkMarks();
    return saved().without(within(whole)).stamped().stream()
        .filter(file -> file.stamp.timeline() == lineage.timeline())
        .filter(file -> marks.stream().noneMatch(mark -> mark.covers(file)))
        .map(file -> file.stamp.epoch())
        .distinct()
        .map(epoch ->
            new ForkMark(
                epoch,
                whole.indexOf(epoch) < 0
                    ? 0
                    : whole.epochs().get(whole.indexOf(epoch)).lastIndex()))
        .toList();
  }

  /// The files of the epochs that a lineage has.
  MemberFiles within(Lineage lineage) {
    return in((stamp, index) -> lineage.contains(stamp.epoch(), index));
  }

  /// The files whose stamp and index pass a test, and the unstamped segments that they adopt.
  MemberFiles in(BiPredicate<Stamp, Long> test) {
    Predicate<Label> isOwn = l -> l.stamp().exists() && test.test(l.stamp(), l.position().index());
    Set<Integer> adopted =
        labels.stream().filter(isOwn).map(Label::history).collect(Collectors.toSet());
    return with(
        backup -> backup.label() != null && isOwn.test(backup.label()),
        isOwn,
        each ->
            each.stamp().exists()
                ? test.test(each.stamp(), each.to().index())
                : adopted.contains(each.history()));
  }

  MemberFiles with(
      Predicate<SavedBackup> backup, Predicate<Label> label, Predicate<Segment> segment) {
    return new MemberFiles(
        owner,
        isPartial,
        listing,
        backups.stream().filter(backup).toList(),
        labels.stream().filter(label).toList(),
        segments.stream().filter(segment).toList());
  }

  /// These files without some of them.
  public MemberFiles without(MemberFiles some) {
    Set<String> names = some.names();
    return with(
        backup -> !names.contains(backup.name()),
        label -> !names.contains(label.name()),
        segment -> !names.contains(segment.name()));
  }

  /// The names of the backups and segments that are not among some of these files.
  public Set<String> foreignTo(MemberFiles own) {
    return without(own).with(_ -> true, _ -> false, _ -> true).names();
  }

  /// The names of the backups, labels and segments, without directories.
  public Set<String> names() {
    var names = new HashSet<String>();
    backups.forEach(each -> names.add(each.name()));
    labels.forEach(each -> names.add(each.name()));
    segments.forEach(each -> names.add(each.name()));
    return names;
  }

  /// The labels and then the segments that have a stamp.
  List<Stamped> stamped() {
    return Stream.concat(
            labels.stream()
                .map(l ->
                    new Stamped(
                        path(l),
                        l.stamp(),
                        l.position().index(),
                        l.position().revision(),
                        l.millis(),
                        l.hash())),
            segments.stream()
                .map(s ->
                    new Stamped(
                        owner.directory() + s.name(),
                        s.stamp(),
                        s.to().index(),
                        s.to().revision(),
                        s.until(),
                        s.hash())))
        .filter(file -> file.stamp.exists())
        .toList();
  }

  Owner owner() {
    return owner;
  }

  /// The name of a label in the destination.
  public String path(Label label) {
    return path(label.name());
  }

  String path(String name) {
    var file = listing.get(name);
    return file == null ? owner.directory() + name : file.name();
  }

  /// The names of the labels of a backup, and of its [SavedBackup#LAST] file.
  List<String> namesBeside(SavedBackup backup) {
    String time = SavedBackup.TIME.format(backup.at());
    String last = backup.name() + SavedBackup.LAST;
    return listing.keySet().stream()
        .filter(
            name -> name.equals(last) || (name.startsWith(time) && Label.parse(name).isPresent()))
        .toList();
  }

  /// These files and others of the same listing.
  MemberFiles plus(MemberFiles more) {
    return new MemberFiles(
        owner,
        isPartial,
        listing,
        Stream.concat(backups.stream(), more.backups.stream()).toList(),
        Stream.concat(labels.stream(), more.labels.stream()).toList(),
        Stream.concat(segments.stream(), more.segments.stream()).toList());
  }

  /// Whether the listing has a backup of that time, whoever has saved it.
  public boolean hasBackupAt(Instant time) {
    return listing.containsKey(SavedBackup.name(owner, time));
  }

  /// The backups, the oldest first.
  public List<SavedBackup> backups() {
    return backups;
  }

  /// All labels, also those without a backup.
  public List<Label> labels() {
    return labels;
  }

  /// The segments, in no order.
  List<Segment> segments() {
    return segments;
  }

  /// The size of all files. Unstamped labels are known only through their backups.
  long bytes() {
    Set<String> names = names();
    backups.stream()
        .map(SavedBackup::label)
        .filter(Objects::nonNull)
        .forEach(label -> names.add(label.name()));
    return names.stream().mapToLong(this::bytes).sum();
  }

  long bytes(String name) {
    var file = listing.get(name);
    return file == null ? 0 : file.bytes();
  }

  /// The chains of files of one timeline, in order.
  List<Chain> chains() {
    return Chain.of(owner, segments, backups);
  }

  /// The most keys in the last state of a timeline whose files had ended before a time; 0 for none.
  public long keysBefore(long millis) {
    return stamped().stream()
        .map(file -> file.stamp.timeline())
        .distinct()
        .map(timeline -> in((stamp, _) -> stamp.timeline() == timeline))
        .filter(files -> files.lastMillis() <= millis && !files.backups.isEmpty())
        .flatMap(files ->
            files.stamped().stream().max(Comparator.comparingLong(Stamped::index)).stream())
        .mapToLong(last -> last.stamp.keys())
        .max()
        .orElse(0);
  }

  /// The time of the newest file, in milliseconds since the epoch; 0 for none.
  public long lastMillis() {
    long ofBackups = backups.stream().mapToLong(SavedBackup::millis).max().orElse(0);
    return segments.stream()
        .mapToLong(each -> Math.max(each.until(), each.latest()))
        .reduce(ofBackups, Math::max);
  }

  /// The earliest time from which a chain can be restored, in milliseconds since the epoch; 0 if
  /// none can. In a partial listing, the oldest backup stands for it.
  public long oldestMillis() {
    return (isPartial
            ? backups.stream()
            : chains().stream().flatMap(chain -> chain.backups().stream()))
        .mapToLong(SavedBackup::millis)
        .min()
        .orElse(0);
  }
}
