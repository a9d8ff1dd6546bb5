package sampo.raft.journal;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import sampo.raft.Entry;
import sampo.raft.EntryId;
import sampo.raft.HardState;
import sampo.raft.TermStarts;

/// The index of the journal: the last entry of the log, the term and vote, the first entry of each
/// term, the members of the cluster, and the events in which each part of the log is found. The
/// entries themselves are only on disk, so the index grows by a few bytes for each interval of the
/// log.
///
/// Every event is checked against the index, both when it is written and when it is replayed. A
/// missing event, an entry at the wrong position or a decreasing term means that the journal is
/// damaged.
///
/// The beginning of the log is removed in this order, so that a crash in between leaves too many
/// events and never too few:
///
/// 1. An event is written that names the new [JournalEvent.Start], which [#compaction] chooses.
/// 2. The events before the start are deleted.
/// 3. A start of the member replays what it finds. [#pastLostEvents] then checks that no event
///    after the start is missing, unless the store has its entries.
public final class JournalIndex {

  /// A range of events that contains each entry of a range of the log exactly once.
  ///
  /// @param firstNumber the first event
  /// @param lastNumber the last event
  /// @param firstIndex the index of the first entry
  /// @param lastIndex the index of the last entry; later entries in these events were replaced
  public record Segment(long firstNumber, long lastNumber, long firstIndex, long lastIndex) {}

  private final long interval;
  private long number;
  private HardState hardState = HardState.INITIAL;
  private EntryId last = EntryId.ZERO;

  /// The first event that the index has, and the entry before the first one of the log.
  private JournalEvent.Start start = JournalEvent.Start.WHOLE;

  /// The first event that is needed, as far as the events say it.
  private long neededFrom = 1;

  /// Whether no event was added yet. Only the first one may follow deleted events.
  private boolean isUntouched = true;

  private final TermStarts terms;

  /// The entries that name the members of the cluster, from the one that counted at the base on.
  private final ArrayList<Entry> memberships = new ArrayList<>();

  private final List<JournalCheckpoint.Point> points = new ArrayList<>();
  private long bytesSincePoint;
  private long bytesSinceCheckpoint;

  /// The index of an empty journal.
  ///
  /// @param interval the size of the log between two points of the index, in bytes
  public JournalIndex(long interval) {
    this(interval, List.of());
  }

  private JournalIndex(long interval, List<EntryId> terms) {
    this.interval = interval;
    this.terms = new TermStarts(terms);
  }

  /// The index that continues from a checkpoint.
  ///
  /// @param interval the size of the log between two points of the index, in bytes
  public static JournalIndex restore(JournalCheckpoint checkpoint, long interval) {
    var index = new JournalIndex(interval, checkpoint.terms());
    index.number = checkpoint.number();
    index.hardState = checkpoint.hardState();
    index.last = checkpoint.last();
    index.points.addAll(checkpoint.points());
    index.start = checkpoint.start();
    index.neededFrom = checkpoint.start().number();
    index.bytesSincePoint = checkpoint.bytesSincePoint();
    index.memberships.addAll(checkpoint.memberships());
    return index;
  }

  public JournalCheckpoint checkpoint() {
    return new JournalCheckpoint(
        number,
        hardState,
        last,
        terms.upTo(last.index()),
        List.copyOf(points),
        bytesSincePoint,
        start,
        List.copyOf(memberships));
  }

  /// The number of the last event.
  public long number() {
    return number;
  }

  public HardState hardState() {
    return hardState;
  }

  /// The last entry of the log.
  public EntryId last() {
    return last;
  }

  /// The number of the last event that may be deleted; 0 for none.
  public long lastObsolete() {
    return start.lastObsolete();
  }

  /// The entry before the first one of the log; [EntryId#ZERO] if nothing was removed.
  public EntryId base() {
    return start.base();
  }

  /// The event to write for these changes.
  ///
  /// @param newHardState null if unchanged
  /// @throws IllegalArgumentException if the entries are not contiguous or leave a gap in the log
  public JournalEvent next(@Nullable HardState newHardState, List<Entry> entries) {
    EntryId previous = last;
    if (!entries.isEmpty()) {
      long before = entries.getFirst().index() - 1;
      if (before < base().index() || before > last.index()) {
        throw new IllegalArgumentException(
            "entries from %d do not follow a log from %s to %s"
                .formatted(before + 1, base(), last));
      }
      previous = idAt(before);
    }
    for (int i = 0; i < entries.size(); i++) {
      if (entries.get(i).index() != previous.index() + 1 + i) {
        throw new IllegalArgumentException(
            "entry " + entries.get(i).id() + " at place " + i + " after " + previous);
      }
    }
    return new JournalEvent(number + 1, newHardState, previous, entries);
  }

  /// The start of the journal after the beginning of the log is removed; null if there is nothing
  /// to remove.
  ///
  /// @param upTo the last index that may be removed
  /// @param keepBytes the size of the end of the log to keep in any case, in bytes
  public JournalEvent.@Nullable Start compaction(long upTo, long keepBytes) {
    int kept = (int) Math.min(points.size(), Math.ceilDiv(keepBytes, interval));
    int first = Math.min(pointAt(upTo + 1), points.size() - 1 - kept);
    return first < 1 ? null : startAt(points.get(first));
  }

