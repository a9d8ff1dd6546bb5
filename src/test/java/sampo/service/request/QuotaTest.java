package sampo.service.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.AlarmMember;
import sampo.etcd.etcdserverpb.AlarmRequest;
import sampo.etcd.etcdserverpb.AlarmRequest.AlarmAction;
import sampo.etcd.etcdserverpb.AlarmType;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.raft.MemberId;
import sampo.raft.proposal.wire.Proposal;
import sampo.service.Kv;
import sampo.service.LoneMember;

/// Tests that a full store refuses writes, and accepts them again once there is room.
final class QuotaTest {

  private static final int QUOTA = 100_000;
  private static final Caller CALLER = Caller.inside(Runnable::run);
  private static final AlarmMember NO_SPACE =
      AlarmMember.newBuilder()
          .setMemberID(LoneMember.SELF.value())
          .setAlarm(AlarmType.NOSPACE)
          .build();

  private final LoneMember member =
      new LoneMember(
          RequestLimits.defaults(), new Quota.Bounds(QUOTA, QUOTA * 9 / 10, Duration.ZERO));
  private final Kv kv = member.kv();
  private int written;

  @AfterEach
  void close() {
    member.close();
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
    member.scrub();
  }

  @Test
  void aFullMemberRaisesTheAlarmBeforeItRefusesAWrite() {
    fill();
    assertThat(member.maintenance().alarms()).containsExactly(NO_SPACE);
    assertThat(written).isBetween(QUOTA / 1400, QUOTA / 1000);
    assertThatThrownBy(() -> kv.put(put(0)).join()).hasMessageContaining("space exceeded");
    assertThat(member.store().view().liveBytes()).isLessThan(QUOTA);
  }

  @Test
  void oldRevisionsCountUntilTheyAreCompacted() {
    while (member.maintenance().alarms().isEmpty()) {
      kv.put(put(0)).exceptionally(_ -> null).join();
    }
    compact();
    await().until(() -> member.maintenance().alarms().isEmpty());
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
    await().until(() -> member.maintenance().alarms().isEmpty());
    kv.put(put(0)).join();
  }

  /// Scripts for etcd compact, defragment and disarm, and fail if there is no alarm to disarm.
  @Test
  void theAlarmStaysForAWhileForThoseWhoDisarmIt() {
    try (var patient =
        new LoneMember(
            RequestLimits.defaults(),
            new Quota.Bounds(QUOTA, QUOTA * 9 / 10, Duration.ofHours(1)))) {
      var alarm = AlarmRequest.newBuilder().setAlarm(AlarmType.NOSPACE);
      alarm.setMemberID(LoneMember.SELF.value()).setAction(AlarmAction.ACTIVATE);
      patient
          .raftRequests()
          .propose(Proposal.newBuilder().setFoundAlarm(alarm), Function.identity())
          .join();
      patient.tendQuota();
      patient.tendQuota();
      assertThat(patient.maintenance().alarms()).containsExactly(NO_SPACE);
      patient.maintenance().alarm(alarm.setAction(AlarmAction.DEACTIVATE).build(), CALLER).join();
      assertThat(patient.maintenance().alarms()).isEmpty();
    }
  }

  /// The store is below the low-water mark all the time.
  @Test
  void theAlarmStaysForAWhileAfterALargeWriteWasRefused() {
    var hold = Duration.ofHours(1);
    try (var patient =
        new LoneMember(RequestLimits.defaults(), new Quota.Bounds(QUOTA, QUOTA * 9 / 10, hold))) {
      patient.tendQuotaAfter(hold);
      var large = put(0).toBuilder().setValue(ByteString.copyFrom(new byte[QUOTA])).build();
      assertThatThrownBy(() -> patient.kv().put(large).join()).hasMessageContaining("exceeded");

      patient.tendQuota();
      var list = patient.maintenance().alarm(AlarmRequest.getDefaultInstance(), CALLER).join();
      assertThat(list.getAlarmsList()).containsExactly(NO_SPACE);

      patient.tendQuotaAfter(hold.multipliedBy(2));
      await().until(() -> patient.maintenance().alarms().isEmpty());
    }
  }

  @Test
  void anAlarmOfAClientIsNotDeactivated() {
    var raise =
        AlarmRequest.newBuilder()
            .setAction(AlarmAction.ACTIVATE)
            .setMemberID(5)
            .setAlarm(AlarmType.NOSPACE);
    member.maintenance().alarm(raise.build(), CALLER).join();
    member.tendQuota();
    member.maintenance().alarm(AlarmRequest.getDefaultInstance(), CALLER).join();
    assertThat(member.maintenance().alarms()).hasSize(1);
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
    member.hearOthers(true);
    member.follow(new MemberId(1));
    raiseAs(7);
    raiseAs(LoneMember.SELF.value());
    await().until(() -> member.maintenance().alarms().size() == 1);
    member.leadWith(new MemberId(7));
    member.tendQuota();
    member.maintenance().alarm(AlarmRequest.getDefaultInstance(), CALLER).join();
    assertThat(member.maintenance().alarms()).hasSize(1);
    member.hearOthers(false);
    await().until(() -> member.maintenance().alarms().isEmpty());
  }

  /// Revisions of one byte fill the memory long before they fill the disk.
  @Test
  void manySmallRevisionsRaiseTheAlarmUntilTheyAreCompacted() {
    member.limitIndexMemory(100_000);
    var small = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();
    int puts = 0;
    while (member.maintenance().alarms().isEmpty()) {
      kv.put(small).exceptionally(_ -> null).join();
      puts++;
    }
    assertThat(puts).isBetween(1000, 100_000 / 16);
    assertThatThrownBy(() -> kv.put(small).join()).hasMessageContaining("space exceeded");
    compact();
    await().until(() -> member.maintenance().alarms().isEmpty());
    kv.put(small).join();
  }

  @Test
  void aDisarmedAlarmIsRaisedAgainIfTheStoreIsStillFull() {
    fill();
    var disarm =
        AlarmRequest.newBuilder()
            .setAction(AlarmAction.DEACTIVATE)
            .setMemberID(LoneMember.SELF.value())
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
    member.leaveRoom(0);
    assertThatThrownBy(() -> kv.put(put(1)).join()).hasMessageContaining("space exceeded");
    kv.deleteRange(DeleteRangeRequest.newBuilder().setKey(put(0).getKey()).build()).join();
    compact();
    assertThat(member.maintenance().alarms()).isEmpty();
    member.leaveRoom(Long.MAX_VALUE);
    kv.put(put(1)).join();
  }
}
