package sampo.state.mvcc;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.AbstractList;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import sampo.history.ClockReading;
import sampo.history.HistoryException;
import sampo.history.Moment;
import sampo.history.OpenMark;
import sampo.history.RevisionFinder;
import sampo.history.TimeMark;
import sampo.history.WallClock;
import sampo.storage.Backend;

/// The times at which revisions were written: the newest [TimeMark]s, each in a row. They are
/// written in the batch of their revisions, outlive compactions, and are in no hash, because
/// members of older releases do not have them. The public methods are thread-safe.
///
/// The key of a row is [RowKey#FIRST_TIME] and the inverted number of the mark, so the newest row
/// comes first. The value is the number of the first mark since the clock last stepped (8 bytes),
/// and the mark.
public final class RevisionTimes {

  /// The number of marks that are kept: 6 days of writes in every second, in about 20 MB.
  static final int MAX_MARKS = 1 << 19;

  /// Old marks are deleted this many at a time, and this many late for readers that are running.
  private static final int CHUNK = 1024;

  /// The first mark of each chunk stays as a sample, for a retention that is longer than the marks
  /// cover. This many are kept: two years of writes in every second.
  static final int MAX_SAMPLES = 1 << 16;

  private final Backend backend;
  private final LongSupplier revision;
  private volatile OpenMark newest = OpenMark.NONE;

  /// The steps that this member's clock had made when the newest mark was published.
  private volatile long steppedAtNewest = WallClock.SYSTEM.read().stepped();

  /// @param revision the published revision of the store
  RevisionTimes(Backend backend, LongSupplier revision) {
    this.backend = backend;
    this.revision = revision;
    recover(revision.getAsLong());
  }

  /// Finds the newest mark, and removes the revisions that [Recovery] has rolled back.
  private void recover(long recovered) {
    var stale = new ArrayList<byte[]>();
    backend.scan(
        RowKey.FIRST_TIME,
        (row, value) -> {
          if (!RowKey.isTime(row)) {
            return false;
          }
          OpenMark found = parse(~ByteBuffer.wrap(row).getLong(RowKey.FIRST_TIME.length), value);
          if (found.mark().last() > recovered && found.mark().after() >= recovered) {
            return stale.add(row);
          }
          newest = found;
          return false;
        });
    if (!stale.isEmpty()) {
      backend.write(sink -> stale.forEach(sink::delete), true);
    }
    if (newest.mark().last() > recovered) {
      newest = OpenMark.of(newest.number(), newest.runStart(), newest.mark().upTo(recovered));
      backend.write(sink -> write(newest, sink), true);
    }
  }

  OpenMark newest() {
    return newest;
  }

  /// The time of the newest revision, in milliseconds since 1970; 0 if it is not recorded.
  public long lastMillis() {
    long current = revision.getAsLong();
    TimeMark mark = newest.mark();
    return mark.last() >= current ? mark.lastMillis() : 0;
  }

  /// To be called after the mark is written, and before its revisions are published.
  void publish(OpenMark written) {
    if (!written.equals(newest)) {
      steppedAtNewest = WallClock.SYSTEM.read().stepped();
    }
    newest = written;
  }

  static void write(OpenMark open, Backend.Sink sink) {
    byte[] mark = open.mark().toBytes();
    sink.put(
        key(open.number()),
        ByteBuffer.allocate(Long.BYTES + mark.length).putLong(open.runStart()).put(mark).array());
  }

  /// Deletes the marks that are too old once the mark `number` is begun.
  static void trim(long number, Backend.Sink sink) {
    long end = number - MAX_MARKS - CHUNK;
    if (end > 0 && number % CHUNK == 0) {
      for (long old = end - CHUNK + 1; old < end; old++) {
        sink.delete(key(old));
      }
      long sample = number - (long) MAX_SAMPLES * CHUNK;
      if (sample >= 0) {
        sink.delete(key(sample));
      }
    }
  }

