package sampo.service.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.AlarmMember;
import sampo.etcd.etcdserverpb.AlarmRequest;
import sampo.etcd.etcdserverpb.AlarmRequest.AlarmAction;
import sampo.etcd.etcdserverpb.AlarmType;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.fixture.JvmCluster;
import sampo.fixture.JvmMember;
import sampo.raft.MemberId;
import sampo.raft.proposal.wire.Proposal;
import sampo.service.Kv;

/// Tests that a full store refuses writes, and accepts them again once there is room.
final class QuotaTest {

  private static final int QUOTA = 100_000;
  private static final Caller CALLER = Caller.inside(Runnable::run);
  private static final AlarmMember NO_SPACE =
      AlarmMember.newBuilder()
          .setMemberID(JvmCluster.FIRST.value())
          .setAlarm(AlarmType.NOSPACE)
          .build();

  private static final Duration HOLD = Duration.ofHours(1);
  private static final long MAX_INDEX_BYTES = 1 << 30;

  @AutoClose private final JvmMember member = JvmMember.start();
  private volatile long diskRoom = Long.MAX_VALUE;
  private volatile long indexFactor = 1;
  private volatile long moreBytes;
  private volatile boolean hearsOthers;
  private long now;
  private final Quota quota =
      new Quota(
          member.context(),
          new Quota.Bounds(QUOTA, QUOTA * 9 / 10, HOLD),
          () -> member.store().view().liveBytes() + moreBytes,
          new Quota.IndexMemory(
              () -> member.store().view().indexBytes() * indexFactor,
              MAX_INDEX_BYTES,
              2 * MAX_INDEX_BYTES,
              _ -> true),
          bytes -> bytes <= diskRoom,
          new Quota.Alarms(member.alarms()::raised, member.alarms()::foundByMembers),
          _ -> hearsOthers,
          () -> now);
  private final RaftRequests requests =
      new RaftRequests(member.context(), member.pending(), member::tell, quota);
  private final Kv kv = new Kv(member.context(), requests, member::swept);
  private int written;

  /// Checks the quota after some time, and returns the alarms after what that has proposed.
  private List<AlarmMember> alarmsAfter(Duration time) {
    now += time.toNanos();
    quota.tick(requests, false);
    requests.confirm().join();
    return member.maintenance().alarms();
  }

