package sampo.service.space;

import static org.assertj.core.api.Assertions.assertThat;
import static sampo.service.space.GuardedMember.OK;
import static sampo.service.space.GuardedMember.QUOTA;
import static sampo.service.space.GuardedMember.VALUE;
import static sampo.service.space.GuardedMember.outcome;
import static sampo.service.space.GuardedMember.request;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;
import sampo.config.AutoCompaction;
import sampo.config.SpaceSettings;
import sampo.etcd.etcdserverpb.LeaseGrantRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.fixture.JvmMember;
import sampo.monitoring.insight.Diagnosis;
import sampo.monitoring.insight.Finding;
import sampo.raft.proposal.wire.Proposal;
import sampo.state.mvcc.read.Resource;

/// Which writes go on in a full store with `--reserved-prefixes`.
final class ReservedRoomTest {

  private static final String FULL = "NO_SPACE";
  private static final String LEASES = "pekko/leases/";
  private static final String STATE = "pekko/state/";
  private static final long INDEX = 200_000;
  private static final int MANY = 10_000;

  @AutoClose private final JvmMember member = JvmMember.start();
  private final GuardedMember store = reserving("");
  private long leaseId;

  private GuardedMember reserving(String prefixQuotas) {
    var settings = SpaceSettings.of(QUOTA, new AutoCompaction.Off(), true, prefixQuotas, LEASES);
    return new GuardedMember(member, settings, INDEX);
  }

  private String grant() {
    var grant = LeaseGrantRequest.newBuilder().setID(++leaseId).setTTL(3600);
    var request = Proposal.newBuilder().setLeaseGrant(grant);
    return outcome(store.requests.propose(request, Function.identity()));
  }

  /// Writes that other members have admitted while there was room.
  private void overshoot(Resource resource, double level) {
    for (int i = 0; store.fill(resource) < level; i++) {
      String key = STATE + "late/" + i + (resource == Resource.INDEX ? "x".repeat(2000) : "");
      member.kv().put(request(key, resource == Resource.INDEX ? 0 : VALUE)).join();
    }
  }

  private List<String> findings() {
    var found = new Diagnosis("m1");
    store.guard.addTo(found);
    return found.findings().stream().map(Finding::id).toList();
  }

  private void assertThatLeasesWork() {
    store.pass(8);
    assertThat(store.isAlarmed()).isFalse();
    assertThat(grant()).isEqualTo(OK);
    assertThat(store.puts(10, i -> LEASES + leaseId + "-" + i, 50)).isEqualTo(OK);
  }

  private void assertThatADeletionMakesRoom() {
    store.deleteBelow(STATE);
    store.pass(1);
    assertThat(store.puts(50, i -> STATE + i, VALUE)).isEqualTo(OK);
    assertThat(findings()).isEmpty();
  }

  @Test
  void valuesThatGrowLeaveRoomForLeases() {
    store.puts(300, i -> STATE + i, 1);

    assertThat(store.puts(300, i -> STATE + i, VALUE)).isEqualTo(FULL);

    assertThat(store.fill(Resource.QUOTA)).isBetween(0.95, 0.96);
    assertThat(store.put("elsewhere", 1)).isEqualTo(FULL);
    assertThat(findings()).containsExactly("store-full");
    assertThatLeasesWork();
    assertThatADeletionMakesRoom();
  }

  @Test
  void keysThatFillTheIndexLeaveRoomForLeases() {
    assertThat(store.puts(MANY, i -> i + "x".repeat(1500), 1)).isEqualTo(FULL);

    assertThat(store.fill(Resource.INDEX)).isBetween(0.95, 0.97);
    assertThat(findings()).containsExactly("store-full");
    assertThatLeasesWork();
  }

  @ParameterizedTest
  @EnumSource
  void writesInFlightThatExceedALimitLeaveRoomForLeases(Resource resource) {
    overshoot(resource, 1.5);

    assertThat(store.put(STATE + "more", 1)).isEqualTo(FULL);
    assertThatLeasesWork();
    assertThatADeletionMakesRoom();
  }

  @Test
  void aWriteThatIsTooLargeRaisesNoAlarm() {
    overshoot(Resource.QUOTA, 0.8);

    assertThat(store.put(STATE + "large", QUOTA / 4)).isEqualTo(FULL);

    assertThat(store.isAlarmed()).isFalse();
  }

  @Test
  void aRunawayAroundAReservedPrefixDoesNotStopItsFirstKey() {
    store.put("other", 1);

    assertThat(store.puts(MANY, i -> "pekko/" + i + "/state", VALUE / 4)).isEqualTo("PREFIX_FULL");

    assertThat(store.runaways()).containsExactly("pekko/");
    assertThat(store.put("pekko/locks/a", 50)).isEqualTo("PREFIX_FULL");
    assertThatLeasesWork();
  }

  @Test
  void onlyAQuotaInsideAReservedPrefixLimitsItsKeys() {
    var limited = reserving("pekko/=10kB," + LEASES + "a/=100B");
    assertThat(limited.puts(MANY, i -> STATE + i, 100)).isEqualTo("PREFIX_FULL");

    assertThat(limited.put(LEASES + "b/1", 200)).isEqualTo(OK);
    assertThat(limited.put(LEASES + "a/1", 200)).isEqualTo("PREFIX_FULL");
  }

