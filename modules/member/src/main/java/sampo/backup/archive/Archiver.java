package sampo.backup.archive;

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
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.backup.destination.Destination;
import sampo.backup.destination.Upload;
import sampo.history.TimeMark;
import sampo.raft.Lineage;
import sampo.state.mvcc.Store;
import sampo.state.mvcc.StoreTail.Cut;
import sampo.state.mvcc.StoreTail.Position;

/// Appends the changes of a member's store to its archive. The store is the only buffer, so a slow
/// destination costs neither memory nor disk space, and the applier never waits.
///
/// 1. After startup, the member waits until it has all commits, and lists its files. It continues
///    the last segment that is of its store's past, or else begins a chain with an empty segment.
/// 2. Every [#INTERVAL], and before a compaction takes effect on unread revisions, it writes a
///    segment from the end of the last one to the current state.
/// 3. If those revisions are compacted, that is a gap: an empty segment begins a new chain.
/// 4. An idle store gets an empty segment after its last change, and then every [#IDLE_INTERVAL].
///
/// The caller saves a backup when [Restorable] finds none for the chain.
///
/// One thread calls [#tick] and [#flush]. The other methods are thread-safe.
public final class Archiver {

  /// The time between two segments. With the time for a confirmation and an upload, it is the most
  /// that is lost with all members.
  public static final Duration INTERVAL = Duration.ofSeconds(5);

  /// The time between two segments that only show until when nothing has changed. So the last
  /// minutes of an idle cluster may be restorable only as the newest state, not by their time.
  private static final Duration IDLE_INTERVAL = Duration.ofMinutes(5);

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");
  private static final int MARKS_PER_READ = 1024;
  private static final long BYTES_PER_SPACE_CHECK = 8 << 20;

  /// The member whose store is archived.
  public interface Member {
    /// Whether a leader has confirmed, within a short timeout, that the store has all commits from
    /// before this call. Its lineage has an open epoch then.
    boolean confirm() throws InterruptedException;

    /// @throws IOException if the store may be corrupt, or the destination lacks the space
    void requireWritable(long bytes) throws IOException;
  }

  /// The place of the files.
  ///
  /// @param recipients as [sampo.backup.destination.Encryption#fingerprint]
  public record Target(Destination destination, Owner owner, int recipients, Merger merger) {}

  /// How far the archive is written.
  public static final class Progress {
    private final Segment last;
    private final long chain;
    private final long millis;

    private Progress(Segment last, long chain, long millis) {
      this.last = last;
      this.chain = chain;
      this.millis = millis;
    }

    Segment last() {
      return last;
    }

    /// The number of gaps that this process has left.
    public long chain() {
      return chain;
    }

    /// The time before which all commits are in the segments, in milliseconds since the epoch.
    public long millis() {
      return millis;
    }

    public long revision() {
      return last.to().revision();
    }
  }

  private final Target target;
  private final Destination destination;
  private final Owner owner;
  private final Store store;
  private final Member member;
  private final InstantSource clock;

  private boolean isConfirmed;
  private long confirmedMillis;
  private Instant lastAttempt = Instant.EPOCH;
  private boolean hasFailed;
  private boolean hasListed;

  /// Whether the last segment has shown an idle store.
  private boolean isIdle;

  private volatile @Nullable Progress progress;
  private final LongAdder bytes = new LongAdder();

  /// Begins to keep the changes of the store, until [#stop].
  public Archiver(
      Target target, Store store, Member member, InstantSource clock, LongSupplier nanoTime) {
    this.target = target;
    this.destination = target.destination;
    this.owner = target.owner;
    this.store = store;
    this.member = member;
    this.clock = clock;
    store.tail().start(new HashSet<>(SegmentFormat.TABLES), nanoTime);
  }