  /// The same, but it keeps less if that lets the start pass the events that the disk has lost.
  ///
  /// @param lostNumber the last of these events; 0 for none
  public JournalEvent.@Nullable Start compaction(long upTo, long keepBytes, long lostNumber) {
    JournalEvent.Start usual = compaction(upTo, keepBytes);
    if (lostNumber < (usual == null ? start : usual).number()) {
      return usual;
    }
    var end = new JournalCheckpoint.Point(last.index() + 1, number + 1);
    var first = points.stream().filter(one -> one.number() > lostNumber).findFirst().orElse(end);
    return first.index() <= upTo + 1 ? startAt(first) : usual;
  }

  private JournalEvent.Start startAt(JournalCheckpoint.Point point) {
    EntryId base = idAt(point.index() - 1);
    Entry membership = null;
    for (Entry one : memberships) {
      membership = one.index() <= base.index() ? one : membership;
    }
    return new JournalEvent.Start(point.number(), base, membership);
  }

  /// The start of the journal after the whole log is removed, because a snapshot has brought the
  /// entries up to `base` to the store.
  ///
  /// @param membership the last entry up to `base` that names the members; null if none does
  public JournalEvent.Start replacement(EntryId base, @Nullable Entry membership) {
    return new JournalEvent.Start(number + 1, base, membership);
  }

  /// The event to write for a new start of the journal.
  public JournalEvent next(JournalEvent.Start newStart) {
    EntryId previous = newStart.number() > number ? newStart.base() : last;
    return new JournalEvent(number + 1, hardState, previous, List.of(), newStart);
  }

  /// Adds the next event to the index.
  ///
  /// @throws JournalDamaged if it cannot follow the last one
  public void append(JournalEvent event) {
    if (event.number() != number + 1) {
      skipTo(event);
    } else if (start.number() > neededFrom && event.previous().index() < base().index()) {
      beginWith(event);
    }
    isUntouched = false;
    number = event.number();
    appendHardState(event);
    if (event.start() != null) {
      moveStart(event.start());
    }
    EntryId previous = event.previous();
    if (previous.index() > last.index() || !idAt(previous.index()).equals(previous)) {
      throw new JournalDamaged(
          "event " + number + " follows entry " + previous + ", the log ends at " + last);
    }
    if (event.entries().isEmpty()) {
      return;
    }
    addPoint(previous.index() + 1);
    last = previous;
    for (Entry entry : event.entries()) {
      appendEntry(entry);
    }
  }

  /// Continues after a gap. [#pastLostEvents] checks later whether the missing events were deleted
  /// on purpose.
  private void skipTo(JournalEvent event) {
    if (!isUntouched || event.number() <= number) {
      throw missing(number + 1, event.number());
    }
    hardState = HardState.INITIAL;
    beginWith(event);
  }

  /// Begins the log anew after the entry that an event follows. If only some of the events before
  /// the start were deleted, the others may replace entries of the deleted ones, so that this
  /// happens several times before the start is reached.
  private void beginWith(JournalEvent event) {
    start = new JournalEvent.Start(event.number(), event.previous(), null);
    replaceLog(event.previous());
  }

  private static JournalDamaged missing(long expected, long found) {
    return new JournalDamaged(
        "event " + expected + " is missing, found " + found + " in its place");
  }

  /// The start that passes the events which the disk has lost; null if it has all that are needed.
  ///
  /// @param first the first event on the disk, which a replay from a checkpoint does not read
  /// @param applied the last index that the store has durably
  /// @param membership the last entry up to that index that names the members; null if none does
  /// @throws JournalDamaged if only these events had an entry, or the term and the vote
  public JournalEvent.@Nullable Start pastLostEvents(
      long first, long applied, @Nullable Entry membership) {
    long found = Math.max(first, start.number());
    if (found <= neededFrom) {
      return null;
    }
    boolean countsAtBase = membership != null && membership.index() <= base().index();
    JournalEvent.Start next =
        first > start.number()
            ? compaction(applied, Integer.MAX_VALUE, first - 1)
            : new JournalEvent.Start(found, base(), countsAtBase ? membership : null);
    if (next == null
        || next.number() < found
        || next.base().index() > applied
        || hardState.equals(HardState.INITIAL)) {
      throw missing(neededFrom, found);
    }
    return next;
  }

