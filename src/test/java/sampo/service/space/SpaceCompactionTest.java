package sampo.service.space;

import static org.assertj.core.api.Assertions.assertThat;
import static sampo.service.space.GuardedMember.OK;
import static sampo.service.space.GuardedMember.QUOTA;
import static sampo.service.space.GuardedMember.VALUE;
import static sampo.service.space.GuardedMember.outcome;
import static sampo.service.space.GuardedMember.request;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.etcd.etcdserverpb.AlarmRequest;
import sampo.etcd.etcdserverpb.AlarmType;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.fixture.JvmMember;
import sampo.raft.MemberId;
import sampo.service.request.Caller;
import sampo.state.mvcc.StoreTail;

/// When a member compacts for lack of space, and when it must not.
final class SpaceCompactionTest {

  @AutoClose private final JvmMember member = JvmMember.start();
  private final GuardedMember usual = new GuardedMember(member, false);
  private final GuardedMember guarded = new GuardedMember(member, true);

  private String kubernetesCompactor() {
    var put = RequestOp.newBuilder().setRequestPut(request("compact_rev_key", 3));
    return outcome(usual.kv.txn(TxnRequest.newBuilder().addSuccess(put).build()));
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
  void theLeaderCompactsTheOlderHalfOnceAtThreeQuarters() {
    var follower = new GuardedMember(member.cluster().add(new MemberId(7)), true);
    guarded.puts(140, _ -> "/big", VALUE);
    guarded.pass(2);
    guarded.puts(20, _ -> "/big", VALUE);
    follower.pass(2);
    assertThat(guarded.view().compactRevision()).isNegative();

    guarded.pass(5);

    assertThat(guarded.view().compactRevision()).isEqualTo(81);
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

  private CompletableFuture<?> writeThatWaitsForTheArchive() {
    member.store().tail().start(Set.of(), member.time()::nanoTime);
    member.store().tail().released(new StoreTail.Position(guarded.view().appliedIndex(), 1));
    guarded.puts(199, _ -> "/big", VALUE);
    assertThat(member.store().tail().isUrgent()).isFalse();
    var waiting = guarded.kv.put(request("/big", VALUE));
    guarded.pass(1);
    assertThat(waiting).isNotDone();
    assertThat(member.store().tail().isUrgent()).isTrue();
    return waiting;
  }

  @Test
  void onlyArchivedRevisionsAreCompacted() {
    var waiting = writeThatWaitsForTheArchive();

    member.store().tail().released(new StoreTail.Position(30, 30));
    guarded.pass(1);

    assertThat(outcome(waiting)).isEqualTo(OK);
    assertThat(guarded.view().compactRevision()).isEqualTo(30);
  }

  @Test
  void theAlarmLastsAsLongAsTheArchiveFails() {
    var waiting = writeThatWaitsForTheArchive();
    guarded.pass((int) member.context().limits().requestTimeout().toSeconds());
    assertThat(outcome(waiting)).isEqualTo("NO_SPACE");
    assertThat(guarded.view().compactRevision()).isNegative();

    member.store().tail().released(new StoreTail.Position(200, 200));
    guarded.pass(7);

    assertThat(guarded.put("/big", VALUE)).isEqualTo(OK);
  }

  @Test
  void aMemberThatStopsFailsTheWaitingWrites() {
    var waiting = writeThatWaitsForTheArchive();

    guarded.requests.stop();

    assertThat(outcome(waiting)).isEqualTo("STOPPED");
  }
}
