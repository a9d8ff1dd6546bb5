package sampo.service.space;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static sampo.service.space.GuardedMember.OK;
import static sampo.service.space.GuardedMember.QUOTA;
import static sampo.service.space.GuardedMember.VALUE;
import static sampo.service.space.GuardedMember.outcome;
import static sampo.service.space.GuardedMember.request;

import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.Compare;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.fixture.JvmMember;
import sampo.monitoring.insight.Diagnosis;
import sampo.monitoring.insight.Finding;
import sampo.state.mvcc.read.Resource;

/// Which prefixes get no new keys, and which writes go on.
final class PrefixLimitsTest {

  private static final String FULL = "PREFIX_FULL";
  private static final String LEASE = "/registry/leases/kube-node-lease/node";
  private static final int MANY = 100_000;

  @AutoClose private final JvmMember member = JvmMember.start();
  private final GuardedMember store = new GuardedMember(member, true);

  private void runAway() {
    store.put(LEASE, 100);
    assertThat(store.puts(MANY, i -> "/jobs/" + i, VALUE)).isEqualTo(FULL);
  }

  /// The first number of a key is one of 20, and the second one is new.
  @ParameterizedTest
  @CsvSource({
    "/registry/configmaps/bad/%d-%d, /registry/configmaps/bad/",
    "/registry/configmaps/ns%d/%d, /registry/configmaps/",
    "/registry/example.io/reports/ns%d/%d, /registry/example.io/reports/",
    "/jobs/%d-%d/state, /jobs/",
    "session:%d:%d, session:",
    "käyttäjä%d-%d, käyttäjä"
  })
  void onlyNewKeysOfTheRunawayAreRejected(String form, String prefix) {
    store.put(LEASE, 100);

    assertThat(store.puts(MANY, i -> form.formatted(i % 20, i), VALUE / 4)).isEqualTo(FULL);

    assertThat(store.runaways()).containsExactly(prefix);
    assertThat(store.fill(Resource.QUOTA)).isBetween(0.89, 0.91);
    assertThat(store.puts(100, _ -> form.formatted(0, 0), VALUE)).isEqualTo(OK);
    assertThat(store.puts(6, i -> "/registry/example.io/policies/" + i, VALUE)).isEqualTo(OK);
    store.deleteBelow(prefix);
    assertThat(store.puts(100, i -> form.formatted(0, i), VALUE)).isEqualTo(OK);
    assertThat(store.runaways()).isEmpty();
  }

  /// Each job has some twentieths of a percent of the quota.
  @ParameterizedTest
  @ValueSource(ints = {3, 4, 5, 7, 10, 11, 13, 20, 50})
  @Tag("slow")
  void aRunawayThatCreatesPrefixesIsNamedByTheirParent(int keys) {
    store.put(LEASE, 100);

    // The writer goes on with the next job, until a job gets no key at all.
    for (int job = 0; store.put("/jobs/" + job + "/first", VALUE / 10).equals(OK); job++) {
      String prefix = "/jobs/" + job + "/";
      assertThat(store.puts(keys - 1, i -> prefix + i, VALUE / 10)).isIn(OK, FULL);
    }

    assertThat(store.put("/jobs/next/1", 1)).isEqualTo(FULL);
    assertThat(store.runaways()).containsExactly("/jobs/");
    assertThat(store.fill(Resource.QUOTA)).isLessThan(0.95);
  }

  @Test
  void newResourcesThatRunAwayTogetherDoNotStopTheirSiblings() {
    store.puts(172, i -> "/registry/pods/" + i, VALUE);
    store.put("compact_rev_key", 1);

    assertThat(store.puts(MANY, i -> "/registry/" + i % 2 + ".io/" + i, VALUE / 4)).isEqualTo(FULL);

    assertThat(store.runaways()).isSubsetOf("/registry/0.io/", "/registry/1.io/");
    assertThat(store.put(LEASE, 100)).isEqualTo(OK);
  }

