package sampo.backup.archive;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.DoubleConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import sampo.backup.destination.AccessFailure;
import sampo.backup.destination.Destination;
import sampo.history.Times;

/// Reads and verifies all backups and segments of a destination.
public final class ArchiveCheck {

  /// The files of one timeline of a cluster.
  ///
  /// @param spans what the intact files restore to any second
  /// @param locked the number of files for which a key or a permission is missing. Their content is
  ///   unknown, so they leave no gap, and are in no span
  public record Cluster(
      long id, Candidate timeline, List<Member> members, List<Span> spans, long locked) {}

  /// The files of one member.
  ///
  /// @param backups the intact ones, oldest first
  /// @param corrupt a message for each file that is unreadable
  public record Member(
      String name,
      List<Backup> backups,
      int segments,
      long bytes,
      List<Gap> gaps,
      List<String> corrupt) {}

  /// @param isLast whether a later timeline has taken the place of its own
  public record Backup(String file, Instant time, long revision, long keys, boolean isLast) {}

  /// Revisions that cannot be restored from the files of a member.
  ///
  /// @param from the time until which the archive before it is complete
  /// @param isClosed whether a backup follows, from which later revisions can be restored
  public record Gap(long firstRevision, long lastRevision, Instant from, boolean isClosed) {

    @Override
    public String toString() {
      return "revisions %d to %d, after %s; %s"
          .formatted(
              firstRevision,
              lastRevision,
              Times.format(from),
              isClosed ? "closed by a backup" : "no backup has closed it");
    }
  }

  private final Destination destination;
  private final Path scratch;
  private final DoubleConsumer progress;

  /// The results by the paths of the files, some of which belong to several timelines.
  private final Map<String, Backup> backups = new HashMap<>();

  private final Map<String, String> corrupt = new HashMap<>();
  private final Set<String> locked = new HashSet<>();
  private long total;
  private long done;

  private ArchiveCheck(Destination destination, Path scratch, DoubleConsumer progress) {
    this.destination = destination;
    this.scratch = scratch;
    this.progress = progress;
  }

  /// @param progress receives the fraction of the files that is done
  /// @return the timelines in the order in which they have begun
  /// @throws IOException if the files cannot be listed
  public static List<Cluster> run(Destination destination, Path scratch, DoubleConsumer progress)
      throws IOException {
    var check = new ArchiveCheck(destination, scratch, progress);
    var all = new ArrayList<MemberFiles>();
    for (Owner owner : Archive.owners(destination)) {
      all.add(MemberFiles.list(destination, owner, true));
      check.total += all.getLast().backups().size() + all.getLast().segments().size();
    }
    List<TimelineFiles> timelines = Archive.relevant(TimelineSorter.sort(destination, all));
    for (MemberFiles files : all) {
      check.read(files);
    }
    return timelines.stream().map(timeline -> check.cluster(timeline, timelines)).toList();
  }

  private void read(MemberFiles files) throws IOException {
    for (SavedBackup saved : files.backups()) {
      check(saved.name(), () -> backups.put(saved.name(), backup(saved)));
    }
    var threads = Executors.newFixedThreadPool(SegmentStream.PARALLEL_READS);
    try {
      var reads = new ArrayDeque<Future<Boolean>>();
      files.segments().forEach(each -> reads.add(threads.submit(() -> read(files.owner(), each))));
      for (Segment segment : files.segments()) {
        var read = reads.remove();
        check(files.owner().directory() + segment.name(), () -> SegmentStream.await(read));
      }
    } finally {
      threads.shutdownNow();
    }
  }

  private interface Reading {
    void run() throws IOException;
  }

  private void check(String path, Reading reading) throws IOException {
    try {
      reading.run();
    } catch (NoSuchFileException deletedMeanwhile) {
      // Retention or a merge has removed it, and the listing was consistent with it.
    } catch (IOException unreadable) {
      if (unreadable instanceof AccessFailure access
          && access.kind() == AccessFailure.Kind.UNAVAILABLE) {
        throw unreadable;
      }
      if (AccessFailure.isCauseOf(unreadable)) {
        locked.add(path);
      }
      corrupt.put(path, String.valueOf(unreadable.getMessage()));
    }
    progress.accept(++done / (double) total);
  }

