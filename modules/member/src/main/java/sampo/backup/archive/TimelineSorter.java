package sampo.backup.archive;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import sampo.backup.archive.MemberFiles.Stamped;
import sampo.backup.archive.TimelineFiles.Beginning;
import sampo.backup.destination.AccessFailure;
import sampo.backup.destination.Destination;
import sampo.raft.Lineage;
import sampo.raft.Lineage.Epoch;

/// Sorts the files of a destination into timelines.
///
/// 1. The newest file of a member is a *tip*. The lineage in it tells which other files are its
///    past. The newest of the rest is the next tip. So one file is read per member and timeline.
/// 2. A tip that is not in the past of another begins a timeline. Others join those that have them.
///    The past includes the [AgedFiles].
/// 3. Of two timelines with a common epoch, the one that has left it first is a fork of the other.
/// 4. Unstamped lines join a timeline that they fit, or are timelines of their own. Backups that
///    have lost their labels are sorted by the source that they name.
/// 5. A timeline whose end a [GivenUpMark] covers is given up.
final class TimelineSorter {

  /// The number of files of one epoch that are tried if the first is unreadable.
  private static final int ATTEMPTS = 3;

  private static final String OLDER = "written by Sampo 0.3 or older";

  /// @param lineage ends with the file
  /// @param failure why the lineage has only the epoch of the name; empty if it was read
  private record Tip(long clusterId, Stamped file, Lineage lineage, String failure) {

    boolean isIn(Lineage log) {
      return log.contains(file.stamp().epoch(), file.index());
    }

    boolean hasForkedFrom(Tip other) {
      return !isIn(other.lineage)
          && !other.isIn(lineage)
          && (lineage.indexOf(other.lineage.epochs().getFirst().id()) >= 0);
    }

    /// Whether its cluster is older than lineages, so that its members know different timelines.
    boolean isUpgraded() {
      return failure.isEmpty() && lineage.bornMillis() == 0;
    }
  }

  /// The tips of one timeline, the newest first.
  private record Branch(List<Tip> tips) {

    Tip tip() {
      return tips.getFirst();
    }

    boolean has(Stamp stamp, long index) {
      return tips.stream().anyMatch(tip -> tip.lineage.contains(stamp.epoch(), index));
    }

    boolean takes(Tip other) {
      boolean areUnread = !tip().failure.isEmpty() && !other.failure.isEmpty();
      return tip().clusterId == other.clusterId
          && (has(other.file.stamp(), other.file.index())
              || (areUnread
                  && tips.stream()
                      .anyMatch(each -> each.lineage.timeline() == other.lineage.timeline())));
    }
  }

  private final Destination destination;
  private final List<MemberFiles> members;
  private final boolean mayBeDenied;
  private final List<Branch> branches = new ArrayList<>();

  /// The recipients whose private keys are missing.
  private final Set<Integer> locked = new HashSet<>();

  private String failure = "";

  private TimelineSorter(Destination destination, List<MemberFiles> members, boolean mayBeDenied) {
    this.mayBeDenied = mayBeDenied;
    this.destination = destination;
    this.members = members;
  }

  /// The timelines in the order in which they have begun.
  static List<TimelineFiles> sort(Destination destination, List<MemberFiles> members)
      throws IOException {
    return sort(destination, members, false);
  }

  /// @param mayBeDenied whether names stand in for files that may not be read, as without a key
  static List<TimelineFiles> sort(
      Destination destination, List<MemberFiles> members, boolean mayBeDenied) throws IOException {
    var sorter = new TimelineSorter(destination, members, mayBeDenied);
    var tips = new ArrayList<Tip>();
    for (MemberFiles member : members) {
      sorter.addTips(member, tips);
    }
    tips.sort(
        Comparator.comparingLong((Tip tip) -> tip.file.index())
            .thenComparingInt(tip -> tip.lineage.epochs().size())
            .reversed());
    tips.forEach(tip -> sorter.place(sorter.extended(tip, tips)));
    var timelines = new ArrayList<>(sorter.branches.stream().map(sorter::timeline).toList());
    timelines.removeIf(timeline -> timeline.members().isEmpty());
    distinguish(timelines);
    members.stream()
        .flatMap(member -> UnstampedFiles.lines(member).stream())
        .sorted(Comparator.comparingLong(MemberFiles::lastMillis).reversed())
        .forEach(line -> sorter.split(line, timelines));
    timelines.sort(Comparator.comparingLong(TimelineFiles::firstMillis));
    List<GivenUpMark> marks = GivenUpMark.list(destination);
    timelines.replaceAll(each -> GivenUpMark.cover(marks, each) ? each.givenUp() : each);
    return timelines;
  }

