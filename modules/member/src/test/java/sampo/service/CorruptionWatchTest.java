package sampo.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import sampo.etcd.etcdserverpb.AlarmMember;
import sampo.etcd.etcdserverpb.AlarmRequest;
import sampo.etcd.etcdserverpb.AlarmRequest.AlarmAction;
import sampo.etcd.etcdserverpb.AlarmType;

/// Tests when the leader raises the CORRUPT alarm, and especially when it does not.
final class CorruptionWatchTest {

  private static final Duration AT_ONCE = Duration.ofMillis(1);

  private final Trio trio = new Trio();
  private final List<AlarmMember> raised = new ArrayList<>();
  private final List<Long> proposed = new ArrayList<>();
  private boolean leads = true;
  private boolean proposalsFail;
  private final CorruptionWatch watch = watch(trio.first);

  private CorruptionWatch watch(Trio.One leader) {
    return new CorruptionWatch(
        trio.comparison(leader),
        new CorruptionWatch.Alarms(() -> leads, () -> isNamed(leader), () -> raised, this::propose),
        AT_ONCE);
  }

  private boolean isNamed(Trio.One member) {
    return raised.stream().anyMatch(alarm -> alarm.getMemberID() == member.id.value());
  }

  private CompletableFuture<?> propose(AlarmRequest request) {
    assertThat(request.getAlarm()).isEqualTo(AlarmType.CORRUPT);
    proposed.add(request.getMemberID());
    if (proposalsFail) {
      return CompletableFuture.failedFuture(new IllegalStateException("no leader"));
    }
    var alarm =
        AlarmMember.newBuilder()
            .setMemberID(request.getMemberID())
            .setAlarm(request.getAlarm())
            .build();
    if (request.getAction() == AlarmAction.ACTIVATE) {
      raised.add(alarm);
    } else {
      raised.remove(alarm);
    }
    return CompletableFuture.completedFuture(request);
  }

  /// Writes revisions 2 to 11, which all members apply.
  @BeforeEach
  void fill() {
    for (int i = 0; i < 10; i++) {
      trio.put("k" + i, "v" + i);
    }
    trio.applyAll();
  }

  private void compactAll(long revision) {
    trio.compact(revision);
    trio.applyAll();
    trio.keepAll();
  }

  private void check() throws InterruptedException {
    watch.compareStores();
    watch.compareCompactions();
  }

  // -- refused entries

  @Test
  void aMemberThatAloneHasRefusedAnEntryFindsThatItIsCorrupt() throws InterruptedException {
    leads = false;
    trio.third.lastRefused = 8;
    watch(trio.third).compareAfterRefusal();
    assertThat(proposed).containsExactly(3L);
  }

  @Test
  void aMemberThatAloneHasAppliedAnEntryIsCorrupt() throws InterruptedException {
    leads = false;
    trio.first.lastRefused = 8;
    trio.second.lastRefused = 8;
    watch.compareAfterRefusal();
    assertThat(proposed).containsExactly(3L);
  }

  @Test
  void anEntryThatAllMembersHaveRefusedRaisesNothing() throws InterruptedException {
    trio.all().forEach(one -> one.lastRefused = 8);
    watch.compareAfterRefusal();
    assertThat(proposed).isEmpty();
  }

  @Test
  void theStoresAreComparedUntilAnAlarmAboutARefusedEntryIsOn() throws InterruptedException {
    trio.first.lastRefused = 8;
    proposalsFail = true;
    watch.compareAfterRefusal();
    proposalsFail = false;
    watch.compareAfterRefusal();
    watch.compareAfterRefusal();
    assertThat(proposed).containsExactly(1L, 1L);
  }

  // -- comparisons of the current stores

  @Test
  void membersThatAgreeRaiseNothing() throws InterruptedException {
    check();
    compactAll(5);
    check();
    assertThat(proposed).isEmpty();
  }

  @Test
  void theAlarmNamesADamagedMember() throws InterruptedException {
    trio.third.damage("k3");
    watch.compareStores();
    assertThat(proposed).containsExactly(3L);
  }

  @Test
  void theAlarmNamesADamagedLeader() throws InterruptedException {
    trio.first.damage("k3");
    watch.compareStores();
    assertThat(proposed).containsExactly(1L);
  }

