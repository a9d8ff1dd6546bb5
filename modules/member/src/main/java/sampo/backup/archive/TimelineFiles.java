package sampo.backup.archive;

import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import sampo.raft.Lineage;

/// The files of all members that belong to one course of a log.
///
/// @param lineages as its members know it, the newest first; none if all files are unstamped
/// @param beginning how it has begun
/// @param members each has a file
/// @param isGivenUp whether a [GivenUpMark] covers its end
record TimelineFiles(
    long clusterId,
    List<Lineage> lineages,
    Beginning beginning,
    List<MemberFiles> members,
    boolean isGivenUp) {

  TimelineFiles(
      long clusterId, List<Lineage> lineages, Beginning beginning, List<MemberFiles> members) {
    this(clusterId, lineages, beginning, members, false);
  }

  TimelineFiles givenUp() {
    return new TimelineFiles(clusterId, lineages, beginning, members, true);
  }

  /// @param id the id by which users choose the timeline
  /// @param millis the time of its first own epoch since the epoch; 0 if unknown
  /// @param revision the last revision that is not its own; 0 for none
  /// @param description for the user
  record Beginning(long id, long millis, long revision, String description) {}

  long id() {
    return beginning.id;
  }

  /// The newest lineage.
  Lineage lineage() {
    return lineages.isEmpty() ? Lineage.NONE : lineages.getFirst();
  }

  List<Chain> chains() {
    return members.stream().flatMap(member -> member.chains().stream()).toList();
  }

  /// The backups, the newest first by the time in their names.
  List<SavedBackup> backups() {
    return members.stream()
        .flatMap(member -> member.backups().stream())
        .sorted(Comparator.comparing(SavedBackup::at).reversed())
        .toList();
  }

  boolean hasUnstamped() {
    return backups().stream().anyMatch(backup -> !backup.stamp().exists());
  }

  /// The time from which it is known to have run.
  long firstMillis() {
    return beginning.millis > 0
        ? beginning.millis
        : backups().stream().mapToLong(b -> b.at().toEpochMilli()).min().orElse(lastMillis());
  }

  /// The time until which it is known to have run.
  long lastMillis() {
    return members.stream().mapToLong(MemberFiles::lastMillis).max().orElse(0);
  }

  TimelineFiles plus(MemberFiles more) {
    var byOwner = new LinkedHashMap<Owner, MemberFiles>();
    members.forEach(each -> byOwner.put(each.owner(), each));
    byOwner.merge(more.owner(), more, MemberFiles::plus);
    var all = List.copyOf(byOwner.values());
    return new TimelineFiles(clusterId, lineages, beginning, all);
  }

  /// Whether it has taken the place of another timeline, for whatever reason.
  boolean follows(TimelineFiles old) {
    return old.lastMillis() <= firstMillis() && (clusterId == old.clusterId || descendsFrom(old));
  }

  /// Whether it was restored or forced from another timeline, or from one that was.
  boolean descendsFrom(TimelineFiles other) {
    return lineages.stream()
        .flatMap(lineage -> lineage.origins().stream())
        .anyMatch(other::isSourceOf);
  }

  /// Whether it descends from the last revision of another timeline.
  boolean hasAllOf(TimelineFiles old) {
    return lineage().origins().stream()
        .anyMatch(origin -> old.isSourceOf(origin) && origin.revision() >= old.end().revision());
  }

  /// The last epoch of a parent may have begun after its last file, so its id counts too.
  private boolean isSourceOf(Lineage.Origin origin) {
    return origin.timeline() == id()
        || lineages.stream()
            .anyMatch(l -> l.timeline() == origin.timeline() || l.indexOf(origin.epoch()) >= 0);
  }

  /// The last state that a name tells.
  ///
  /// @param revision -1 if none tells
  /// @param keys -1 if unknown
  record End(long revision, long index, long keys) {
    private End(long revision, long index, Stamp stamp) {
      this(revision, index, stamp.exists() ? stamp.keys() : -1);
    }
  }

  End end() {
    return members.stream()
        .flatMap(member ->
            Stream.concat(
                member.backups().stream().map(b -> new End(b.revision(), b.index(), b.stamp())),
                member.segments().stream()
                    .map(s -> new End(s.to().revision(), s.to().index(), s.stamp()))))
        .max(Comparator.comparingLong(End::revision).thenComparingLong(End::index))
        .orElse(new End(-1, -1, -1));
  }

  Candidate candidate() {
    Map<String, Instant> times = new TreeMap<>();
    members.forEach(m -> times.put(m.owner().member(), Instant.ofEpochMilli(m.lastMillis())));
    return new Candidate(
        clusterId,
        id(),
        beginning.description + (isGivenUp ? "; given up" : ""),
        Instant.ofEpochMilli(firstMillis()),
        Instant.ofEpochMilli(lastMillis()),
        end().revision,
        end().keys,
        times);
  }
}