  private void addTips(MemberFiles member, List<Tip> tips) throws IOException {
    var rest = new ArrayList<>(member.saved().stamped());
    while (!rest.isEmpty()) {
      Stamped newest = rest.stream().max(Comparator.comparingLong(Stamped::index)).orElseThrow();
      Tip tip = read(member.owner(), newest, rest);
      tips.add(tip);
      rest.removeIf(file -> tip.lineage.contains(file.stamp().epoch(), file.index()));
    }
  }

  private Tip read(Owner owner, Stamped tip, List<Stamped> files) throws IOException {
    Stamp stamp = tip.stamp();
    var alike = files.stream().filter(file -> file.stamp().epoch() == stamp.epoch());
    for (Stamped file : alike.limit(ATTEMPTS).toList()) {
      try {
        if (!locked.contains(file.stamp().recipients())) {
          Lineage lineage = SegmentReader.lineage(destination, owner, file.path());
          if (lineage.contains(stamp.epoch(), tip.index())) {
            return new Tip(owner.clusterId(), tip, lineage.upTo(tip.index()), "");
          }
        }
      } catch (IOException unreadable) {
        if (unreadable instanceof AccessFailure access) {
          if (access.kind() != AccessFailure.Kind.NO_KEY
              && !(mayBeDenied && access.kind() == AccessFailure.Kind.DENIED)) {
            throw unreadable;
          }
          locked.add(file.stamp().recipients());
        }
        failure = String.valueOf(unreadable.getMessage());
      }
    }
    var named = List.of(new Epoch(stamp.epoch(), 0, tip.index(), 0, 0));
    var lineage = new Lineage(stamp.timeline(), 0, List.of(), named, 0);
    return new Tip(owner.clusterId(), tip, lineage, "unreadable: " + failure);
  }

  /// A tip with the epochs that its lineage has dropped.
  private Tip extended(Tip tip, List<Tip> all) {
    if (!tip.lineage.hasDroppedEpochs()) {
      return tip;
    }
    var files = members.stream().filter(each -> each.owner().clusterId() == tip.clusterId).toList();
    var ids = new HashSet<>(Set.of(tip.lineage.timeline()));
    all.stream()
        .filter(each -> tip.isUpgraded() && each.isUpgraded())
        .forEach(each -> ids.add(each.lineage.timeline()));
    Lineage presumed = AgedFiles.extend(tip.lineage, files, ids);
    var past = all.stream().filter(each -> each.isIn(presumed)).toList();
    boolean hasFork = past.stream().anyMatch(one -> past.stream().anyMatch(one::hasForkedFrom));
    return new Tip(
        tip.clusterId,
        tip.file,
        hasFork ? AgedFiles.extend(tip.lineage, files, Set.of()) : presumed,
        "");
  }

  /// Gives a fork an id of its own if no epoch shows any more where it has begun.
  private static void distinguish(List<TimelineFiles> timelines) {
    var taken = new HashSet<List<Long>>();
    timelines.replaceAll(each -> {
      if (taken.add(List.of(each.clusterId(), each.id())) || each.lineage().recorded() == 0) {
        return each;
      }
      Beginning old = each.beginning();
      long id = Stamp.hash(Long.toHexString(each.lineage().epochs().getLast().id()));
      var own =
          new Beginning(
              id, old.millis(), old.revision(), "a fork of timeline %016x".formatted(old.id()));
      return new TimelineFiles(each.clusterId(), each.lineages(), own, each.members());
    });
  }

  private void place(Tip tip) {
    List<Branch> taking = branches.stream().filter(branch -> branch.takes(tip)).toList();
    taking.forEach(branch -> branch.tips.add(tip));
    if (taking.isEmpty()) {
      branches.add(new Branch(new ArrayList<>(List.of(tip))));
    }
  }

  private TimelineFiles timeline(Branch branch) {
    long clusterId = branch.tip().clusterId;
    var files =
        members.stream()
            .filter(member -> member.owner().clusterId() == clusterId)
            .map(member -> member.in(branch::has))
            .filter(member -> !member.backups().isEmpty() || !member.segments().isEmpty());
    var lineages = branch.tips.stream().map(Tip::lineage).toList();
    return new TimelineFiles(clusterId, lineages, beginning(branch), files.toList());
  }