  @Test
  void withoutAMajorityTheAlarmNamesNoMember() throws InterruptedException {
    trio.third.damage("k3");
    trio.second.silent = true;
    watch.compareStores();
    assertThat(proposed).containsExactly(0L);
  }

  @Test
  void onlyTheLeaderComparesStores() throws InterruptedException {
    trio.third.damage("k3");
    compactAll(5);
    leads = false;
    trio.all().forEach(one -> one.beforeAnswer = () -> proposed.add(-1L));
    check();
    assertThat(proposed).isEmpty();
  }

  @Test
  void anAlarmIsRaisedAgainOnlyAfterItWasDeactivated() throws InterruptedException {
    trio.third.damage("k3");
    watch.compareStores();
    watch.compareStores();
    assertThat(proposed).containsExactly(3L);
    raised.clear();
    watch.compareStores();
    assertThat(proposed).containsExactly(3L, 3L);
  }

  @Test
  void aFailedAlarmIsRetriedByTheNextCheck() throws InterruptedException {
    trio.third.damage("k3");
    proposalsFail = true;
    watch.compareStores();
    proposalsFail = false;
    watch.compareStores();
    assertThat(proposed).containsExactly(3L, 3L);
    assertThat(raised).hasSize(1);
  }

  @Test
  void aMemberThatIsSilentOrLagsIsNotCorrupt() throws InterruptedException {
    trio.third.silent = true;
    watch.compareStores();
    trio.third.silent = false;
    trio.put("more", "1");
    trio.first.apply(1);
    trio.second.apply(1);
    watch.compareStores();
    assertThat(proposed).isEmpty();
  }

  /// Members of an older release never respond to requests for hashes.
  @Test
  void twoSilentMembersLeaveNothingToCompare() throws InterruptedException {
    trio.first.damage("k3");
    trio.second.silent = true;
    trio.third.silent = true;
    compactAll(5);
    check();
    assertThat(proposed).isEmpty();
  }

  @Test
  void concurrentWritesAndCompactionsAreNotCorruption() throws InterruptedException {
    trio.second.beforeAnswer =
        () -> {
          trio.put("more", "2");
          trio.applyAll();
        };
    trio.third.beforeAnswer =
        () -> {
          trio.put("more", "3");
          trio.compact(trio.first.store.view().revision());
          trio.second.apply(9);
          trio.third.apply(9);
        };
    for (int i = 0; i < 5; i++) {
      watch.compareStores();
      trio.applyAll();
      trio.keepAll();
      watch.compareCompactions();
    }
    assertThat(proposed).isEmpty();
  }

  /// The new leader begins its comparison while responses to the old leader are still in flight.
  @Test
  void aNewLeaderIgnoresResponsesToTheOldLeader() throws InterruptedException {
    trio.second.beforeAnswer =
        () -> {
          trio.second.beforeAnswer = () -> {};
          trio.put("by the new leader", "1");
          trio.applyAll();
          compareUninterrupted(watch(trio.second));
        };
    check();
    assertThat(proposed).isEmpty();
  }

  private static void compareUninterrupted(CorruptionWatch other) {
    try {
      other.compareStores();
    } catch (InterruptedException unexpected) {
      throw new AssertionError(unexpected);
    }
  }

  @Test
  void theAlarmNamesAMemberWithAnAdditionalRevision() throws InterruptedException {
    trio.first.store.begin().commit(11, 1);
    trio.second.store.begin().commit(11, 1);
    trio.put("only the third", "1");
    trio.third.apply(1);
    watch.compareStores();
    assertThat(proposed).containsExactly(3L);
  }

  @Test
  void theAlarmNamesAMemberWithAMissingRevision() throws InterruptedException {
    trio.put("not at the third", "1");
    trio.first.apply(1);
    trio.second.apply(1);
    trio.third.store.begin().commit(11, 1);
    watch.compareStores();
    assertThat(proposed).containsExactly(3L);
  }

  // -- the alarm of a member