  private static byte[] key(long number) {
    return ByteBuffer.allocate(RowKey.FIRST_TIME.length + Long.BYTES)
        .put(RowKey.FIRST_TIME)
        .putLong(~number)
        .array();
  }

  private static OpenMark parse(long number, byte[] value) {
    return OpenMark.of(
        number,
        ByteBuffer.wrap(value).getLong(),
        TimeMark.of(Arrays.copyOfRange(value, Long.BYTES, value.length)));
  }

  /// The revision at a moment; see [RevisionFinder#find].
  ///
  /// @param now a reading of [WallClock#SYSTEM]
  public RevisionFinder.Found find(Moment moment, ClockReading now) {
    // The revision is read first, so the marks are at least as new.
    long current = revision.getAsLong();
    var marks = new Marks();
    return new RevisionFinder(marks, marks.steps(), current)
        .find(moment, now, now.stepped() - steppedAtNewest);
  }

  /// A revision that the store had `age` ago or earlier: that of [#find], or else that of a sample.
  ///
  /// @throws HistoryException if the age is ambiguous, or greater than that of all samples
  public long revisionOlderThan(Duration age, ClockReading now) {
    var moment = new Moment.Ago(age);
    try {
      return find(moment, now).revision();
    } catch (HistoryException unknown) {
      if (!unknown.isTooOld()) {
        throw unknown;
      }
      return samplesBackTo(now.millis() - age.toMillis()).find(moment, now, 0).revision();
    }
  }

  /// The revisions between two samples get the time of the later one, so none seems too old.
  private RevisionFinder samplesBackTo(long millis) {
    long current = revision.getAsLong();
    OpenMark last = newest;
    var samples = new ArrayDeque<TimeMark>(last.number() < 0 ? List.of() : List.of(last.mark()));
    long number = Math.floorDiv(last.number() - 1, CHUNK) * CHUNK;
    for (; number >= 0 && samples.getFirst().lastMillis() > millis; number -= CHUNK) {
      byte[] value = backend.get(key(number));
      if (value == null) { // older releases keep no samples
        break;
      }
      TimeMark earlier = parse(number, value).mark();
      samples.addFirst(samples.removeFirst().following(earlier));
      samples.addFirst(earlier);
    }
    return RevisionFinder.of(samples, current);
  }

  /// The mark that contains a revision; null if its time is not recorded.
  public @Nullable TimeMark markOf(long wanted) {
    return marks(wanted, 1).stream().filter(mark -> mark.contains(wanted)).findAny().orElse(null);
  }

  /// The first `max` marks that end at the revision `from` or later. The newest one may still grow.
  public List<TimeMark> marks(long from, int max) {
    var marks = new Marks();
    int low = 0;
    int high = marks.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (marks.get(middle).last() >= from) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return List.copyOf(marks.subList(low, low + Math.min(max, marks.size() - low)));
  }

  /// The marks that are kept at one moment, oldest first. They are read from disk on demand.
  private final class Marks extends AbstractList<TimeMark> {
    private final OpenMark last = newest;
    private final long first = Math.max(0, last.number() - MAX_MARKS + 1);

    @Override
    public int size() {
      return (int) (last.number() + 1 - first);
    }

    @Override
    public TimeMark get(int position) {
      return read(first + position).mark();
    }

    List<Integer> steps() {
      var steps = new ArrayList<Integer>();
      for (long start = last.runStart(); start > first; start = read(start - 1).runStart()) {
        steps.add((int) (start - first));
      }
      return List.copyOf(steps.reversed());
    }

    private OpenMark read(long number) {
      if (number == last.number()) {
        return last;
      }
      byte[] value = backend.get(key(number));
      if (value == null) {
        throw HistoryException.tooOld(
            "this member has lost times of revisions. Give a revision, or use another member");
      }
      return parse(number, value);
    }
  }
}