  private Backup backup(SavedBackup saved) throws IOException {
    try (var file = saved.open(destination, scratch)) {
      var content = saved.verify(file, destination);
      return new Backup(
          saved.name(), saved.at(), content.revision(), content.status().keys(), saved.isLast());
    }
  }

  private boolean read(Owner owner, Segment segment) throws IOException {
    try (var reader = SegmentReader.open(destination, owner, segment)) {
      while (reader.next() != null) {}
    }
    return true;
  }

  private Cluster cluster(TimelineFiles timeline, List<TimelineFiles> all) {
    boolean hasEnded =
        all.stream().anyMatch(other -> !other.equals(timeline) && other.follows(timeline));
    var members = new ArrayList<Member>();
    var chains = new ArrayList<Chain>();
    for (MemberFiles files : timeline.members()) {
      String directory = files.owner().directory();
      MemberFiles intact =
          files.with(
              backup -> backups.containsKey(backup.name()),
              _ -> true,
              each -> each.isEmpty() || !corrupt.containsKey(directory + each.name()));
      members.add(member(files, intact, hasEnded));
      chains.addAll(intact.chains());
    }
    long unknown =
        timeline.members().stream().flatMap(ArchiveCheck::paths).filter(locked::contains).count();
    return new Cluster(
        timeline.clusterId(), timeline.candidate(), members, Span.of(chains), unknown);
  }

  private static Stream<String> paths(MemberFiles files) {
    return Stream.concat(
        files.backups().stream().map(SavedBackup::name),
        files.segments().stream().map(each -> files.owner().directory() + each.name()));
  }

  private Member member(MemberFiles files, MemberFiles intact, boolean hasEnded) {
    var saved =
        new ArrayList<>(
            intact.backups().stream().map(SavedBackup::name).map(backups::get).toList());
    saved.sort(Comparator.comparingLong(Backup::revision).thenComparing(Backup::time));
    if (hasEnded && !saved.isEmpty()) {
      Backup last = saved.removeLast();
      saved.add(new Backup(last.file, last.time, last.revision, last.keys, true));
    }
    Predicate<String> mayBeIntact = path -> locked.contains(path) || !corrupt.containsKey(path);
    MemberFiles possible =
        files.with(
            backup -> backups.containsKey(backup.name()) || locked.contains(backup.name()),
            _ -> true,
            each -> each.isEmpty() || mayBeIntact.test(files.owner().directory() + each.name()));
    return new Member(
        files.owner().member(),
        saved,
        intact.segments().size(),
        files.bytes(),
        gaps(possible),
        paths(files).filter(corrupt::containsKey).map(corrupt::get).toList());
  }

  /// The gaps between chains, and before a first chain that has lost its beginning or its backup.
  private static List<Gap> gaps(MemberFiles files) {
    var gaps = new ArrayList<Gap>();
    List<SavedBackup> backups = files.backups();
    Chain before = null;
    for (Chain chain : files.chains()) {
      var closing = backups.stream().filter(b -> b.index() >= chain.start().index()).findFirst();
      long last = closing.map(b -> b.revision() - 1).orElse(chain.end().revision());
      if (before != null) {
        long first = before.end().revision() + 1;
        var from = Instant.ofEpochMilli(before.lastMillis());
        gaps.add(new Gap(first, Math.max(first, last), from, closing.isPresent()));
      } else if (closing.isEmpty()) {
        long first =
            backups.isEmpty() ? chain.start().revision() : backups.getLast().revision() + 1;
        long millis =
            backups.isEmpty() ? chain.segments().getFirst().until() : backups.getLast().millis();
        gaps.add(new Gap(first, Math.max(first, last), Instant.ofEpochMilli(millis), false));
      }
      before = chain;
    }
    return gaps;
  }
}
