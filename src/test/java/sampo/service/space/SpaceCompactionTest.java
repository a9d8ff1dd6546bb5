package sampo.service.space;

import static org.assertj.core.api.Assertions.assertThat;
import static sampo.service.space.GuardedMember.OK;
import static sampo.service.space.GuardedMember.QUOTA;
import static sampo.service.space.GuardedMember.VALUE;
import static sampo.service.space.GuardedMember.outcome;
import static sampo.service.space.GuardedMember.request;
import static sampo.service.space.GuardedMember.sources;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.config.AutoCompaction;
import sampo.etcd.etcdserverpb.AlarmRequest;
import sampo.etcd.etcdserverpb.AlarmType;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.fixture.JvmMember;
import sampo.raft.MemberId;
import sampo.service.request.Caller;
import sampo.service.space.Compactor.AgesFile;
import sampo.service.space.Compactor.Archive;
import sampo.service.space.Compactor.Disk;

/// When a member compacts for lack of space, and when it must not.
final class SpaceCompactionTest {

  private static final AutoCompaction DAY = new AutoCompaction.Periodic(Duration.ofDays(1));

  @AutoClose private final JvmMember member = JvmMember.start();
  private final GuardedMember usual = new GuardedMember(member, false);
  private final GuardedMember guarded = new GuardedMember(member, true);

  private String kubernetesCompactor() {
    return kubernetesCompactor(usual);
  }

