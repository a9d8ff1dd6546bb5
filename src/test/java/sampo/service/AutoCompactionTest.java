package sampo.service;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.fixture.JvmMember;
import sampo.history.ClockReading;
import sampo.raft.MemberId;
import sampo.service.request.BulkReads;
import sampo.service.request.MemberContext;
import sampo.state.mvcc.Store;
import sampo.state.mvcc.StoreLimits;
import sampo.storage.NativeLevelDb;

/// Tests which revisions are compacted automatically, and when, in virtual time.
final class AutoCompactionTest {

  private final JvmMember member = JvmMember.start();
  private final List<Long> compacted = new ArrayList<>();
  private CompletableFuture<?> answer = CompletableFuture.completedFuture(null);
  private long now = 5;
  private long wallMillis;

  @AfterEach
  void close() {
    member.close();
  }

  private AutoCompaction keeping(AutoCompaction.Retention retention) {
    member.readInline();
    return keeping(retention, member.context());
  }

  private AutoCompaction keeping(AutoCompaction.Retention retention, MemberContext context) {
    return new AutoCompaction(
        context,
        retention,
        request -> {
          compacted.add(request.getRevision());
          return answer;
        },
        () -> now,
        () -> wallMillis);
  }

  private void pass(AutoCompaction compaction, Duration time, Duration step) {
    for (long left = time.toNanos(); left > 0; left -= step.toNanos()) {
      now += step.toNanos();
      compaction.tick();
    }
  }

