package sampo.archive;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.DoubleConsumer;
import sampo.destination.Destination;
import sampo.history.Times;

/// Reads and verifies all backups and segments of a destination.
public final class ArchiveCheck {

  /// The files of one cluster.
  ///
  /// @param spans what the intact files restore to any second
  public record Cluster(long id, List<Member> members, List<Span> spans) {}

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

  /// @param isLast whether the cluster was emptied or restored after it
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
  private long total;
  private long done;

  private ArchiveCheck(Destination destination, Path scratch, DoubleConsumer progress) {
    this.destination = destination;
    this.scratch = scratch;
    this.progress = progress;
  }

  /// @param progress receives the fraction of the files that is done
  /// @throws IOException if the files cannot be listed
  public static List<Cluster> run(Destination destination, Path scratch, DoubleConsumer progress)
      throws IOException {
    var check = new ArchiveCheck(destination, scratch, progress);
    var all = new ArrayList<MemberFiles>();
    for (Owner owner : Archive.owners(destination)) {
      all.add(MemberFiles.list(destination, owner));
      check.total += all.getLast().backups().size() + all.getLast().segments().size();
    }
    var clusters = new ArrayList<Cluster>();
    for (long id : all.stream().map(files -> files.owner().clusterId()).distinct().toList()) {
      var own = all.stream().filter(files -> files.owner().clusterId() == id).toList();
      var members = own.stream().map(check::member).toList();
      var histories = Histories.of(destination, scratch, own).reversed();
      clusters.add(
          new Cluster(
              id, members, histories.stream().flatMap(h -> Span.of(h.chains()).stream()).toList()));
    }
    return clusters;
  }

  /// Checks the files of a member, and removes from `files` those that are unreadable.
  private Member member(MemberFiles files) {
    var corrupt = new ArrayList<String>();
    var backups = new ArrayList<Backup>();
    for (SavedBackup saved : files.backups().reversed()) {
      if (!isIntact(() -> backups.add(backup(files, saved)), corrupt)) {
        files.remove(saved);
      }
    }
    for (Segment segment : List.copyOf(files.segments())) {
      if (!isIntact(() -> read(files.owner(), segment), corrupt) && !segment.isEmpty()) {
        files.segments().remove(segment);
      }
    }
    return new Member(
        files.owner().member(),
        backups,
        files.segments().size(),
        files.bytes(),
        gaps(files),
        corrupt);
  }

  private interface Reading {
    void run() throws IOException;
  }

  private boolean isIntact(Reading reading, List<String> corrupt) {
    try {
      reading.run();
      return true;
    } catch (NoSuchFileException deletedMeanwhile) {
      return false;
    } catch (IOException unreadable) {
      corrupt.add(String.valueOf(unreadable.getMessage()));
      return false;
    } finally {
      progress.accept(++done / (double) total);
    }
  }

  private Backup backup(MemberFiles files, SavedBackup saved) throws IOException {
    try (var file = saved.open(destination, scratch)) {
      var content = saved.verify(file, destination);
      boolean endsHistory =
          saved.history() > 0
              && saved.history() < files.lastHistory()
              && saved.equals(files.backupsOf(saved.history()).getLast());
      return new Backup(
          saved.name(),
          saved.at(),
          content.revision(),
          content.status().keys(),
          saved.isLast() || endsHistory);
    }
  }

  private void read(Owner owner, Segment segment) throws IOException {
    try (var reader = SegmentReader.open(destination, owner, segment)) {
      while (reader.next() != null) {}
    }
  }

  /// The gaps between chains, and before a first chain that has lost its beginning.
  private static List<Gap> gaps(MemberFiles files) {
    var gaps = new ArrayList<Gap>();
    Chain before = null;
    for (Chain chain : files.chains()) {
      var backups = files.backupsOf(chain.history());
      var closing = backups.stream().filter(b -> b.index() >= chain.start().index()).findFirst();
      long last = closing.map(b -> b.revision() - 1).orElse(chain.end().revision());
      if (before != null && before.history() == chain.history()) {
        long first = before.end().revision() + 1;
        var from = Instant.ofEpochMilli(before.lastMillis());
        gaps.add(new Gap(first, Math.max(first, last), from, closing.isPresent()));
      } else if (closing.isEmpty() && !backups.isEmpty()) {
        var from = Instant.ofEpochMilli(backups.getLast().millis());
        gaps.add(new Gap(backups.getLast().revision() + 1, last, from, false));
      }
      before = chain;
    }
    return gaps;
  }
}