  @ParameterizedTest
  @EnumSource
  void reservedKeysTakeAtMostATwentiethOfALimitBeyondIt(Resource resource) {
    overshoot(resource, 1);
    double before = store.fill(resource);

    var last = store.puts(MANY, i -> LEASES + i, resource == Resource.QUOTA ? 5000 : 0);

    assertThat(last).isEqualTo(FULL);
    assertThat(store.fill(resource)).isBetween(before + 0.01, before + 0.05);
  }

  @Test
  void reservedKeysThatAreManyGetTheRestOfTheLimit() {
    assertThat(store.puts(MANY, i -> LEASES + i, 10_000)).isEqualTo(FULL);

    assertThat(store.fill(Resource.QUOTA)).isBetween(1.0, 1.01);
  }

  @Test
  void leasesTakeAtMostATwentiethOfTheIndexBeyondItAndLeaveRoomForKeys() {
    overshoot(Resource.INDEX, 1);
    double before = store.fill(Resource.INDEX);

    while (grant().equals(OK)) {
      store.leaseMemory += 500;
      assertThat(store.fill(Resource.INDEX)).isLessThan(before + 0.055);
    }

    assertThat(store.fill(Resource.INDEX)).isGreaterThan(before + 0.045);
    assertThat(store.put(LEASES + "a", 50)).isEqualTo(OK);
  }

  @Test
  void theHistoryOfReservedKeysIsCompactedInAFullStore() {
    overshoot(Resource.QUOTA, 1.1);

    for (int round = 0; round < 10; round++) {
      assertThat(store.puts(10, _ -> LEASES + "a", 10_000)).isEqualTo(OK);
      store.pass(1);
    }

    assertThat((double) store.view().liveBytes() / QUOTA).isLessThan(1.17);
  }

  @Test
  void noOtherWriteGetsTheReservedRoom() {
    overshoot(Resource.QUOTA, 0.95);
    var own = RequestOp.newBuilder().setRequestPut(request(LEASES + "a", 1));
    var other = RequestOp.newBuilder().setRequestPut(request(STATE + "a", 1));
    var nested = RequestOp.newBuilder().setRequestTxn(TxnRequest.newBuilder().addFailure(other));
    var sameValue = request(STATE + "late/0", 0).toBuilder().setIgnoreValue(true);
    var txn = TxnRequest.newBuilder().addSuccess(own).build();

    assertThat(outcome(store.kv.txn(txn.toBuilder().addSuccess(other).build()))).isEqualTo(FULL);
    assertThat(outcome(store.kv.txn(txn.toBuilder().addFailure(nested).build()))).isEqualTo(FULL);
    assertThat(outcome(store.kv.put(sameValue.build()))).isEqualTo(FULL);
    assertThat(store.put(LEASES + "large", VALUE)).isEqualTo(FULL);
    assertThat(outcome(store.kv.txn(txn))).isEqualTo(OK);
  }

  @Test
  void aValueCanShrinkInAFullStoreButNotGrow() {
    overshoot(Resource.QUOTA, 1.1);

    assertThat(store.put(STATE + "late/0", 200)).isEqualTo(OK);
    assertThat(store.put(STATE + "late/0", 201)).isEqualTo(FULL);
  }

  @Test
  void theAlarmOfAStoreThatHistoryHasFilledWithoutTheFlagsEnds() {
    assertThat(new GuardedMember(member, false).puts(MANY, _ -> STATE, VALUE)).isEqualTo(FULL);
    assertThat(store.isAlarmed()).isTrue();

    assertThatLeasesWork();
    assertThat(store.puts(300, _ -> STATE, VALUE)).isEqualTo(OK);
  }

  @Test
  void theAlarmOfAStoreThatKeysHaveFilledWithoutTheFlagsEnds() {
    assertThat(new GuardedMember(member, false).puts(MANY, i -> STATE + i, VALUE)).isEqualTo(FULL);
    assertThat(store.isAlarmed()).isTrue();

    assertThatLeasesWork();
    assertThat(store.put(STATE, 1)).isEqualTo(FULL);
  }

  /// The heap of this member would be exhausted at five times the limit.
  @Test
  void aMemberWithALargerHeapIsStoppedByTheAlarm() {
    store.put("last", 1);
    overshoot(Resource.INDEX, 2);
    store.pass(1);
    assertThat(store.isAlarmed()).isTrue();

    store.deleteBelow(STATE);
    store.deleteBelow("last"); // the tombstones of the newest revision cannot be compacted

    assertThatLeasesWork();
  }

  @Test
  void theLogSaysOnceThatTheStoreIsFull() {
    var logger = (Logger) LoggerFactory.getLogger("sampo.quota");
    var log = new ListAppender<ILoggingEvent>();
    log.list = new CopyOnWriteArrayList<>();
    log.start();
    logger.addAppender(log);
    try {
      overshoot(Resource.QUOTA, 0.95);
      store.pass(3);
      assertThatADeletionMakesRoom();
    } finally {
      logger.detachAppender(log);
    }

    assertThat(log.list)
        .map(ILoggingEvent::getMessage)
        .filteredOn(line -> line.startsWith("current keys fill the store"))
        .hasSize(1);
  }
}
