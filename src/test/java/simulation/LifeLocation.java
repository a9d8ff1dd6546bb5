package simulation;

import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import sampo.config.RestoreSettings;
import sampo.raft.Lineage;
import sampo.startup.BackupDirContents;
import sampo.startup.DataState;
import sampo.startup.MemberRecord;

/// A model of a backup location in a [Life]. It keeps the end of each timeline in place of files.
final class LifeLocation {

  /// The state of a store.
  record Backup(DataState end, Lineage lineage, LifeWrite last) {

    private boolean replaces(Backup old) {
      return old.end.toMillis() <= end.fromMillis()
          && lineage.origins().stream().anyMatch(each -> each.timeline() == old.end.root());
    }
  }

  /// The note that a declared state was restored as a cluster.
  private record Declared(String declaration, long clusterId, long millis) {}

  final String name;
  final List<Backup> timelines = new ArrayList<>();
  final List<MemberRecord> records = new ArrayList<>();
  private final List<Declared> declared = new ArrayList<>();

  /// The ends that an operator has given up. A timeline that is extended counts again.
  private final Set<Backup> givenUp = new HashSet<>();

  private final boolean isBucket;
  boolean isReadable = true;
  boolean isWritable = true;

  /// For the checker: the first revision of the last recovery by a member that could write here.
  long owedRevision;

  LifeLocation(String name, boolean isBucket) {
    this.name = name;
    this.isBucket = isBucket;
  }

  /// Extends the timeline of a state, or begins one.
  void add(Backup state) {
    DataState now = state.end;
    long id = now.timeline();
    long from = now.fromMillis();
    for (Backup old : timelines) {
      if (old.end.clusterId() != now.clusterId() || old.end.root() != now.root()) {
        continue;
      }
      if (old.lineage.contains(state.lineage.epochs().getLast().id(), now.index())
          && old.end.index() >= now.index()) {
        return;
      }
      if (state.lineage.contains(old.lineage.epochs().getLast().id(), old.end.index())) {
        timelines.set(
            timelines.indexOf(old), named(state, old.end.timeline(), old.end.fromMillis()));
        return;
      }
      id = state.lineage.epochs().getLast().id();
      from = state.lineage.epochs().getLast().millis();
    }
    timelines.add(named(state, id, from));
  }

  private static Backup named(Backup state, long id, long from) {
    DataState now = state.end;
    return new Backup(
        new DataState(
            now.clusterId(),
            id,
            now.root(),
            now.term(),
            now.index(),
            now.revision(),
            from,
            now.toMillis()),
        state.lineage,
        state.last);
  }

  /// Keeps the newest members and the highest revision of each installation and cluster.
  void add(MemberRecord next) {
    Predicate<MemberRecord> isOlder =
        each -> each.clusterId() == next.clusterId() && each.token() == next.token();
    long revision =
        records.stream()
            .filter(isOlder)
            .mapToLong(MemberRecord::revision)
            .reduce(next.revision(), Math::max);
    records.removeIf(isOlder);
    records.add(
        new MemberRecord(
            next.clusterId(),
            next.token(),
            next.addresses(),
            next.unstarted(),
            revision,
            next.millis()));
  }

  /// Saves a state, and gives all other timelines up.
  void makeCurrent(Backup state) {
    add(state);
    long epoch = state.lineage.epochs().getLast().id();
    timelines.stream()
        .filter(each ->
            each.end.clusterId() != state.end.clusterId()
                || !each.lineage.contains(epoch, state.end.index()))
        .forEach(givenUp::add);
  }

  /// As `BackupLocation` reports it.
  private DataState end(Backup timeline) {
    return givenUp.contains(timeline)
        ? new DataState(0, timeline.end.timeline(), 0, 0, 0, timeline.end.revision(), 0, 0)
        : timeline.end;
  }

  void noteDeclared(RestoreSettings restore, long clusterId, long millis) {
    declared.add(new Declared(restore.declaration(), clusterId, millis));
  }

  boolean hasUsed(RestoreSettings restore) {
    long since =
        restore.declaredAt().isEmpty()
            ? 0
            : OffsetDateTime.parse(restore.declaredAt()).toInstant().toEpochMilli();
    boolean isRecovered =
        since > 0
            && timelines.stream()
                .anyMatch(
                    each -> !each.lineage.origins().isEmpty() && each.end.fromMillis() > since);
    return isRecovered
        || declared.stream()
            .filter(note -> note.millis >= since)
            .filter(note -> note.declaration.equals(restore.declaration()))
            .anyMatch(
                note -> timelines.stream().anyMatch(each -> each.end.toMillis() > note.millis));
  }

  BackupDirContents read(RestoreSettings restore) {
    if (!isReadable) {
      return new BackupDirContents(
          BackupDirContents.Status.UNREADABLE,
          name,
          isBucket,
          "denied",
          List.of(),
          0,
          List.of(),
          Set.of(),
          false);
    }
    long newest = find("").map(each -> each.end.timeline()).orElse(0L);
    return new BackupDirContents(
        BackupDirContents.Status.READ,
        name,
        isBucket,
        newest == 0 && !timelines.isEmpty() ? "the newest state is ambiguous" : "",
        timelines.stream().map(this::end).toList(),
        newest,
        records,
        Set.of(),
        hasUsed(restore));
  }

  /// @param timeline hexadecimal; empty for the one that has replaced all others, by the rules of
  ///   `sampo.backup.archive.Choice`
  Optional<Backup> find(String timeline) {
    if (!timeline.isEmpty()) {
      long id = Long.parseUnsignedLong(timeline, 16);
      return timelines.stream().filter(each -> each.end.timeline() == id).findFirst();
    }
    var kept = timelines.stream().filter(each -> !givenUp.contains(each)).toList();
    long since =
        kept.stream()
            .filter(
                each -> declared.stream().anyMatch(note -> note.clusterId == each.end.clusterId()))
            .mapToLong(each -> each.end.fromMillis())
            .reduce(0, Math::max);
    var left = new ArrayList<>(kept);
    left.removeIf(each -> each.end.toMillis() < since);
    if (left.stream().anyMatch(each -> each.end.revision() != 1)) {
      left.removeIf(each -> each.end.revision() == 1);
    }
    left.removeIf(old -> kept.stream().anyMatch(each -> each.replaces(old)));
    return left.size() == 1 ? Optional.of(left.getFirst()) : Optional.empty();
  }

  /// The highest revision that was written before a time.
  long highestRevision(long millis) {
    return LongStream.concat(
            timelines.stream().mapToLong(each -> each.end.revision()),
            records.stream()
                .filter(each -> each.millis() < millis)
                .mapToLong(MemberRecord::revision))
        .reduce(0, Math::max);
  }
}