  /// Notes the start that an event names. During a replay it may be one of an earlier compaction,
  /// whose events are gone already. The points may lie elsewhere than before the restart, because
  /// they depend on the first event that was found.
  private void moveStart(JournalEvent.Start newStart) {
    neededFrom = newStart.number();
    if (newStart.membership() != null) {
      memberships.removeIf(entry -> entry.index() <= newStart.base().index());
      memberships.addFirst(newStart.membership());
    }
    boolean replacesLog = newStart.number() == number;
    if (newStart.number() <= start.number() && !replacesLog) {
      return;
    }
    EntryId base = newStart.base();
    if (replacesLog) {
      replaceLog(base);
    } else if (base.index() > last.index() || !idAt(base.index()).equals(base)) {
      throw new JournalDamaged(
          "event %d removes entries up to %s of a log that ends at %s"
              .formatted(number, base, last));
    }
    start = newStart;
    terms.compactTo(base);
    points.removeIf(point -> point.number() < newStart.number());
    if (last.index() > base.index()
        && (points.isEmpty() || points.getFirst().index() > base.index() + 1)) {
      points.addFirst(new JournalCheckpoint.Point(base.index() + 1, newStart.number()));
    }
  }

  private void replaceLog(EntryId base) {
    points.clear();
    memberships.removeIf(entry -> entry.index() > base.index());
    terms.truncateFrom(0);
    terms.compactTo(base);
    last = base;
  }

  private void appendHardState(JournalEvent event) {
    HardState newHardState = event.hardState();
    if (newHardState == null) {
      return;
    }
    if (newHardState.term() < hardState.term()) {
      throw new JournalDamaged(
          "event "
              + number
              + " goes back from term "
              + hardState.term()
              + " to "
              + newHardState.term());
    }
    hardState = newHardState;
  }

  private void addPoint(long firstIndex) {
    boolean replaces = firstIndex <= last.index();
    if (replaces) {
      points.subList(pointAt(firstIndex - 1) + 1, points.size()).clear();
      terms.truncateFrom(firstIndex);
      memberships.removeIf(entry -> entry.index() >= firstIndex);
    }
    if (replaces || points.isEmpty() || bytesSincePoint >= interval) {
      points.add(new JournalCheckpoint.Point(firstIndex, number));
      bytesSincePoint = 0;
    }
  }

  private void appendEntry(Entry entry) {
    if (entry.term() < Math.max(1, last.term())) {
      throw new JournalDamaged(
          "event " + number + " puts entry " + entry.id() + " after entry " + last);
    }
    if (entry.term() > last.term()) {
      terms.add(entry.id());
    }
    if (entry.kind() == Entry.Kind.MEMBERSHIP) {
      memberships.add(entry);
    }
    last = entry.id();
    bytesSincePoint += entry.size();
    bytesSinceCheckpoint += entry.size();
  }

  /// Whether a checkpoint is due after the last event. If so, the next one is due after `bytes`
  /// more, so this must be called only once for each event.
  ///
  /// @param bytes the size of the log between two checkpoints
  public boolean isCheckpointDue(long bytes) {
    if (bytesSinceCheckpoint < bytes) {
      return false;
    }
    bytesSinceCheckpoint = 0;
    return true;
  }

  /// The first known entry of each term, for the log up to `index`. The first one is the base.
  public List<EntryId> termsUpTo(long index) {
    return terms.upTo(index);
  }

  /// The entries up to `index` that name the members of the cluster. The first one counted at the
  /// base.
  public List<Entry> membershipsUpTo(long index) {
    return memberships.stream().filter(entry -> entry.index() <= index).toList();
  }

  /// The id of the entry at `index`, from the base to the last one.
  public EntryId idAt(long index) {
    return new EntryId(index, terms.termAt(index));
  }

  /// Whether the log contains an entry, or has contained it before a compaction.
  public boolean includes(EntryId id) {
    return id.index() < base().index()
        || (id.index() <= last.index() && idAt(id.index()).equals(id));
  }

  /// Whether the log contains an entry at `index`.
  public boolean contains(long index) {
    return index > base().index() && index <= last.index();
  }

  /// The events that contain the entry at `index` and some after it.
  ///
  /// @throws IllegalArgumentException if the log has no such entry
  public Segment segmentOf(long index) {
    if (!contains(index)) {
      throw new IllegalArgumentException(
          "entry %d of a log from %s to %s".formatted(index, base(), last));
    }
    return segment(pointAt(index));
  }

  /// The segments at the end of the journal that contain at least about the last `bytes` of the
  /// log. Empty only if the journal is empty. If only the log is empty, it is the last event.
  public List<Segment> tail(long bytes) {
    if (points.isEmpty()) {
      return number == 0
          ? List.of()
          : List.of(new Segment(number, number, last.index() + 1, last.index()));
    }
    long wanted = Math.ceilDiv(bytes, interval);
    int from = (int) Math.max(0, points.size() - 1 - wanted);
    var segments = new ArrayList<Segment>(points.size() - from);
    for (int i = from; i < points.size(); i++) {
      segments.add(segment(i));
    }
    return segments;
  }

  private Segment segment(int i) {
    JournalCheckpoint.Point point = points.get(i);
    if (i == points.size() - 1) {
      return new Segment(point.number(), number, point.index(), last.index());
    }
    JournalCheckpoint.Point next = points.get(i + 1);
    return new Segment(point.number(), next.number() - 1, point.index(), next.index() - 1);
  }

  /// The position in `points` of the last one at or before `index`; -1 if there is none.
  private int pointAt(long index) {
    int low = 0;
    int high = points.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (points.get(middle).index() <= index) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low - 1;
  }
}