  public void stop() {
    store.tail().stop();
    target.merger.close();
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
      isConfirmed = true;
    }
    writeAll(false);
    hasFailed = false;
    return true;
  }

  /// Writes all that the store has applied, and until when it has not changed since.
  public void flush() throws IOException, InterruptedException {
    isIdle = false;
    writeAll(true);
  }

  /// Does nothing before the first confirmation.
  ///
  /// @param isLast whether the member stops, and so cannot wait for the next epoch
  private void writeAll(boolean isLast) throws IOException, InterruptedException {
    if (isConfirmed && !hasListed) {
      resume();
    }
    for (boolean isDone = !isConfirmed; !isDone; ) {
      try (Cut cut = store.tail().next()) {
        Lineage lineage = store.lineage();
        if (lineage.epochs().isEmpty()) {
          return;
        }
        // Between an election and the next proposal, no epoch names the newest entry. If only no-op
        // entries follow the last epoch, the cut also has the state at its end.
        long named = Math.min(lineage.epochs().getLast().lastIndex(), cut.position().index());
        if (named < cut.position().index() && (!isLast || store.lastProposalIndex() > named)) {
          return;
        }
        append(cut, new Position(named, cut.position().revision()), lineage);
        store.tail().released(cut.position());
        isDone = cut.isNewest();
      }
    }
  }

  private void resume() throws IOException {
    var all = MemberFiles.listRecent(destination, owner, false, files -> files.in(store.lineage()));
    MemberFiles own = all.in(store.lineage());
    // An upload under this name may be that of a running twin.
    if (all.without(own).stamped().isEmpty()) {
      destination.discardUnfinished(owner.directory());
    }
    var segments = new ArrayList<>(own.segments());
    segments.addAll(UnstampedFiles.segmentsOf(store, all));
    for (Chain chain : Chain.of(owner, segments, List.of())) {
      progress = new Progress(chain.segments().getLast(), 0, chain.until());
    }
    hasListed = true;
  }

  private void append(Cut cut, Position to, Lineage lineage) throws IOException {
    Progress before = progress;
    if (before != null && to.index() < before.last.to().index()) {
      return;
    }
    if (before == null) {
      write(null, cut, to, cut.isNewest() ? confirmedMillis : 0, lineage);
    } else if (cut.hasRowsFrom(before.revision() + 1)) {
      extend(before, cut, to, lineage);
    } else {
      write(null, cut, to, cut.isNewest() ? confirmedMillis : 0, lineage);
      LOGGER.error(
          "the archive in {} has a gap from revision {} to {}, because a compaction came before"
              + " they could be archived. A new backup closes it",
          destination,
          before.revision() + 1,
          to.revision());
    }
  }

  private void extend(Progress before, Cut cut, Position to, Lineage lineage) throws IOException {
    // A pinned state is older than the confirmation, so it proves nothing about later times.
    long until = cut.isNewest() ? confirmedMillis : before.millis;
    boolean isUnchanged = to.equals(before.last.to());
    long quiet = Math.abs(until - before.last.until());
    if (isUnchanged && (quiet == 0 || (isIdle && quiet < IDLE_INTERVAL.toMillis()))) {
      progress = new Progress(before.last, before.chain, until);
    } else {
      write(before.last, cut, to, until, lineage);
      isIdle = isUnchanged;
    }
  }

  /// @param before null to begin a chain
  private void write(@Nullable Segment before, Cut cut, Position to, long until, Lineage lineage)
      throws IOException {
    Position from = before == null ? to : before.to();
    List<TimeMark> marks = marks(from.revision(), to.revision());
    var times = new LongSummaryStatistics();
    for (TimeMark mark : marks) {
      times.accept(mark.firstMillis());
      times.accept(mark.lastMillis());
    }
    long earliest = marks.isEmpty() ? 0 : times.getMin();
    long latest = marks.isEmpty() ? 0 : times.getMax();
    long previous = before == null ? 0 : before.hash();
    var stamp = Stamp.of(lineage, store.view().keys(), target.recipients, previous);
    var segment = Segment.of(from, to, earliest, latest, until, stamp);
    long estimate = store.fileBytes(from.revision() + 1, to.revision());
    member.requireWritable(estimate);
    try (Upload upload = destination.create(owner.directory() + segment.name(), estimate)) {
      SegmentWriter.header(upload, owner, segment.name(), lineage);
      var out = new CheckedSpace(upload, target.merger.begin(segment));
      try (var compressed = new FastGzip(out)) {
        var writer = SegmentWriter.part(compressed, segment);
        writer.marks(marks);
        if (!segment.isEmpty()) {
          writeTables(writer, from, cut);
        }
        writer.finish(cut);
      }
      upload.commit();
      bytes.add(out.written);
    }
    target.merger.commit(segment, lineage);
    Progress last = progress;
    progress =
        new Progress(segment, last == null ? 0 : last.chain + (before == null ? 1 : 0), until);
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

  /// The fastest level saves most of the space, for a fraction of the CPU time.
  private static final class FastGzip extends GZIPOutputStream {
    FastGzip(OutputStream out) throws IOException {
      super(out, 16 << 10);
      def.setLevel(Deflater.BEST_SPEED);
    }
  }

  /// Writes a segment and its copy. Checks the free space, because the size is only estimated.
  private final class CheckedSpace extends OutputStream {
    private final OutputStream out;
    private final OutputStream copy;
    private long written;

    CheckedSpace(OutputStream out, OutputStream copy) {
      this.copy = copy;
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
      copy.write(chunk, offset, length);
      written += length;
    }
  }

  /// Null until the member has found or written a segment.
  public @Nullable Progress progress() {
    return progress;
  }

  /// The bytes of the segments that this process has written.
  public long bytes() {
    return bytes.sum();
  }
}