  @Test
  void aMemberThatContradictsAMajorityReplacesItsStore() throws InterruptedException {
    CorruptionWatch third = watch(trio.third);
    trio.third.damage("k3");
    assertThat(third.reviewOwnAlarm()).as("without an alarm").isFalse();
    watch.compareStores();
    assertThat(third.reviewOwnAlarm()).isTrue();
    assertThat(raised).as("until the store is sound").hasSize(1);
  }

  @Test
  void aMemberEndsItsAlarmOnceItAgreesWithAMajority() throws InterruptedException {
    CorruptionWatch third = watch(trio.third);
    trio.third.damage("k3");
    watch.compareStores();
    trio.third.damage("k3");
    trio.first.silent = true;
    trio.second.silent = true;
    assertThat(third.reviewOwnAlarm()).isFalse();
    assertThat(raised).as("nobody confirms that the store is sound").hasSize(1);
    trio.first.silent = false;
    assertThat(third.reviewOwnAlarm()).isFalse();
    assertThat(raised).isEmpty();
  }

  // -- confirmation of a difference

  @Test
  void aDifferenceThatIsNotConfirmedRaisesNoAlarm() throws InterruptedException {
    trio.third.damage("k3");
    trio.third.beforeAnswer = () -> trio.third.beforeAnswer = () -> trio.third.damage("k3");
    watch.compareStores();
    assertThat(trio.third.hashes.current()).isEqualTo(trio.first.hashes.current());
    assertThat(proposed).isEmpty();
  }

  @Test
  void aSecondCompactionConfirmsADifference() throws InterruptedException {
    trio.third.damage("k3");
    compactAll(5);
    silenceThirdDuringConfirmation();
    watch.compareCompactions();
    assertThat(proposed).isEmpty();
    silenceThirdDuringConfirmation();
    watch.compareCompactions();
    assertThat(proposed).as("the same compaction is the same evidence").isEmpty();
    silenceThirdDuringConfirmation();
    watch.compareStores();
    assertThat(proposed).as("no compaction is no evidence either").isEmpty();
    trio.third.silent = false;
    compactAll(7);
    silenceThirdDuringConfirmation();
    watch.compareCompactions();
    assertThat(proposed).containsExactly(3L);
  }

  private void silenceThirdDuringConfirmation() {
    trio.third.silent = false;
    trio.third.beforeAnswer = () -> trio.third.beforeAnswer = () -> trio.third.silent = true;
  }

  // -- comparisons of past compactions

  @Test
  void aCompactionShowsADamagedMember() throws InterruptedException {
    trio.third.damage("k3");
    watch.compareCompactions();
    assertThat(proposed).isEmpty();
    compactAll(8);
    watch.compareCompactions();
    assertThat(proposed).containsExactly(3L);
  }

  @Test
  void compactionsAreComparedUntilAllMembersAgreeOnOne() throws InterruptedException {
    compactAll(5);
    trio.compact(6);
    trio.applyAll();
    trio.first.hashes.keep();
    trio.compact(7);
    trio.applyAll();
    trio.keepAll();
    List<Long> asked = new ArrayList<>();
    trio.second.beforeAnswer = () -> asked.add(1L);
    watch.compareCompactions();
    assertThat(asked).as("all agree on the newest").hasSize(1);
    watch.compareCompactions();
    assertThat(asked).as("nothing new").hasSize(1);
    trio.compact(8);
    trio.applyAll();
    trio.first.hashes.keep();
    trio.compact(9);
    trio.applyAll();
    trio.keepAll();
    trio.compact(10);
    trio.applyAll();
    trio.first.hashes.keep();
    trio.compact(11);
    trio.applyAll();
    watch.compareCompactions();
    assertThat(asked).as("the others do not know 10; they know 9").hasSize(3);
    assertThat(proposed).isEmpty();
  }

  @Test
  void aDifferenceThatWasCompactedIsIgnored() throws InterruptedException {
    trio.third.damage("k3");
    compactAll(5);
    trio.put("k3", "again");
    trio.compact(12);
    trio.applyAll();
    List<Long> asked = new ArrayList<>();
    trio.second.beforeAnswer = () -> asked.add(1L);
    watch.compareCompactions();
    assertThat(asked).as("the past compaction, then the current stores").hasSize(2);
    watch.compareCompactions();
    assertThat(asked).hasSize(2);
    assertThat(proposed).isEmpty();
  }
}