  private static String kubernetesCompactor(GuardedMember at) {
    var put = RequestOp.newBuilder().setRequestPut(request("compact_rev_key", 3));
    return outcome(at.kv.txn(TxnRequest.newBuilder().addSuccess(put).build()));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 50, 95})
  void underKubernetesTheAlarmEndsIfTheKeysFit(int percent) {
    assertThat(kubernetesCompactor()).isEqualTo(OK);
    usual.puts(2 * percent, i -> "/kept/" + i, VALUE);
    assertThat(usual.puts(300, _ -> "/big", VALUE)).isEqualTo("NO_SPACE");

    usual.pass(7);

    assertThat(usual.put("/big", VALUE)).isEqualTo(OK);
    assertThat(usual.view().keys()).isEqualTo(2L * percent + 2);
    assertThat(usual.view().compactRevision()).isLessThan(usual.view().revision() - 1);
  }

  @Test
  void withoutKubernetesHistoryStaysUntilItsCompactorIsRejected() {
    assertThat(usual.puts(300, _ -> "/big", VALUE)).isEqualTo("NO_SPACE");
    usual.pass(20);
    assertThat(usual.view().compactRevision()).isNegative();

    assertThat(kubernetesCompactor()).isEqualTo("NO_SPACE");
    usual.pass(7);

    assertThat(kubernetesCompactor()).isEqualTo(OK);
  }

  @Test
  void historyStaysWhileItsRemovalCannotEndTheAlarm() {
    kubernetesCompactor();
    usual.puts(10, _ -> "/small", 100);
    assertThat(usual.puts(300, i -> "/many/" + i, VALUE)).isEqualTo("NO_SPACE");
    usual.pass(10);
    guarded.pass(10);
    assertThat(usual.view().compactRevision()).isNegative();

    usual.deleteBelow("/many/");
    usual.pass(7);

    assertThat(usual.put("/small", 100)).isEqualTo(OK);
  }

  @Test
  void aLargeWriteThatIsRetriedDoesNotKeepTheAlarmOn() {
    kubernetesCompactor();
    usual.puts(110, i -> "/kept/" + i, VALUE);
    usual.puts(36, _ -> "/small", VALUE);
    for (int second = 0; second < 5; second++) {
      assertThat(usual.put("/big", QUOTA * 3 / 10)).isEqualTo("NO_SPACE");
      usual.pass(1);
    }
    usual.pass(1);

    assertThat(usual.put("/big", QUOTA * 3 / 10)).isEqualTo(OK);
  }

  @Test
  void kubernetesKeepsItsHistoryBeforeAnAlarmAndUnderThatOfAClient() {
    kubernetesCompactor();
    usual.puts(195, _ -> "/big", VALUE);
    usual.pass(2);
    var alarm =
        AlarmRequest.newBuilder()
            .setAction(AlarmRequest.AlarmAction.ACTIVATE)
            .setAlarm(AlarmType.NOSPACE);
    member.maintenance().alarm(alarm.build(), Caller.inside(Runnable::run)).join();
    usual.pass(10);

    assertThat(usual.view().compactRevision()).isNegative();
  }

  @Test
  void historyStaysWhileNoWriteNeedsItsRoom() {
    guarded.puts(150, i -> "/kept/" + i, VALUE);
    guarded.puts(48, i -> "/jobs/" + i % 20, VALUE);
    guarded.deleteBelow("/jobs/");

    guarded.pass(60);

    assertThat(guarded.view().liveBytes()).isGreaterThan(QUOTA * 98L / 100);
    assertThat(guarded.view().compactRevision()).isNegative();
  }

  @Test
  void withoutARetentionHistoryOfFiveMinutesGoesAtThreeQuarters() {
    var sources = sources(member, Archive.NONE, Disk.UNLIMITED, AgesFile.NONE);
    var aging = new GuardedMember(member, true, new AutoCompaction.Off(), sources);
    aging.puts(160, _ -> "/big", VALUE);
    aging.pass(10, Duration.ofSeconds(30));
    assertThat(aging.view().compactRevision()).isNegative();

    aging.pass(2, Duration.ofSeconds(30));

    assertThat(guarded.view().liveBytes()).isBetween(QUOTA * 49L / 100, QUOTA / 2L);
  }

  @Test
  void beforeTheStoreIsFullTheLeaderTakesAsLittleAsRestoresTheMargin() {
    var follower = new GuardedMember(member.cluster().add(new MemberId(7)), true);
    guarded.puts(190, _ -> "/big", VALUE);
    guarded.pass(10);
    follower.pass(10);
    guarded.puts(5, _ -> "/big", VALUE);
    follower.pass(1);
    assertThat(guarded.view().compactRevision()).isNegative();

    guarded.pass(1);

    assertThat(guarded.view().liveBytes()).isBetween(QUOTA * 935L / 1000, QUOTA * 94L / 100);
  }

  /// No tick runs here.
  @Test
  void writersThatOutrunTheLeaderWaitAndDoNotFail() {
    var follower = new GuardedMember(member.cluster().add(new MemberId(7)), true);
    for (int round = 0; round < 20; round++) {
      var writes =
          IntStream.range(0, 5)
              .mapToObj(i -> follower.kv.put(request("/big" + i, QUOTA / 20)))
              .toList();
      assertThat(writes).extracting(GuardedMember::outcome).containsOnly(OK);
    }
    assertThat(follower.isAlarmed()).isFalse();
  }

  @Test
  void historyThatFillsTheIndexIsCompactedToo() {
    var small = new GuardedMember(member, true, "", 20_000);

    assertThat(small.puts(3000, i -> "/counter" + i % 3, 0)).isEqualTo(OK);
    assertThat(small.view().compactRevision()).isPositive();
  }

  private final class LaggingArchive implements Archive {
    volatile long restorable;
    volatile long expedited;
    final GuardedMember archived =
        new GuardedMember(member, true, DAY, sources(member, this, Disk.UNLIMITED, AgesFile.NONE));

    @Override
    public long restorable() {
      return restorable;
    }

    @Override
    public void expedite(long revision) {
      expedited = revision;
    }

    CompletableFuture<?> writeThatWaits() {
      archived.puts(199, _ -> "/big", VALUE);
      var waiting = archived.kv.put(request("/big", VALUE));
      archived.pass(1);
      assertThat(waiting).isNotDone();
      assertThat(archived.view().compactRevision()).isNegative();
      assertThat(expedited).isEqualTo(200);
      return waiting;
    }
  }

  @Test
  void aWriteWaitsForTheArchiveAndTakesOnlyWhatThatRestores() {
    var archive = new LaggingArchive();
    var waiting = archive.writeThatWaits();

    archive.restorable = 8;
    archive.archived.pass(10);

    assertThat(outcome(waiting)).isEqualTo(OK);
    assertThat(guarded.view().compactRevision()).isEqualTo(8);
  }

  @Test
  void theNextWriteThatDoesNotFitWaitsForTheArchiveAgain() {
    var archive = new LaggingArchive();
    var first = archive.writeThatWaits();
    archive.restorable = 8;
    archive.archived.pass(1);
    assertThat(outcome(first)).isEqualTo(OK);

    var second = archive.archived.kv.put(request("/big", 10 * VALUE));
    archive.archived.pass(1);

    assertThat(second).isNotDone();
    assertThat(guarded.view().compactRevision()).isEqualTo(8);
  }

  /// The puts that bypass the guard stand for those that other members have admitted.
  @Test
  void roomBetweenTwoTicksDefersTheAlarm() {
    var archive = new LaggingArchive();
    archive.archived.puts(199, _ -> "/big", VALUE);
    member.kv().put(request("/big", 2 * VALUE)).join();
    archive.archived.passWithoutTick(Duration.ofSeconds(3));
    archive.restorable = 8;
    assertThat(archive.archived.put("/big", VALUE)).isEqualTo(OK);

    member.kv().put(request("/big", 10 * VALUE)).join();
    assertThat(guarded.view().liveBytes()).isGreaterThan(QUOTA);
    archive.archived.pass(1);

    assertThat(archive.archived.isAlarmed()).isFalse();
  }

  @Test
  void anArchiveThatFailsCostsTheOldestHistoryAndNoWrite() {
    var archive = new LaggingArchive();
    var waiting = archive.writeThatWaits();

    archive.archived.pass(10);

    assertThat(outcome(waiting)).isEqualTo(OK);
    assertThat(guarded.view().compactRevision()).isEqualTo(15);
  }

  /// A disk of half the quota. The space of removed rows returns when the files are rewritten.
  private static final class SmallDisk implements Disk {
    final JvmMember owner;
    volatile long returned;
    volatile long foreign;
    volatile boolean isHeld;

    SmallDisk(JvmMember owner) {
      this.owner = owner;
    }

    GuardedMember guard(boolean protects) {
      return new GuardedMember(
          owner, protects, DAY, sources(owner, Archive.NONE, this, AgesFile.NONE));
    }

    @Override
    public long room() {
      return QUOTA / 2 - foreign - owner.store().view().liveBytes() - unreturned();
    }

    @Override
    public long unreturned() {
      return owner.store().removedBytes() - returned;
    }

    @Override
    public boolean isHeld() {
      return isHeld;
    }

    @Override
    public void giveBack() {
      returned = isHeld ? returned : owner.store().removedBytes();
    }
  }

  @Test
  void aWriteWaitsForRoomOnTheDisk() {
    var small = new SmallDisk(member).guard(true);
    small.puts(99, _ -> "/big", VALUE);
    var waiting = small.kv.put(request("/big", VALUE));

    small.pass(3, Duration.ofMillis(100));

    assertThat(outcome(waiting)).isEqualTo(OK);
    assertThat(small.view().compactRevision()).isEqualTo(9);
  }

  @Test
  void aFullDiskEndsWithoutTheFlagOnlyUnderKubernetes() {
    var small = new SmallDisk(member).guard(false);
    assertThat(small.puts(300, _ -> "/big", VALUE)).isEqualTo("NO_SPACE");
    assertThat(small.puts(3000, _ -> "/small", 0)).isEqualTo("NO_SPACE");
    small.pass(3);
    assertThat(small.view().compactRevision()).isNegative();

    assertThat(kubernetesCompactor(small)).isEqualTo("NO_SPACE");
    small.pass(3);

    assertThat(kubernetesCompactor(small)).isEqualTo(OK);
    assertThat(small.view().liveBytes()).isGreaterThan(QUOTA / 2 * 78L / 100);
  }

  @Test
  void aFollowerWithoutClientsCompactsForItsOwnDisk() {
    var disk = new SmallDisk(member.cluster().add(new MemberId(7)));
    var follower = disk.guard(true);
    guarded.puts(105, _ -> "/big", VALUE);

    follower.pass(4);

    assertThat(disk.room()).isPositive();
  }

  @Test
  void historyStaysIfItsRemovalGivesTheDiskNoRoom() {
    var disk = new SmallDisk(member);
    var small = disk.guard(true);
    small.puts(99, _ -> "/big", VALUE);
    disk.foreign = QUOTA;
    assertThat(small.put("/big", VALUE)).isEqualTo("NO_SPACE");
    small.pass(3);
    disk.isHeld = true;
    disk.foreign = VALUE;
    small.pass(3);

    assertThat(small.view().compactRevision()).isNegative();
  }

  @Test
  void aMemberThatStopsFailsTheWaitingWrites() {
    var archive = new LaggingArchive();
    var waiting = archive.writeThatWaits();

    archive.archived.requests.stop();

    assertThat(outcome(waiting)).isEqualTo("STOPPED");
  }
}