  private static PutRequest put(int i) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8("k" + i))
        .setValue(ByteString.copyFrom(new byte[1000]))
        .build();
  }

  private void fill() {
    while (member.maintenance().alarms().isEmpty()) {
      try {
        kv.put(put(written)).join();
        written++;
      } catch (CompletionException full) {
        assertThat(full).hasMessageContaining(EtcdError.NO_SPACE.text());
      }
    }
  }

  private void compact() {
    long revision = member.store().view().revision();
    kv.compact(CompactionRequest.newBuilder().setRevision(revision).build()).join();
    member.swept().join();
  }

  @Test
  void aFullMemberRaisesTheAlarmBeforeItRefusesAWrite() {
    fill();
    assertThat(member.maintenance().alarms()).containsExactly(NO_SPACE);
    assertThat(written).isBetween(QUOTA / 1400, QUOTA / 1000);
    assertThatThrownBy(() -> kv.put(put(0)).join()).hasMessageContaining("space exceeded");
    assertThat(member.store().view().liveBytes()).isLessThan(QUOTA);
  }

  /// A member that lags admits writes for as long as it has not applied the earlier ones.
  @Test
  void withAReserveTheAlarmStopsOnlyAStoreThatExceedsItsQuotaByMoreThanAllQueues() {
    long queue = member.context().limits().maxQueuedBytes();
    for (int queues : new int[] {7, 9, 3}) {
      moreBytes = QUOTA + queues * queue;
      now += HOLD.toNanos();
      quota.tickWithReserve(requests);
      requests.confirm().join();

      assertThat(quota.isAlarmed()).isEqualTo(queues == 9);
    }
  }

  @Test
  void oldRevisionsCountUntilTheyAreCompacted() {
    while (member.maintenance().alarms().isEmpty()) {
      kv.put(put(0)).exceptionally(_ -> null).join();
    }
    compact();
    assertThat(alarmsAfter(HOLD)).isEmpty();
    kv.put(put(0)).join();
  }

  @Test
  void theAlarmEndsAfterDeletingAndCompacting() {
    fill();
    kv.deleteRange(
            DeleteRangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("k"))
                .setRangeEnd(ByteString.copyFromUtf8("l"))
                .build())
        .join();
    assertThat(member.maintenance().alarms()).containsExactly(NO_SPACE);
    compact();
    assertThat(alarmsAfter(HOLD)).isEmpty();
    kv.put(put(0)).join();
  }

  /// Scripts for etcd compact, defragment and disarm, and fail if there is no alarm to disarm.
  @Test
  void theAlarmStaysForAWhileForThoseWhoDisarmIt() {
    raiseAs(JvmCluster.FIRST.value());
    assertThat(alarmsAfter(HOLD.minusNanos(1))).containsExactly(NO_SPACE);
    assertThat(alarmsAfter(Duration.ofNanos(1))).isEmpty();
  }

  /// The store is below the low-water mark all the time.
  @Test
  void theAlarmStaysForAWhileAfterALargeWriteWasRefused() {
    assertThat(alarmsAfter(HOLD)).isEmpty();
    var large = put(0).toBuilder().setValue(ByteString.copyFrom(new byte[QUOTA])).build();
    assertThatThrownBy(() -> kv.put(large).join()).hasMessageContaining("exceeded");
    assertThat(alarmsAfter(Duration.ZERO)).containsExactly(NO_SPACE);
    assertThat(alarmsAfter(HOLD)).isEmpty();
  }

  @Test
  void anAlarmOfAClientIsNotDeactivated() {
    var raise =
        AlarmRequest.newBuilder()
            .setAction(AlarmAction.ACTIVATE)
            .setMemberID(5)
            .setAlarm(AlarmType.NOSPACE);
    member.maintenance().alarm(raise.build(), CALLER).join();
    assertThat(alarmsAfter(HOLD)).hasSize(1);
  }

  private void raiseAs(long memberId) {
    var alarm =
        AlarmRequest.newBuilder()
            .setAction(AlarmAction.ACTIVATE)
            .setMemberID(memberId)
            .setAlarm(AlarmType.NOSPACE);
    member
        .raftRequests()
        .propose(Proposal.newBuilder().setFoundAlarm(alarm), Function.identity())
        .join();
  }

  /// Only the member itself knows whether its memory is enough.
  @Test
  void aMemberRemovesItsOwnAlarmAndTheLeaderThoseOfMembersThatAreDown() {
    hearsOthers = true;
    member.cluster().elect(member.cluster().add(new MemberId(7)));
    raiseAs(7);
    raiseAs(JvmCluster.FIRST.value());
    assertThat(alarmsAfter(HOLD)).extracting(AlarmMember::getMemberID).containsExactly(7L);
    member.cluster().elect(member);
    assertThat(alarmsAfter(HOLD)).hasSize(1);
    hearsOthers = false;
    assertThat(alarmsAfter(HOLD)).isEmpty();
  }

  /// Revisions of one byte fill the memory long before they fill the disk.
  @Test
  void manySmallRevisionsRaiseTheAlarmUntilTheyAreCompacted() {
    indexFactor = MAX_INDEX_BYTES / 100_000;
    var small = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();
    int puts = 0;
    while (member.maintenance().alarms().isEmpty()) {
      kv.put(small).exceptionally(_ -> null).join();
      puts++;
    }
    assertThat(puts).isBetween(1000, 100_000 / 16);
    assertThatThrownBy(() -> kv.put(small).join()).hasMessageContaining("space exceeded");
    compact();
    assertThat(alarmsAfter(HOLD)).isEmpty();
    kv.put(small).join();
  }

  @Test
  void aDisarmedAlarmIsRaisedAgainIfTheStoreIsStillFull() {
    fill();
    var disarm =
        AlarmRequest.newBuilder()
            .setAction(AlarmAction.DEACTIVATE)
            .setMemberID(JvmCluster.FIRST.value())
            .setAlarm(AlarmType.NOSPACE)
            .build();
    assertThat(member.maintenance().alarm(disarm, CALLER).join().getAlarmsList())
        .containsExactly(NO_SPACE);
    assertThatThrownBy(() -> kv.put(put(0)).join()).hasMessageContaining("space exceeded");
    assertThat(member.maintenance().alarms()).containsExactly(NO_SPACE);
  }

  @Test
  void aFullDiskRefusesOnlyRequestsThatAddData() {
    kv.put(put(0)).join();
    diskRoom = 0;
    assertThatThrownBy(() -> kv.put(put(1)).join()).hasMessageContaining("space exceeded");
    kv.deleteRange(DeleteRangeRequest.newBuilder().setKey(put(0).getKey()).build()).join();
    compact();
    assertThat(member.maintenance().alarms()).isEmpty();
    diskRoom = Long.MAX_VALUE;
    kv.put(put(1)).join();
  }
}
