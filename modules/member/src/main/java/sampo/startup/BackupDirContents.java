package sampo.startup;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// The contents of a member's `--backup-dir`.
///
/// @param location as a restore on the member's machine opens it; empty for none
/// @param isBucket whether equal locations of two members have the same files
/// @param problem why the location cannot be read, or its newest state not be chosen; else empty
/// @param timelines the end of each
/// @param newest the timeline that has replaced all others; 0 if there is a problem, or no backup
/// @param records the newest record of each installation and cluster; also in a location whose
///   backups cannot be read
/// @param lastWriters the names of the members with recent files in the newest timeline. They stand
///   in for the records, which releases up to 0.4.0 do not write
/// @param isDeclarationUsed whether the member's declared state was restored before, and has
///   backups of its own
public record BackupDirContents(
    Status status,
    String location,
    boolean isBucket,
    String problem,
    List<DataState> timelines,
    long newest,
    List<MemberRecord> records,
    Set<String> lastWriters,
    boolean isDeclarationUsed) {

  /// The location is read only if the decision needs it.
  public static final BackupDirContents UNREAD = without(Status.UNREAD);

  /// The member has no location.
  public static final BackupDirContents NONE = without(Status.READ);

  public enum Status {
    UNREAD,
    UNREADABLE,
    READ
  }

  public BackupDirContents {
    Stream.of(status, location, problem).forEach(Objects::requireNonNull);
    timelines = List.copyOf(timelines);
    records = List.copyOf(records);
    lastWriters = Set.copyOf(lastWriters);
  }

  private static BackupDirContents without(Status status) {
    return new BackupDirContents(status, "", false, "", List.of(), 0, List.of(), Set.of(), false);
  }

  /// The end of a timeline.
  ///
  /// @param timeline 0 for the newest, or else for the one that was written last
  Optional<DataState> endOf(long timeline) {
    long wanted = timeline == 0 ? newest : timeline;
    return timelines.stream()
        .filter(each -> wanted == 0 || each.timeline() == wanted)
        .max(Comparator.comparingLong(DataState::toMillis));
  }

  /// The highest revision that any cluster is known to have used or reserved. Of another
  /// installation only the records count: its growing backups would end each claim.
  long highestRevision(StartupFlags flags) {
    return LongStream.concat(
            timelines.stream()
                .filter(each -> !isForeign(each, flags))
                .mapToLong(DataState::revision),
            records.stream().mapToLong(MemberRecord::revision))
        .reduce(0, Math::max);
  }

  private boolean isForeign(DataState timeline, StartupFlags flags) {
    var own = records.stream().filter(each -> each.belongsTo(flags)).toList();
    Predicate<MemberRecord> describes = each -> each.clusterId() == timeline.clusterId();
    return !own.isEmpty()
        && own.stream().noneMatch(describes)
        && records.stream().anyMatch(describes);
  }

  boolean mayExist() {
    return status != Status.READ || !timelines.isEmpty();
  }
}
