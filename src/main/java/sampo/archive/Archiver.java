package sampo.archive;

import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.destination.Destination;
import sampo.destination.Upload;
import sampo.history.TimeMark;
import sampo.state.mvcc.Store;
import sampo.state.mvcc.StoreTail.Cut;
import sampo.state.mvcc.StoreTail.Position;

/// Appends the changes of a member's store to its archive. The store is the only buffer, so a slow
/// destination costs neither memory nor disk space, and the applier never waits.
///
/// 1. After startup, the member waits until it has all commits, and lists its files. If its store
///    does not continue the last segment, it begins a new history.
/// 2. Every [#INTERVAL], and before a compaction takes effect on unread revisions, it writes a
///    segment from the end of the last one to the current state.
/// 3. If those revisions are compacted, that is a gap: an empty segment begins a new chain.
/// 4. A new chain needs a backup, which the caller saves when it sees [#awaitedBackup].
///
/// One thread calls [#tick] and [#flush]. The other methods are thread-safe.
public final class Archiver {

  /// The time between two segments. With the time for a confirmation and an upload, it is the most
  /// that is lost with all members.
  public static final Duration INTERVAL = Duration.ofSeconds(5);

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");
  private static final int MARKS_PER_READ = 1024;
  private static final long BYTES_PER_SPACE_CHECK = 8 << 20;

  /// The member whose store is archived.
  public interface Member {
    /// Whether a leader has confirmed, within a short timeout, that the store has all commits from
    /// before this call.
    boolean confirm() throws InterruptedException;

    /// @throws IOException if the store may be corrupt, or the destination lacks the space
    void requireWritable(long bytes) throws IOException;
  }

  /// The first position of a chain.
  public record Start(int history, long index) {}

  /// Revisions that no segment has.
  ///
  /// @param millis the time until which the archive before the gap is complete
  public record Gap(long firstRevision, long lastRevision, long millis) {}

  private final Destination destination;
  private final Owner owner;
  private final Store store;
  private final Member member;
  private final InstantSource clock;

  /// The position at the first confirmation. Later writes can hide that a cluster was emptied.
  private @Nullable Position firstConfirmed;

  private long confirmedMillis;
  private Instant lastAttempt = Instant.EPOCH;
  private boolean hasFailed;
  private boolean hasListed;
  private int lastHistory;

  /// The chain of [#last] while that is of an earlier process, and not compared with the store.
  private @Nullable Start resumed;

  private volatile @Nullable Segment last;
  private volatile @Nullable Start start;
  private volatile @Nullable Start backedUp;
  private volatile @Nullable Gap gap;
  private final LongAdder gaps = new LongAdder();
  private final LongAdder bytes = new LongAdder();

  /// Begins to keep the changes of the store, until [#stop].
  public Archiver(
      Destination destination,
      Owner owner,
      Store store,
      Member member,
      InstantSource clock,
      LongSupplier nanoTime) {
    this.destination = destination;
    this.owner = owner;
    this.store = store;
    this.member = member;
    this.clock = clock;
    store.tail().start(new HashSet<>(SegmentFormat.TABLES), nanoTime);
  }

  public void stop() {
    store.tail().stop();
  }

  /// Writes the next segments if they are due. After a failure, the next call retries.
  ///
  /// @return whether they were due
  public boolean tick() throws IOException, InterruptedException {
    Instant now = clock.instant();
    boolean isUrgent = !hasFailed && store.tail().isUrgent();
    if (!isUrgent && Duration.between(lastAttempt, now).abs().compareTo(INTERVAL) < 0) {
      return false;
    }
    lastAttempt = now;
    hasFailed = true;
    if (member.confirm()) {
      confirmedMillis = now.toEpochMilli();
      if (firstConfirmed == null) {
        var view = store.view();
        firstConfirmed = new Position(view.appliedIndex(), view.revision());
      }
    }
    flush();
    hasFailed = false;
    return true;
  }