  private void write() {
    member.kv().put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build()).join();
  }

  @Test
  void aNumberOfRevisionsIsKept() {
    var compaction = keeping(new AutoCompaction.Revisions(10));
    for (int i = 0; i < 30; i++) {
      write();
    }
    pass(compaction, Duration.ofMinutes(4), Duration.ofSeconds(10));
    assertThat(compacted).isEmpty();
    pass(compaction, Duration.ofMinutes(1), Duration.ofSeconds(10));
    assertThat(compacted).containsExactly(21L);
    pass(compaction, Duration.ofMinutes(10), Duration.ofSeconds(10));
    assertThat(compacted).as("nothing new").containsExactly(21L);
    write();
    pass(compaction, Duration.ofMinutes(5), Duration.ofSeconds(10));
    assertThat(compacted).containsExactly(21L, 22L);
  }

  @Test
  void theRevisionsOfOnePeriodAreKept() {
    var compaction = keeping(new AutoCompaction.Since(Duration.ofMinutes(10)));
    compaction.tick();
    for (int minute = 1; minute <= 30; minute++) {
      write();
      pass(compaction, Duration.ofMinutes(1), Duration.ofSeconds(30));
    }
    // With one write per minute, the revision is 1 plus the number of minutes.
    assertThat(compacted).containsExactly(1L, 11L, 21L);
  }

  @Test
  void aPeriodOfAFewNanosecondsKeepsNextToNothing() {
    var compaction = keeping(new AutoCompaction.Since(Duration.ofNanos(5)));
    write();
    pass(compaction, Duration.ofSeconds(1), Duration.ofMillis(100));
    assertThat(compacted).containsExactly(2L);
  }

  @Test
  void aLongPeriodIsCompactedHourly() {
    var compaction = keeping(new AutoCompaction.Since(Duration.ofHours(5)));
    compaction.tick();
    for (int hour = 1; hour <= 8; hour++) {
      write();
      pass(compaction, Duration.ofHours(1), Duration.ofMinutes(2));
    }
    assertThat(compacted).containsExactly(1L, 2L, 3L, 4L);
  }

  @Test
  void aProcessThatIsYoungerThanThePeriodCompactsByTheStoredTimes() {
    write();
    write();
    long written = member.store().times().lastMillis();
    for (int day = 0; day <= 3; day++) {
      assertThat(compacted).isEmpty();
      wallMillis = written + Duration.ofDays(day).plusMinutes(1).toMillis();
      var restarted = keeping(new AutoCompaction.Since(Duration.ofDays(3)));
      pass(restarted, Duration.ofHours(23), Duration.ofMinutes(1));
    }

    assertThat(compacted).containsExactly(3L);
  }

  /// The context of the member, with another store and other threads for bulk reads.
  private MemberContext reading(Store store, Executor bulkReads) {
    var own = member.context();
    return new MemberContext(
        own.clusterId(),
        own.memberId(),
        own.status(),
        store::view,
        new BulkReads(bulkReads, 1, own.time()),
        own.limits(),
        own.permissions(),
        own.memory(),
        own.insight(),
        own.withdrawal(),
        own.servesAsLearner(),
        own.time());
  }

  @Test
  void theThreadThatTicksDoesNotReadStoredTimes() {
    write();
    wallMillis = member.store().times().lastMillis() + Duration.ofDays(4).toMillis();
    var reads = new ArrayList<Runnable>();
    var compaction =
        keeping(new AutoCompaction.Since(Duration.ofDays(3)), reading(member.store(), reads::add));

    pass(compaction, Duration.ofMinutes(30), Duration.ofMinutes(1));
    assertThat(compacted).isEmpty();

    reads.forEach(Runnable::run);
    assertThat(compacted).containsExactly(2L);
  }

  private void writeEverySecond(Store store, Duration time) {
    var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();
    for (long minute = 0; minute < time.toMinutes(); minute++) {
      var batch = store.begin();
      for (int second = 0; second < 60; second++) {
        wallMillis += 1000;
        var _ = batch.put(put);
        batch.recordTime(batch.revision() - 1, ClockReading.of(wallMillis), "");
      }
      batch.commit(store.appliedIndex() + 1, 1);
    }
  }

  /// A week of writes is more than the store dates exactly.
  @Test
  @Tag("slow")
  void aRetentionOfAWeekIsCompactedAfterARestart(@TempDir Path directory) throws Exception {
    var week = Duration.ofDays(7);
    wallMillis = 1_800_000_000_000L;
    try (var store = Store.open(NativeLevelDb.open(directory), StoreLimits.defaults())) {
      writeEverySecond(store, week.plusHours(2));
    }

    try (var store = Store.open(NativeLevelDb.open(directory), StoreLimits.defaults())) {
      var compaction = keeping(new AutoCompaction.Since(week), reading(store, Runnable::run));
      pass(compaction, Duration.ofMinutes(10), Duration.ofMinutes(1));

      long aWeekAgo = store.view().revision() - week.toSeconds();
      assertThat(compacted).hasSize(1);
      assertThat(compacted.getFirst()).isBetween(aWeekAgo - 1024, aWeekAgo);
    }
  }

  @Test
  void aStepOfTheWallClockCompactsNothing() {
    write();
    wallMillis = member.store().times().lastMillis();
    var compaction = keeping(new AutoCompaction.Since(Duration.ofDays(3)));

    wallMillis += Duration.ofDays(10).toMillis();
    pass(compaction, Duration.ofDays(1), Duration.ofMinutes(1));

    assertThat(compacted).isEmpty();
  }

  @Test
  void aNewLeaderKnowsOldRevisions() {
    member.cluster().elect(member.cluster().add(new MemberId(1)));
    var compaction = keeping(new AutoCompaction.Since(Duration.ofMinutes(10)));
    compaction.tick();
    for (int minute = 1; minute <= 20; minute++) {
      write();
      pass(compaction, Duration.ofMinutes(1), Duration.ofSeconds(30));
    }
    assertThat(compacted).isEmpty();
    member.cluster().elect(member);
    pass(compaction, Duration.ofMinutes(1), Duration.ofSeconds(30));
    assertThat(compacted).hasSize(1).first().matches(revision -> revision >= 11);
  }

  @Test
  void aFailedPeriodicCompactionIsRetriedAfterATenthOfThePeriod() {
    answer = CompletableFuture.failedFuture(EtcdError.TIMEOUT.exception());
    var compaction = keeping(new AutoCompaction.Since(Duration.ofMinutes(10)));
    compaction.tick();
    for (int minute = 1; minute <= 12; minute++) {
      write();
      pass(compaction, Duration.ofMinutes(1), Duration.ofSeconds(30));
    }
    assertThat(compacted).containsExactly(1L, 2L, 3L);
  }

  @Test
  void aFailedCompactionIsRetriedUnlessItIsAlreadyDone() {
    var compaction = keeping(new AutoCompaction.Revisions(1));
    for (int i = 0; i < 5; i++) {
      write();
    }
    answer = CompletableFuture.failedFuture(EtcdError.TIMEOUT.exception());
    pass(compaction, Duration.ofMinutes(10), Duration.ofMinutes(1));
    assertThat(compacted).containsExactly(5L, 5L);
    answer = CompletableFuture.failedFuture(EtcdError.COMPACTED.exception());
    pass(compaction, Duration.ofMinutes(10), Duration.ofMinutes(1));
    assertThat(compacted).containsExactly(5L, 5L, 5L);
  }

  @Test
  void everythingIsKeptByDefault() {
    var compaction = keeping(new AutoCompaction.Everything());
    write();
    pass(compaction, Duration.ofDays(1), Duration.ofMinutes(5));
    assertThat(compacted).isEmpty();
  }
}
