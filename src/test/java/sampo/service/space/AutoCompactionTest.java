package sampo.service.space;

import static org.assertj.core.api.Assertions.assertThat;
import static sampo.service.space.GuardedMember.VALUE;
import static sampo.service.space.GuardedMember.sources;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.config.AutoCompaction;
import sampo.datadir.StoredAges;
import sampo.etcd.etcdserverpb.AlarmRequest;
import sampo.etcd.etcdserverpb.AlarmRequest.AlarmAction;
import sampo.etcd.etcdserverpb.AlarmType;
import sampo.fixture.Defaults;
import sampo.fixture.JvmMember;
import sampo.fixture.ManualTime;
import sampo.history.ClockReading;
import sampo.raft.MemberId;
import sampo.service.request.Caller;
import sampo.service.space.Compactor.Disk;
import sampo.state.mvcc.Store;
import sampo.storage.MemoryBackend;

/// Which revisions the retention compacts, and when, in virtual time.
final class AutoCompactionTest {

  private static final Duration MINUTE = Duration.ofMinutes(1);

  @AutoClose private final JvmMember member = JvmMember.start();
  @TempDir private Path directory;
  private final List<Long> compacted = new ArrayList<>();
  private volatile long restorable = Long.MAX_VALUE;

  /// Each call is a restart, with another clock.
  private GuardedMember keeping(AutoCompaction retention) {
    var ages = new StoredAges(directory);
    return new GuardedMember(
        member, false, retention, sources(member, () -> restorable, Disk.UNLIMITED, ages));
  }

  private GuardedMember keepingMinutes(int minutes) {
    return keeping(new AutoCompaction.Periodic(Duration.ofMinutes(minutes)));
  }

  private void pass(GuardedMember running, int steps, Duration step) {
    for (int i = 0; i < steps; i++) {
      long before = running.view().compactRevision();
      running.pass(1, step);
      if (running.view().compactRevision() > before) {
        compacted.add(running.view().compactRevision());
      }
    }
  }

  /// In a new store, the revision is then 1 plus the number of minutes.
  private void writeEachMinute(GuardedMember running, int minutes) {
    for (int i = 0; i < minutes; i++) {
      running.put("k", 0);
      pass(running, 1, MINUTE);
    }
  }

  @Test
  void aNumberOfRevisionsIsKept() {
    var running = keeping(new AutoCompaction.Revisions(10));
    running.puts(30, _ -> "k", 0);
    pass(running, 4, MINUTE);
    assertThat(compacted).isEmpty();
    pass(running, 11, MINUTE);
    assertThat(compacted).containsExactly(21L);
    running.put("k", 0);
    pass(running, 5, MINUTE);
    assertThat(compacted).containsExactly(21L, 22L);
  }

  @Test
  void theRevisionsOfOnePeriodAreKept() {
    writeEachMinute(keepingMinutes(10), 30);
    assertThat(compacted).containsExactly(1L, 11L, 21L);
  }

  @Test
  void aPeriodOfAFewNanosecondsKeepsNextToNothing() {
    var running = keeping(new AutoCompaction.Periodic(Duration.ofNanos(5)));
    running.put("k", 0);
    pass(running, 20, Duration.ofMillis(100));
    assertThat(compacted).endsWith(2L);
  }

  @Test
  void aLongPeriodIsCompactedHourly() {
    var running = keepingMinutes(5 * 60);
    for (int hour = 1; hour <= 8; hour++) {
      running.put("k", 0);
      pass(running, 10, Duration.ofMinutes(6));
    }
    assertThat(compacted).containsExactly(1L, 2L, 3L, 4L);
  }

  @Test
  void aMemberThatRestartsOftenAddsUpItsTimeAlsoWithoutWrites() {
    keepingMinutes(10).puts(2, _ -> "k", 0);
    for (int life = 0; life < 3; life++) {
      pass(keepingMinutes(10), 3, MINUTE);
    }
    assertThat(compacted).isEmpty();

    pass(keepingMinutes(10), 1, MINUTE);

    assertThat(compacted).containsExactly(3L);
  }

  @Test
  void noRestartMakesARevisionOlderThanTheTimeThatTheMemberHasRunSince() {
    var random = new SplittableRandom(1);
    var writtenAt = new ArrayList<>(List.of(0L, 0L));
    long seconds = 0;
    var running = keepingMinutes(10);
    for (int step = 0; step < 250; step++) {
      if (random.nextInt(8) == 0) {
        running = keepingMinutes(10);
      }
      running.put("k", 0);
      writtenAt.add(seconds);
      int passing = random.nextInt(60);
      seconds += passing;
      pass(running, 1, Duration.ofSeconds(passing));
      if (!compacted.isEmpty()) {
        assertThat(seconds - writtenAt.get(compacted.getLast().intValue())).isGreaterThan(599);
      }
    }
    assertThat(compacted).hasSizeGreaterThan(5);
  }

  @Test
  void theWallClockOfAWriteMakesNothingOld() {
    try (var store = Store.open(new MemoryBackend(), Defaults.storeLimits())) {
      long right = 1_800_000_000_000L;
      long days = Duration.ofDays(2).toMillis();
      for (long millis : List.of(right, right + 1000, right - days, right + days, right + 2000)) {
        var batch = store.begin();
        var _ = batch.put(GuardedMember.request("k", 0));
        batch.recordTime(batch.revision() - 1, ClockReading.of(millis), "");
        batch.commit(store.appliedIndex() + 1, 1);
      }
      var setting = new AutoCompaction.Periodic(Duration.ofMinutes(3));
      var retention =
          new CompactionRetention(
              setting,
              new StoredAges(directory),
              Runnable::run,
              () -> right + 2000,
              store.view(),
              0);

      retention.tick(store.view(), Duration.ofSeconds(160).toNanos());
      assertThat(retention.due()).isZero();
      retention.tick(store.view(), Duration.ofSeconds(180).toNanos());
      assertThat(retention.due()).isEqualTo(6);
    }
  }