  @Test
  void threeRunawaysCloseNoOtherResourceOrNamespace() {
    store.put(LEASE, 100);
    store.put("/registry/pods/prod/web", 100);
    store.put("compact_rev_key", 1);
    store.puts(170, i -> "/registry/secrets/prod/" + i, VALUE);

    for (int i = 0; i < 300; i++) {
      String kind = List.of("jobs", "pods", "events").get(i % 3);
      assertThat(store.put("/registry/" + kind + "/ci/" + i, VALUE / 5)).isIn(OK, FULL);
    }

    assertThat(store.runaways())
        .containsExactly("/registry/events/ci/", "/registry/jobs/ci/", "/registry/pods/ci/");
    assertThat(store.fill(Resource.QUOTA)).isLessThan(0.94);
    assertThat(List.of("masterleases/a", "secrets/prod/a", "pods/prod/a", "pods/dev/a", "health"))
        .allSatisfy(key -> assertThat(store.put("/registry/" + key, 300)).as(key).isEqualTo(OK));
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 5, 10, 11, 12})
  @Tag("slow")
  void manySteadyPrefixesAreNoRunaway(int keys) {
    store.puts(1500, i -> "/users/" + i / keys + "/" + i, VALUE / 10);

    runAway();

    assertThat(store.runaways()).containsExactly("/jobs/");
  }

  @ParameterizedTest
  @ValueSource(ints = {30, 60, 84})
  @Tag("slow")
  void aLargerPrefixThatIsSteadyGoesOn(int percent) {
    store.puts(2 * percent, i -> "/registry/pods/" + i, VALUE);

    runAway();

    assertThat(store.runaways()).containsExactly("/jobs/");
    for (int i = 0; i < 50; i++) {
      assertThat(store.put("/registry/pods/new" + i, VALUE)).isEqualTo(OK);
      store.deleteBelow("/registry/pods/new");
    }
  }

  @Test
  void severalRunawaysAreStopped() {
    store.put(LEASE, 100);
    for (int i = 0; i < 300; i++) {
      assertThat(store.put("/" + i % 3 + "/" + i, VALUE)).isIn(OK, FULL);
    }
    assertThat(store.runaways()).containsExactly("/0/", "/1/", "/2/");
    assertThat(store.fill(Resource.QUOTA)).isLessThan(0.96);
  }

  @ParameterizedTest
  @ValueSource(strings = {"/only/%d-%d", "/one/prefix/%d/%d", "key%d-%d", "\u0001%d-%d"})
  void aStoreWithOnePrefixReachesItsQuota(String form) {
    assertThat(store.puts(MANY, i -> form.formatted(i % 2, i), VALUE)).isEqualTo("NO_SPACE");

    assertThat(store.fill(Resource.QUOTA)).isGreaterThan(0.99);
    assertThat(store.isAlarmed()).isTrue();
  }

  @Test
  void withoutTheFlagEveryPrefixReachesTheQuota() {
    var usual = new GuardedMember(member, false);
    usual.put(LEASE, 100);

    assertThat(usual.puts(MANY, i -> "/jobs/" + i, VALUE)).isEqualTo("NO_SPACE");
  }

  @Test
  void aRunawayThatFillsTheIndexIsStopped() {
    var small = new GuardedMember(member, true, "", 150_000);
    small.puts(100, i -> "/registry/pods/" + i, VALUE);

    assertThat(small.puts(MANY, i -> "/jobs/" + i, 0)).isEqualTo(FULL);

    assertThat(small.runaways()).containsExactly("/jobs/");
    assertThat(small.puts(1000, _ -> LEASE, 10)).isEqualTo(OK);
  }

  @Test
  void restartsGiveAwayLittleOfTheReserve() {
    runAway();
    for (int restart = 0; restart < 5; restart++) {
      String prefix = "/jobs/" + restart + "-";
      assertThat(new GuardedMember(member, true).puts(MANY, i -> prefix + i, VALUE / 4))
          .isEqualTo(FULL);
    }
    assertThat(store.fill(Resource.QUOTA)).isLessThan(0.95);
  }

  @Test
  void aWriteThatExceedsTheReserveFailsAlone() {
    runAway();

    assertThat(store.put("/big", QUOTA / 5)).isEqualTo("NO_SPACE");
    assertThat(store.put(LEASE, 100)).isEqualTo(OK);
  }

  @Test
  void transactionsCannotCreateKeysButLearnOfDeletedOnes() {
    runAway();
    var put = RequestOp.newBuilder().setRequestPut(request("/jobs/new", 1));
    var nested = RequestOp.newBuilder().setRequestTxn(TxnRequest.newBuilder().addSuccess(put));
    var compare =
        Compare.newBuilder().setKey(copyFromUtf8("/jobs/new")).setTarget(Compare.CompareTarget.MOD);
    var create = TxnRequest.newBuilder().addCompare(compare.setModRevision(0)).addSuccess(put);
    var update = TxnRequest.newBuilder().addCompare(compare.setModRevision(5)).addSuccess(put);

    assertThat(outcome(store.kv.txn(create.build()))).isEqualTo(FULL);
    assertThat(store.kv.txn(update.build()).join().getSucceeded()).isFalse();
    assertThat(outcome(store.kv.txn(update.addFailure(nested).build()))).isEqualTo(FULL);
  }

  @Test
  void theFindingNamesThePrefixAndItsMainWriter() {
    runAway();
    store.put("/jobs/new", 1);
    assertThat(outcome(store.kv.put(request("/jobs/other", 1)))).isEqualTo(FULL);

    assertThat(findings(store).getFirst().text()).contains("\"/jobs/\"", "10.0.0.7:4711");
  }

  private static List<Finding> findings(GuardedMember guarded) {
    var found = new Diagnosis("m1");
    guarded.guard.prefixes().forEach(prefix -> prefix.addTo(found));
    return found.findings();
  }

  @Test
  void aPrefixFarFromItsQuotaIsNamedForAMinuteAfterARejection() {
    var tenants = new GuardedMember(member, false, "/a/=100kB", 1L << 30);
    assertThat(tenants.put("/a/1", 60_000)).isEqualTo(OK);
    assertThat(findings(tenants)).isEmpty();

    assertThat(tenants.put("/a/2", 60_000)).isEqualTo(FULL);

    assertThat(findings(tenants)).extracting(Finding::id).containsExactly("prefix-quota");
    member.time().advance(Duration.ofMinutes(1));
    assertThat(findings(tenants)).isEmpty();
  }

  @Test
  void theQuotaOfAPrefixCountsNoHistoryAndMayBeNested() {
    var tenants = new GuardedMember(member, false, "/a/=105kB,/a/b/=25kB", 1L << 30);
    assertThat(tenants.puts(50, _ -> "/a/b/0", 10_000)).isEqualTo(OK);

    assertThat(tenants.puts(MANY, i -> "/a/b/" + i, 10_000)).isEqualTo(FULL);
    assertThat(tenants.view().keys()).isEqualTo(2);
    assertThat(tenants.puts(MANY, i -> "/a/" + i, 10_000)).isEqualTo(FULL);
    assertThat(tenants.view().keys()).isEqualTo(10);
    assertThat(tenants.put("/a/0", 10_000)).isEqualTo(OK);
    assertThat(tenants.put("/ab", 10_000)).isEqualTo(OK);
    tenants.deleteBelow("/a/0");
    assertThat(tenants.put("/a/new", 10_000)).isEqualTo(OK);
  }

  @Test
  void theSizesOfCurrentKeysAreWhatACompactionLeaves() {
    var random = new SplittableRandom(1);
    for (int i = 0; i < 5000; i++) {
      String key = "/" + random.nextInt(3) + "/" + random.nextInt(1000, 2500);
      if (random.nextInt(8) == 0) {
        store.deleteBelow(key);
      } else {
        store.put(key, random.nextInt(100));
      }
    }
    store.put("/last", 1);
    var before = store.view().current();

    store
        .kv
        .compact(
            CompactionRequest.newBuilder()
                .setRevision(store.view().revision())
                .setPhysical(true)
                .build())
        .join();

    assertThat(before.bytes(Resource.QUOTA)).isEqualTo(store.view().liveBytes());
    assertThat(before.bytesBelow(copyFromUtf8("/1/")))
        .isEqualTo(store.view().bytes(KeyRange.of(copyFromUtf8("/1/"), copyFromUtf8("/10"))));
    assertThat((double) before.bytes(Resource.INDEX) / store.view().indexBytes())
        .isBetween(0.85, 1.02);
  }
}