  private Beginning beginning(Branch branch) {
    Lineage own = branch.tip().lineage;
    Optional<Epoch> fork =
        branches.stream()
            .filter(other -> !other.equals(branch) && other.tip().failure.isEmpty())
            .flatMap(other -> firstAfterFork(own, other.tip().lineage).stream())
            .max(Comparator.comparingInt(epoch -> own.indexOf(epoch.id())));
    if (fork.isPresent()) {
      Epoch first = fork.get();
      String text = "a copy or rollback of timeline %016x after revision %d";
      return new Beginning(
          first.id(),
          first.millis(),
          first.revision(),
          text.formatted(own.timeline(), first.revision()));
    }
    // Members that were upgraded at different times know different first epochs.
    long id = branch.tips.stream().mapToLong(tip -> tip.lineage.timeline()).min().orElseThrow();
    if (own.origins().isEmpty()) {
      String unread = branch.tip().failure;
      return new Beginning(id, own.bornMillis(), 0, unread.isEmpty() ? "no known parent" : unread);
    }
    var parent = own.origins().getFirst();
    return new Beginning(
        id,
        own.bornMillis(),
        own.isComplete() ? own.epochs().getFirst().revision() : parent.revision(),
        "continues timeline %016x from revision %d"
            .formatted(parent.timeline(), parent.revision()));
  }

  /// The first epoch that a log has after it has forked from another; empty if it has not.
  private static Optional<Epoch> firstAfterFork(Lineage own, Lineage other) {
    int common = own.epochs().size() - 1;
    while (common >= 0 && other.indexOf(own.epochs().get(common).id()) < 0) {
      common--;
    }
    if (common < 0 || common == own.epochs().size() - 1) {
      return Optional.empty();
    }
    Epoch next = own.epochs().get(common + 1);
    int theirs = other.indexOf(own.epochs().get(common).id());
    int order =
        Long.compare(own.epochs().get(common).lastIndex(), other.epochs().get(theirs).lastIndex());
    if (order == 0 && theirs + 1 < other.epochs().size()) {
      // The copy was made of a stopped member, so the one that has started first is the original.
      order =
          Comparator.comparingLong(Epoch::millis)
              .thenComparingLong(Epoch::id)
              .compare(other.epochs().get(theirs + 1), next);
    }
    return order < 0 ? Optional.of(next) : Optional.empty();
  }

  private void split(MemberFiles line, List<TimelineFiles> timelines) {
    var sources = new HashMap<SavedBackup, Lineage.Origin>();
    var byTimeline = new TreeMap<Long, List<SavedBackup>>();
    for (SavedBackup backup : line.backups()) {
      Optional<Lineage.Origin> source = backup.source(destination);
      source.ifPresent(found -> sources.put(backup, found));
      long id = source.map(Lineage.Origin::timeline).orElse(0L);
      byTimeline.computeIfAbsent(id, _ -> new ArrayList<>()).add(backup);
    }
    byTimeline.forEach((id, backups) -> {
      MemberFiles files = line.with(backups::contains, _ -> false, _ -> id == 0);
      var named = backups.stream().flatMap(b -> Stream.ofNullable(sources.get(b))).toList();
      join(files, named, timelines);
    });
  }

  /// @param sources those that the backups of the line name, all of one timeline
  private static void join(
      MemberFiles line, List<Lineage.Origin> sources, List<TimelineFiles> timelines) {
    List<TimelineFiles> fitting =
        timelines.stream().filter(timeline -> fits(line, sources, timeline)).toList();
    // A proven source can be from before a fork, and then belongs to both sides.
    if (fitting.size() == 1 || (!fitting.isEmpty() && !sources.isEmpty())) {
      timelines.replaceAll(each -> fitting.contains(each) ? each.plus(line) : each);
      return;
    }
    long named = sources.isEmpty() ? 0 : sources.getFirst().timeline();
    boolean isFree = named != 0 && timelines.stream().noneMatch(each -> each.id() == named);
    long id = isFree ? named : Stamp.hash(line.backups().getLast().name());
    var beginning = new Beginning(id, 0, 0, named == 0 ? OLDER : "its labels are missing");
    timelines.add(new TimelineFiles(line.owner().clusterId(), List.of(), beginning, List.of(line)));
  }

  private static boolean fits(
      MemberFiles line, List<Lineage.Origin> sources, TimelineFiles timeline) {
    if (sources.isEmpty()) {
      return timeline.lineage().bornMillis() <= line.lastMillis()
          && UnstampedFiles.fits(line, timeline.members());
    }
    return timeline.lineages().isEmpty()
        ? timeline.id() == sources.getFirst().timeline()
        : sources.stream().allMatch(s -> timeline.lineages().stream().anyMatch(l -> l.contains(s)));
  }
}