  @Test
  void agesThatAreCorruptOrOfAnotherStoreCountForNothing() throws IOException {
    var stored = new StoredAges(directory);
    var first = keepingMinutes(10);
    first.put("k", 0);
    pass(first, 9, MINUTE);
    String text = stored.read();

    stored.write(text.replace("timeline ", "timeline 1"));
    pass(keepingMinutes(10), 5, MINUTE);
    Files.writeString(directory.resolve("revision-ages"), text + "checksum 0\n");
    pass(keepingMinutes(10), 5, MINUTE);
    assertThat(compacted).isEmpty();

    stored.write(text);
    pass(keepingMinutes(10), 5, MINUTE);
    assertThat(compacted).isNotEmpty();
  }

  /// Writes half percents of the quota, which a leader has dated some minutes before each startup.
  private void writeDated(int count, int minutes) {
    member.dateWritesAt(ManualTime.START.minus(Duration.ofMinutes(minutes)));
    new GuardedMember(member, false).puts(count, _ -> "k", VALUE);
    member.dateWritesAt(ManualTime.START);
  }

  /// No tick comes between these writes, so they have to wait for the compaction.
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void historyOfUncountedAgeGivesItsRoomToWrites(boolean leads) {
    writeDated(120, 11);
    if (!leads) {
      member.cluster().elect(member.cluster().add(new MemberId(1)));
    }
    var running = keepingMinutes(10);

    assertThat(running.puts(180, _ -> "k", VALUE)).isEqualTo(GuardedMember.OK);
    assertThat(running.isAlarmed()).isFalse();
  }

  @Test
  void aMemberThatCatchesUpAfterItsStartupDatesWhatItReceives() {
    var running = keepingMinutes(10);
    writeDated(120, 11);
    pass(running, 1, MINUTE);

    assertThat(running.puts(180, _ -> "k", VALUE)).isEqualTo(GuardedMember.OK);
  }

  /// The member cannot tell these times from those of a wrong clock.
  @Test
  void recordedTimesRemoveNothingWhileThereIsRoom() {
    writeDated(120, 2 * 24 * 60);
    var running = keepingMinutes(10);
    running.puts(71, _ -> "k", VALUE);
    pass(running, 2, Duration.ofSeconds(1));
    assertThat(compacted).isEmpty();

    running.puts(4, _ -> "k", VALUE);
    running.pass(1);

    assertThat(running.view().compactRevision()).isBetween(30L, 40L);
  }

  @Test
  void historyWithinTheRetentionByItsRecordedTimesStays() {
    writeDated(20, 11);
    writeDated(100, 9);
    var running = keepingMinutes(10);

    assertThat(running.puts(120, _ -> "k", VALUE)).isEqualTo("NO_SPACE");
    assertThat(running.view().compactRevision()).isEqualTo(21);
  }

  @Test
  void aMemberThatHasRunForTwoRetentionsBelievesNoClock() {
    var running = keepingMinutes(10);
    pass(running, 20, MINUTE);
    writeDated(120, 2 * 24 * 60);
    pass(running, 1, MINUTE);

    assertThat(running.puts(120, _ -> "k", VALUE)).isEqualTo("NO_SPACE");
    assertThat(running.view().compactRevision()).isOne();
  }

  @Test
  void aNewLeaderKnowsOldRevisions() {
    member.cluster().elect(member.cluster().add(new MemberId(1)));
    var running = keepingMinutes(10);
    writeEachMinute(running, 20);
    assertThat(compacted).isEmpty();
    member.cluster().elect(member);
    pass(running, 1, MINUTE);
    assertThat(compacted).containsExactly(11L);
  }

  @Test
  void theRetentionWaitsForTheArchive() {
    restorable = 0;
    var running = keepingMinutes(10);
    writeEachMinute(running, 20);
    assertThat(compacted).isEmpty();

    restorable = 5;
    pass(running, 1, MINUTE);
    restorable = 21;
    pass(running, 1, MINUTE);

    assertThat(compacted).containsExactly(5L, 11L);
  }

  @Test
  void anArchiveThatFailsDoesNotLetExpiredHistoryFillTheStore() {
    restorable = 0;
    var running = keepingMinutes(10);
    running.puts(170, _ -> "k", VALUE);
    pass(running, 20, MINUTE);
    assertThat(compacted).isEmpty();

    running.puts(15, _ -> "k", VALUE);
    running.pass(1);

    assertThat(running.view().compactRevision()).isBetween(20L, 30L);
  }

  @Test
  void aCompactionThatHasFailedIsRetried() {
    var running = keepingMinutes(10);
    writeEachMinute(running, 19);
    var corrupt = AlarmRequest.newBuilder().setAlarm(AlarmType.CORRUPT);
    var operator = Caller.inside(Runnable::run);
    member.maintenance().alarm(corrupt.setAction(AlarmAction.ACTIVATE).build(), operator).join();
    pass(running, 1, MINUTE);
    assertThat(compacted).containsExactly(1L);

    member.maintenance().alarm(corrupt.setAction(AlarmAction.DEACTIVATE).build(), operator).join();
    pass(running, 1, MINUTE);

    assertThat(compacted).containsExactly(1L, 11L);
  }

  @Test
  void everythingIsKeptByDefault() {
    var running = keeping(new AutoCompaction.Off());
    running.puts(195, _ -> "k", VALUE);
    pass(running, 24, Duration.ofHours(1));
    assertThat(compacted).isEmpty();
    assertThat(directory).isEmptyDirectory();
  }
}
