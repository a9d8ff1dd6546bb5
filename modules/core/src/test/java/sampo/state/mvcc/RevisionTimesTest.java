package sampo.state.mvcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.fixture.Defaults;
import sampo.history.ClockReading;
import sampo.history.HistoryException;
import sampo.history.Moment;
import sampo.history.OpenMark;
import sampo.history.RevisionFinder;
import sampo.history.TimeMark;
import sampo.history.WallClock;
import sampo.storage.MemoryBackend;

final class RevisionTimesTest {

  private static final long START = 1_800_000_000_000L;
  private static final ClockReading LATER =
      ClockReading.of(START + Duration.ofDays(100).toMillis());

  private MemoryBackend backend = new MemoryBackend();
  private Store store = open();

  private Store open() {
    return Store.open(backend, Defaults.storeLimits());
  }

  private static void put(Batch batch, String key) {
    var _ = batch.put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build());
  }

  /// Writes one revision at each time, in one batch. A negative time stands for an older leader.
  private void write(String user, long... millis) {
    var batch = store.begin();
    for (long time : millis) {
      put(batch, "k" + batch.revision() % 100);
      if (time >= 0) {
        batch.recordTime(batch.revision() - 1, ClockReading.of(START + time), user);
      }
    }
    batch.commit(store.appliedIndex() + 1, 1);
  }

  private long at(long millis) {
    return store
        .times()
        .find(new Moment.At(Instant.ofEpochMilli(START + millis)), LATER)
        .revision();
  }

  private long ago(int seconds, long now) {
    return store
        .times()
        .find(new Moment.Ago(Duration.ofSeconds(seconds)), ClockReading.of(START + now))
        .revision();
  }

  private void transfer() throws IOException {
    var bytes = new ByteArrayOutputStream();
    try (var source = store.snapshot()) {
      for (byte[] chunk = source.next(); chunk != null; chunk = source.next()) {
        bytes.write(chunk);
      }
    }
    backend = new MemoryBackend();
    var _ = new BackupStream(new ByteArrayInputStream(bytes.toByteArray())).install(backend);
    store = open();
  }

  /// Any result must separate the earlier writes from the later ones, to a second.
  @Test
  void revisionOfTimeIsRightOrRejectedWhateverTheClockDoes() throws IOException {
    int found = 0;
    for (int seed = 0; seed < 60; seed++) {
      var random = new Random(seed);
      backend = new MemoryBackend();
      store = open();
      var times = new ArrayList<Long>();
      long clock = 1_000_000;
      while (times.size() < 150) {
        long[] batch = new long[1 + random.nextInt(4)];
        for (int i = 0; i < batch.length; i++) {
          clock +=
              seed % 2 == 1 && random.nextInt(40) == 0
                  ? -random.nextInt(9000)
                  : random.nextInt(900);
          times.add(batch[i] = clock);
        }
        write("u" + random.nextInt(2), batch);
        switch (random.nextInt(15)) {
          case 0 -> store = open();
          case 1 -> transfer();
          default -> {}
        }
      }
      for (long time = 1_001_000; time < clock + 3000; time += 370) {
        long asked = time;
        try {
          int writes = (int) at(asked) - 1;
          assertThat(times.subList(0, writes)).allMatch(written -> written <= asked);
          assertThat(times.subList(writes, times.size()))
              .allMatch(written -> written > asked - 2000);
          found++;
        } catch (HistoryException rejected) {
          assertThat(seed % 2).as("seed %d: %s", seed, rejected).isOne();
        }
      }
    }
    assertThat(found).isGreaterThan(5000);
  }

  /// One leader, whose clock steps in both directions, also during long silence. Each answer is
  /// checked against the true times of the writes.
  @Test
  void measuredStepsNeverGiveAWrongRevision() throws IOException {
    int found = 0;
    for (int seed = 0; seed < 100; seed++) {
      var random = new Random(seed);
      backend = new MemoryBackend();
      store = open();
      long[] elapsed = {0};
      long[] error = {START};
      var clock = new WallClock(7, () -> elapsed[0] + error[0], () -> elapsed[0]);
      var written = new ArrayList<Long>();
      var shown = new TreeMap<Long, Long>();
      int writesAtStep = 0;
      while (written.size() < 30) {
        elapsed[0] += 1000 * (2 + random.nextInt(40));
        switch (written.isEmpty() ? 9 : random.nextInt(20)) {
          case 0 -> {
            // Two steps between the same two writes are measured only as their sum.
            if (writesAtStep < written.size()) {
              error[0] += (random.nextBoolean() ? 1 : -1) * 60_000L * (1 + random.nextInt(3));
            }
            writesAtStep = written.size();
          }
          case 1 -> transfer();
          case 2, 3, 4, 5, 6, 7, 8 -> shown.put(elapsed[0], elapsed[0] + error[0]);
          default -> {
            var batch = store.begin();
            put(batch, "k");
            batch.recordTime(batch.revision() - 1, clock.read(), "");
            batch.commit(store.appliedIndex() + 1, 1);
            written.add(elapsed[0]);
          }
        }
      }
      for (var then : shown.entrySet()) {
        long wanted = 1 + written.stream().filter(time -> time < then.getKey()).count();
        for (Moment moment :
            List.of(
                new Moment.At(Instant.ofEpochMilli(then.getValue())),
                new Moment.Ago(Duration.ofMillis(elapsed[0] - then.getKey())))) {
          try {
            long revision = store.times().find(moment, clock.read()).revision();
            assertThat(revision).as("seed %d: %s", seed, moment).isEqualTo(wanted);
            found++;
          } catch (HistoryException rejected) {
            assertThat(rejected).hasMessageFindingMatch("ambiguous|future");
          }
        }
      }
    }
    assertThat(found).isGreaterThan(2000);
  }

  @Test
  void oneWriteOfAClockThatWasAheadDoesNotDisableLaterTimes() {
    for (long ahead : new long[] {3_600_000, 365 * 86_400_000L}) {
      backend = new MemoryBackend();
      store = open();
      write("", 10_000, ahead, 20_000, 30_000);
      var found = store.times().find(new Moment.At(Instant.ofEpochMilli(START + 25_000)), LATER);
      assertThat(found.revision()).isEqualTo(4);
      assertThat(found.warning()).contains("wrong clock", "revision 2");
      assertThat(at(40_000)).isEqualTo(5);
      assertThatThrownBy(() -> at(15_000)).hasMessageContaining("revision 2 or 3");
    }
  }

  @Test
  void followerWhoseClockHasSteppedSinceTheLastWriteDoubtsAnAge() {
    var marks =
        List.of(new TimeMark(1, 2, 0, 0, "", 7, 0), new TimeMark(2, 3, 25_000, 25_000, "", 7, 0));
    var finder = RevisionFinder.of(marks, 3);
    var now = new ClockReading(35_000, 8, -30_000);
    assertThatThrownBy(() -> finder.find(new Moment.Ago(Duration.ofSeconds(20)), now, -30_000))
        .hasMessageContaining("ambiguous");
    assertThat(finder.find(new Moment.Ago(Duration.ofSeconds(5)), now, -30_000).revision())
        .isEqualTo(3);
  }

  @Test
  void threadThatIsStoppedBetweenBothClocksSeesNoStep() {
    var readings = new ArrayDeque<>(List.of(0L, 0L, 0L, 10L, 9000L, 9000L, 9000L, 9000L, 9000L));
    assertThat(new WallClock(7, readings::remove, readings::remove).read().stepped()).isZero();
  }

  @Test
  void timeThatTheClockShowedTwiceNamesBothRevisions() {
    write("", 10_000, 20_000, 30_000, 15_000, 25_000, 35_000);
    assertThatThrownBy(() -> at(22_000)).hasMessageContaining("revision 3 or 5");
    assertThat(at(12_000)).isEqualTo(2);
    assertThat(at(32_000)).isEqualTo(6);
  }

  @Test
  void ageCountsOnlySinceTheClockSteppedBack() {
    write("", 10_000, 90_000);
    assertThatThrownBy(() -> ago(5, 20_000)).hasMessageContaining("ambiguous");
    write("", 20_000, 30_000);
    assertThat(ago(10, 35_000)).isEqualTo(4);
    assertThatThrownBy(() -> ago(20, 35_000)).hasMessageContaining("ambiguous");
  }

  @Test
  void revisionsOfAnOlderLeaderHaveNoTime() {
    assertThatThrownBy(() -> at(0)).hasMessageContaining("no times");
    write("", 10_000, -1, -1, 20_000, 30_000, -1);
    assertThatThrownBy(() -> at(5000)).hasMessageContaining("older than");
    assertThatThrownBy(() -> at(15_000)).hasMessageContaining("between 2 and 4");
    assertThatThrownBy(() -> at(35_000)).hasMessageContaining("between 6 and 7");
    assertThat(at(25_000)).isEqualTo(5);
    assertThat(store.times().markOf(3)).isNull();
  }

  @Test
  void proposalWithoutRevisionDatesTheStateOfAnUpgradedStore() {
    write("", -1, -1);
    var batch = store.begin();
    batch.recordTime(3, ClockReading.of(START), "");
    batch.commit(9, 1);
    write("", 60_000);
    assertThat(at(30_000)).isEqualTo(3);
  }

  @Test
  void timesAreInNoHash() {
    write("", -1, -1);
    int without = store.view().hashOfAll();
    backend = new MemoryBackend();
    store = open();
    write("bob", 1000, 2000);
    assertThat(store.view().hashOfAll()).isEqualTo(without);
  }

  @Test
  void marksOfRevisionsThatCrashLostAreRemoved() {
    write("", 1000, 2000);
    store.sync();
    write("", 2500, 3000, 4000);
    backend.write(sink -> sink.delete(RowKey.of(5)), false);
    store = open();
    assertThat(store.times().marks(0, 9)).extracting(TimeMark::last).containsExactly(2L, 3L);
    write("", 2500, 3000, 4000);
    assertThat(open().times().marks(0, 9))
        .extracting(TimeMark::last)
        .containsExactly(2L, 4L, 5L, 6L);
  }

  @Test
  void userOfLargeDeletionIsKnownAmongManyWriters() {
    IntStream.range(0, 2000).forEach(i -> write("u" + i % 7, i / 10));
    var batch = store.begin();
    var all =
        DeleteRangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("k"))
            .setRangeEnd(ByteString.copyFromUtf8("l"));
    var _ = batch.deleteRange(all.build());
    batch.recordTime(2001, ClockReading.of(START + 300), "bob");
    batch.commit(store.appliedIndex(), 1);
    IntStream.range(0, 2000).forEach(i -> write("u" + i % 7, 400));
    assertThat(store.times().markOf(2002)).extracting(TimeMark::user).isEqualTo("bob");
    assertThat(store.times().markOf(3000)).extracting(TimeMark::user).isEqualTo("");
    assertThat(store.times().marks(0, 9999)).hasSizeLessThan(400);
  }

  @Test
  void oldestMarksAreDeleted() {
    int count = RevisionTimes.MAX_MARKS + 5000;
    backend.write(
        sink -> {
          for (int n = 0; n < count; n++) {
            RevisionTimes.write(
                OpenMark.of(n, 0, new TimeMark(1, 1, START + n, START + n, "")), sink);
            RevisionTimes.trim(n, sink);
          }
        },
        false);
    int[] rows = {0};
    backend.scan(RowKey.FIRST_TIME, (_, _) -> ++rows[0] > 0);
    assertThat(rows[0]).isBetween(RevisionTimes.MAX_MARKS, RevisionTimes.MAX_MARKS + 2048);
    store = open();
    assertThat(at(5000)).isOne();
    assertThatThrownBy(() -> at(4999)).hasMessageContaining("older than");
  }

  /// Writes revision `n + 2` at second `n`. The clock steps forward at second 3000.
  private RevisionTimes afterSteadyWrites(int seconds, long step) {
    backend.write(
        sink -> {
          for (int n = 0; n < seconds; n++) {
            long stepped = n < 3000 ? 0 : step;
            long time = START + n * 1000L + stepped;
            var mark = new TimeMark(n + 1L, n + 2L, time, time, "", 7, stepped);
            RevisionTimes.write(OpenMark.of(n, stepped == 0 ? 0 : 3000, mark), sink);
            RevisionTimes.trim(n, sink);
          }
        },
        false);
    return new RevisionTimes(backend, () -> seconds + 1L);
  }

  @Test
  void samplesDateRevisionsThatAreOlderThanAllMarks() {
    int seconds = RevisionTimes.MAX_MARKS + 9000;
    var times = afterSteadyWrites(seconds, 0);
    var now = ClockReading.of(START + seconds * 1000L);

    for (long second : List.of(0, 1, 1023, 1024, 1025, 5000, 8999, 9000, 9001)) {
      assertThat(times.revisionOlderThan(Duration.ofSeconds(seconds - second), now))
          .isEqualTo(2 + (second < 9000 ? second / 1024 * 1024 : second));
    }
    assertThatThrownBy(() -> times.revisionOlderThan(Duration.ofSeconds(seconds + 1L), now))
        .hasMessageContaining("older than");

    // The number of samples is bounded too.
    backend.write(sink -> RevisionTimes.trim(RevisionTimes.MAX_SAMPLES * 1024L, sink), false);
    assertThatThrownBy(() -> times.revisionOlderThan(Duration.ofSeconds(seconds), now))
        .hasMessageContaining("older than");
  }

  @Test
  void aStepOfTheClockDoesNotAgeSamples() {
    int seconds = RevisionTimes.MAX_MARKS + 9000;
    long step = Duration.ofDays(30).toMillis();
    var times = afterSteadyWrites(seconds, step);
    var now = ClockReading.of(START + seconds * 1000L + step);

    assertThatThrownBy(() -> times.revisionOlderThan(Duration.ofDays(14), now))
        .hasMessageContaining("ambiguous");
  }

  @Test
  void aStoreWithoutTimesHasNoOldRevision() {
    write("", -1);
    assertThatThrownBy(() -> store.times().revisionOlderThan(Duration.ofDays(1), LATER))
        .isInstanceOf(HistoryException.class);
  }
}