  /// Writes all that the store has applied. Does nothing before the first confirmation.
  public void flush() throws IOException, InterruptedException {
    if (firstConfirmed == null) {
      return;
    }
    if (!hasListed) {
      resume(firstConfirmed);
    }
    for (boolean isDone = false; !isDone; ) {
      try (Cut cut = store.tail().next()) {
        append(cut);
        store.tail().released(cut.position());
        isDone = cut.isNewest();
      }
    }
  }

  private void resume(Position confirmed) throws IOException {
    destination.discardUnfinished(owner.directory());
    var files = MemberFiles.list(destination, owner);
    lastHistory = files.lastHistory();
    hasListed = true;
    List<Chain> chains = files.chains().stream().filter(c -> c.history() == lastHistory).toList();
    if (chains.isEmpty()) {
      return;
    }
    Chain chain = chains.getLast();
    long revision =
        files.backupsOf(lastHistory).stream()
            .mapToLong(SavedBackup::revision)
            .reduce(chain.end().revision(), Math::max);
    if (confirmed.index() < chain.end().index() || confirmed.revision() < revision) {
      logFork(revision);
      return;
    }
    last = chain.segments().getLast();
    resumed = new Start(lastHistory, chain.start().index());
    backedUp = files.hasBackupFor(chain) ? resumed : null;
    if (chains.size() > 1 && backedUp == null) {
      Chain before = chains.get(chains.size() - 2);
      gap = new Gap(before.end().revision() + 1, chain.start().revision(), before.until());
    }
  }

  private void logFork(long revision) {
    LOGGER.warn(
        "the store does not continue the archive in {}, which ends at revision {}: the cluster was"
            + " emptied or restored. A new history begins, and the last state of the old one stays",
        destination,
        revision);
  }

  private void append(Cut cut) throws IOException {
    Segment before = last;
    if (before != null && cut.position().index() < before.to().index()) {
      return;
    }
    if (before != null && resumed != null) {
      if (continues(cut, before)) {
        start = resumed;
      } else {
        logFork(before.to().revision());
        before = null;
        last = null;
        gap = null;
      }
      resumed = null;
    }
    if (before == null) {
      begin(lastHistory + 1, cut);
    } else if (cut.hasRowsFrom(before.to().revision() + 1)) {
      extend(before, cut);
    } else {
      begin(before.history(), cut);
      var found = new Gap(before.to().revision() + 1, cut.position().revision(), before.until());
      gap = found;
      gaps.increment();
      LOGGER.error(
          "the archive in {} has a gap from revision {} to {}, because a compaction came before"
              + " they could be archived. A new backup closes it",
          destination,
          found.firstRevision(),
          found.lastRevision());
    }
  }

  private static boolean continues(Cut cut, Segment segment) {
    int found = fingerprint(cut, segment.to().revision());
    return cut.position().revision() >= segment.to().revision()
        && (found == 0 || segment.fingerprint() == 0 || found == segment.fingerprint());
  }

  private static int fingerprint(Cut cut, long revision) {
    var crc = new CRC32C();
    if (cut.hasRowsFrom(revision)) {
      cut.seekRevision(revision);
      var _ =
          cut.visit(
              (key, value) -> {
                crc.update(key);
                crc.update(value);
                return false;
              });
    }
    return (int) crc.getValue();
  }

  private void begin(int history, Cut cut) throws IOException {
    write(history, cut.position(), cut, cut.isNewest() ? confirmedMillis : 0);
    start = new Start(history, cut.position().index());
  }

  private void extend(Segment before, Cut cut) throws IOException {
    // A pinned state is older than the confirmation, so it proves nothing about later times.
    long until = cut.isNewest() ? confirmedMillis : before.until();
    if (cut.position().equals(before.to()) && until == before.until()) {
      return;
    }
    write(before.history(), before.to(), cut, until);
    // Before unknown changes of tables, an empty segment tells until when there were none.
    if (before.isEmpty()
        && (cut.position().equals(before.to()) || cut.changesAfter(before.to().index()) != null)) {
      destination.delete(owner.directory() + before.name());
    }
  }

