package sampo.backup.archive;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import sampo.history.Times;
import sampo.raft.Lineage;

/// Decides whether a timeline may be removed, and which files are only its own. It stays unless:
///
/// 1. a related timeline has later files and a higher revision, so that neither the newest state
///    nor the highest revision is lost. If it was given up, its revision is reserved, and any
///    timeline with later files is enough;
/// 2. it has ended: the same installation has replaced it, or its next file is overdue;
/// 3. a restore chooses the same timeline without it.
public final class TimelineRemoval {

  /// Three times the interval of an idle archive.
  private static final Duration ARCHIVE_SILENCE = Duration.ofMinutes(15);

  /// The least interval that is assumed between scheduled backups.
  private static final Duration LEAST_INTERVAL = Duration.ofDays(1);

  private final TimelineFiles timeline;
  private final List<TimelineFiles> all;
  private final List<TimelineFiles> others;

  TimelineRemoval(TimelineFiles timeline, List<TimelineFiles> all) {
    this.timeline = timeline;
    this.all = all;
    this.others = all.stream().filter(each -> !each.equals(timeline)).toList();
  }

  public Candidate candidate() {
    return timeline.candidate();
  }

  /// Whether an operator can give it up for a running timeline with later files.
  public boolean canBeGivenUp() {
    return !timeline.isGivenUp()
        && !isUnread()
        && others.stream().anyMatch(each -> each.lastMillis() > timeline.lastMillis());
  }

  private boolean isUnread() {
    return !timeline.lineages().isEmpty() && timeline.lineage().recorded() == 0;
  }

  /// Why the timeline must stay; empty if it may be removed.
  ///
  /// @param areOneInstallation whether two cluster ids are known to have had the same members
  public Optional<String> obstacle(BiPredicate<Long, Long> areOneInstallation, Instant now) {
    if (isUnread()) {
      return Optional.of("its files cannot be read, and may be those of several forks");
    }
    Predicate<TimelineFiles> isInPlace =
        each -> areOneInstallation.test(each.clusterId(), timeline.clusterId());
    var related = isInPlace.or(this::isRelated).or(this::isGivenUpFor);
    var newer = others.stream().filter(related).filter(this::isNewer).toList();
    if (newer.isEmpty()) {
      return Optional.of("it has the newest state or the highest revision of its cluster");
    }
    Instant overdue = Instant.ofEpochMilli(timeline.lastMillis()).plus(longestSilence());
    if (now.isBefore(overdue) && newer.stream().filter(isInPlace).noneMatch(this::isReplacedBy)) {
      return Optional.of(
          "it may still run, unless it writes nothing until " + Times.format(overdue));
    }
    return keepsChoice(all, others)
            && keepsChoice(Timelines.current(all, Set.of()), Timelines.current(others, Set.of()))
        ? Optional.empty()
        : Optional.of("a restore needs it to choose the newest state: remove older ones first");
  }

  private boolean isGivenUpFor(TimelineFiles other) {
    return timeline.isGivenUp() && !other.isGivenUp();
  }

  private boolean isReplacedBy(TimelineFiles next) {
    return Timelines.supersedes(next, timeline, Set.of())
        || (isGivenUpFor(next) && timeline.lastMillis() <= next.firstMillis());
  }

  private boolean isRelated(TimelineFiles other) {
    return other.clusterId() == timeline.clusterId()
        || other.descendsFrom(timeline)
        || timeline.descendsFrom(other)
        || !Collections.disjoint(ancestors(other), ancestors(timeline));
  }

  private static List<Long> ancestors(TimelineFiles files) {
    return files.lineage().origins().stream()
        .map(Lineage.Origin::timeline)
        .filter(id -> id != 0)
        .toList();
  }

  /// Backups without labels tell no revision, so only a descendant is known to be newer.
  private boolean isNewer(TimelineFiles other) {
    long end = isGivenUpFor(other) ? 0 : timeline.end().revision();
    return (timeline.isGivenUp() || !other.isGivenUp())
        && other.backups().stream().anyMatch(SavedBackup::isWhole)
        && other.lastMillis() > timeline.lastMillis()
        && (end < 0 ? other.descendsFrom(timeline) : other.end().revision() >= end);
  }

  private Duration longestSilence() {
    if (!timeline.chains().isEmpty()) {
      return ARCHIVE_SILENCE;
    }
    // Backups on request can be much closer to each other than scheduled ones.
    List<SavedBackup> saved = timeline.backups();
    Duration last =
        Duration.between(saved.get(Math.min(1, saved.size() - 1)).at(), saved.getFirst().at());
    return Collections.max(List.of(LEAST_INTERVAL, last)).multipliedBy(2);
  }

  private static boolean keepsChoice(List<TimelineFiles> before, List<TimelineFiles> after) {
    return newest(before).isEmpty() || newest(before).equals(newest(after));
  }

  private static Optional<TimelineFiles> newest(List<TimelineFiles> timelines) {
    try {
      return Optional.of(new Choice("", timelines).newest());
    } catch (UncertainTimelineException several) {
      return Optional.empty();
    }
  }

  /// The sizes of the files that no other timeline has, by their paths. The last backup comes last,
  /// so that an interrupted removal can be retried.
  public Map<String, Long> files() {
    Map<String, Long> files = filesOf(timeline);
    others.forEach(other -> files.keySet().removeAll(filesOf(other).keySet()));
    // A mark without a fork would keep the files of the remaining log from expiring.
    if (others.stream().filter(each -> each.clusterId() == timeline.clusterId()).count() <= 1) {
      timeline
          .members()
          .forEach(each -> each.forkMarks().forEach(mark -> add(files, each, mark.name())));
    }
    return files;
  }

  private static Map<String, Long> filesOf(TimelineFiles timeline) {
    var files = new LinkedHashMap<String, Long>();
    for (MemberFiles member : timeline.members()) {
      member.segments().stream()
          .sorted(Comparator.comparing(Segment::name))
          .forEach(each -> add(files, member, each.name()));
      for (SavedBackup backup : member.backups()) {
        add(files, member, backup.name());
        member.namesBeside(backup).forEach(name -> add(files, member, name));
      }
    }
    return files;
  }

  private static void add(Map<String, Long> files, MemberFiles member, String name) {
    files.put(member.path(name), member.bytes(name));
  }
}