  private void write(int history, Position from, Cut cut, long until) throws IOException {
    Position to = cut.position();
    List<TimeMark> marks = marks(from.revision(), to.revision());
    var times = new LongSummaryStatistics();
    for (TimeMark mark : marks) {
      times.accept(mark.firstMillis());
      times.accept(mark.lastMillis());
    }
    long earliest = marks.isEmpty() ? 0 : times.getMin();
    long latest = marks.isEmpty() ? 0 : times.getMax();
    var segment =
        new Segment(history, from, to, earliest, latest, until, fingerprint(cut, to.revision()));
    long estimate = store.fileBytes(from.revision() + 1, to.revision());
    member.requireWritable(estimate);
    try (Upload upload = destination.create(owner.directory() + segment.name(), estimate)) {
      var out = new CheckedSpace(upload);
      var writer = new SegmentWriter(out, owner, segment);
      writer.marks(marks);
      if (!segment.isEmpty()) {
        writeTables(writer, from, cut);
      }
      writer.finish(cut);
      upload.commit();
      bytes.add(out.written);
    }
    last = segment;
  }

  private void writeTables(SegmentWriter writer, Position from, Cut cut) throws IOException {
    var changes = cut.changesAfter(from.index());
    if (changes == null) {
      writer.allTables(cut, clock.millis());
    } else {
      writer.changes(changes);
    }
  }

  /// The times of the revisions above `after` and up to `to`.
  private List<TimeMark> marks(long after, long to) {
    var marks = new ArrayList<TimeMark>();
    for (long done = after; done < to; ) {
      long before = done;
      for (TimeMark mark : store.times().marks(done + 1, MARKS_PER_READ)) {
        if (mark.after() < Math.min(to, mark.last())) {
          marks.add(mark.upTo(to));
        }
        done = mark.last();
      }
      done = done > before ? done : to;
    }
    return marks;
  }

  /// Checks the free space while a segment is written, because its size is only estimated.
  private final class CheckedSpace extends OutputStream {
    private final OutputStream out;
    private long written;

    CheckedSpace(OutputStream out) {
      this.out = out;
    }

    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] chunk, int offset, int length) throws IOException {
      if ((written + length) / BYTES_PER_SPACE_CHECK > written / BYTES_PER_SPACE_CHECK) {
        member.requireWritable(length + BYTES_PER_SPACE_CHECK);
      }
      out.write(chunk, offset, length);
      written += length;
    }
  }

  /// The history that is being written; 0 until it is known.
  public int history() {
    Start current = start;
    return current == null ? 0 : current.history();
  }

  /// The start of the current chain while no backup is at or after it; otherwise null.
  public @Nullable Start awaitedBackup() {
    Start current = start;
    Start saved = backedUp;
    boolean isCovered =
        current != null
            && saved != null
            && saved.history() == current.history()
            && saved.index() >= current.index();
    return isCovered ? null : current;
  }

  /// Notes a new backup with its label.
  public void backedUp(Label label) {
    backedUp = new Start(label.history(), label.position().index());
  }

  /// The last gap that this process has found, or that was open at its startup; null for none.
  public @Nullable Gap gap() {
    return gap;
  }

  /// The number of gaps that this process has found.
  public long gaps() {
    return gaps.sum();
  }

  /// The bytes of the segments that this process has written.
  public long bytes() {
    return bytes.sum();
  }

  /// The time before which all commits are archived, in milliseconds since the epoch; 0 if unknown.
  public long archivedMillis() {
    Segment segment = last;
    return segment == null ? 0 : segment.until();
  }

  /// The newest revision that is archived; 0 if unknown.
  public long archivedRevision() {
    Segment segment = last;
    return segment == null ? 0 : segment.to().revision();
  }
}
